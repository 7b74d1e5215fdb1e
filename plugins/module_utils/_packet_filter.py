# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Detect a node's firewall, and plan the rules for iptables and ufw; pure functions.

cloudvip's rules are recognised by their comment. All other rules keep their text and position.
"""

import re
from ipaddress import ip_address, ip_network
from itertools import product
from typing import Any, Dict, Iterable, Iterator, List, Mapping, NamedTuple, Optional, Sequence, Set, Tuple

from . import _bans as bans
from ._bans import Admission, FilterChains, FilterRule, Packets, PacketTest, Place

MARK = "cloudvip"
# The comment of the iptables rules for the ports of VIPs, which have another place in their chain.
_PORT_MARK = "cloudvip-port"

SAVED = {
    "netfilter-persistent.service": {4: "/etc/iptables/rules.v4", 6: "/etc/iptables/rules.v6"},
    "iptables.service": {4: "/etc/sysconfig/iptables"},
    "ip6tables.service": {6: "/etc/sysconfig/ip6tables"},
}
NFTABLES = "nftables.service"
FIREWALLD = "firewalld.service"

# Edit ufw's rule files, as its manual recommends: the ufw command supports VRRP only since 0.36.2, and would replace a
# user's rule for the same packets. Forwarding and the VIPs' ports go into after.rules, so that the user's rules take
# precedence.
UFW_SETTINGS = "/etc/ufw/ufw.conf"
UFW_FILES = (
    *((4, "/etc/ufw/before.rules"), (4, "/etc/ufw/after.rules")),
    *((6, "/etc/ufw/before6.rules"), (6, "/etc/ufw/after6.rules")),
)
_UFW_PREFIX = {4: "ufw", 6: "ufw6"}
UFW_USER_FILES = {4: "/etc/ufw/user.rules", 6: "/etc/ufw/user6.rules"}
# after.rules sends some ports, such as Samba's, straight to the default policy by a jump to such a chain.
_UFW_POLICY = re.compile(r"ufw6?-skip-to-policy-")


class OpenPort(NamedTuple):
    """A protocol that the rules allow, and for TCP and UDP its ports, such as ``5405-5412``."""

    protocol: str
    ports: Optional[str]


class VipPort(NamedTuple):
    """A port or a range of ports that is open at one address, for the clients in the network `source`."""

    address: str
    protocol: str
    ports: str
    source: str


class Openings(NamedTuple):
    """The desired firewall openings: the allowed peers and services, forwarding, and the ports of VIPs.

    :param interfaces: limits forwarding to IPv4 between these interfaces; if empty, all packets may be forwarded
    """

    peers: Sequence[str] = ()
    services: Sequence[OpenPort] = ()
    forward: bool = False
    interfaces: Sequence[str] = ()
    ports: Sequence[VipPort] = ()


def openings(options: Mapping[str, Any]) -> Openings:
    """Return the openings that the options of the module packet_filter describe."""
    services = [OpenPort(each["protocol"], each.get("ports")) for each in options["services"]]
    ports = [VipPort(**each) for each in options["ports"]]
    return Openings(options["peers"], services, options["forward"], options["interfaces"], ports)


def ports_of(wanted: Openings, versions: Sequence[int]) -> List[VipPort]:
    """Return the VIPs' ports of these IP versions in normal form; `source` is empty for everyone. Raises ValueError."""
    found = []
    for port in wanted.ports:
        address, source = ip_address(port.address), ip_network(port.source)
        if address.version != source.version or not re.fullmatch(r"\d+(-\d+)?", port.ports):
            raise ValueError(f"ports: {dict(port._asdict())}: expected a port or a range, and one version of IP")
        if address.version in versions:
            found.append(port._replace(address=str(address), source=str(source) if source.prefixlen else ""))
    return list(dict.fromkeys(found))


# systemd units


def units(output: str) -> Dict[str, Dict[str, str]]:
    """Parse ``systemctl show`` into the properties of each unit, keyed by the unit's real name, not an alias."""
    found = [dict(line.partition("=")[::2] for line in block.splitlines()) for block in output.split("\n\n")]
    return {unit["Id"]: unit for unit in found if "Id" in unit}


def active(known: Mapping[str, Mapping[str, str]], unit: str) -> bool:
    return known.get(unit, {}).get("ActiveState") == "active"


def saved_rule_files(known: Mapping[str, Mapping[str, str]]) -> List[Tuple[int, str]]:
    """Return (IP version, path) for each file from which an active service loads iptables rules."""
    return [file for unit, files in SAVED.items() if active(known, unit) for file in files.items()]


def detect(known: Mapping[str, Mapping[str, str]], files: Sequence[object]) -> str:
    """Return the firewall that a node uses: firewalld, iptables, nftables or none.

    :param files: the results of `saved_rule_files` that exist on disk
    """
    if active(known, FIREWALLD):
        return "firewalld"
    if files:
        return "iptables"
    if known.get(NFTABLES, {}).get("UnitFileState", "").startswith("enabled"):
        return "nftables"
    return "none"


def configuration(known: Mapping[str, Mapping[str, str]]) -> Optional[str]:
    """Return the file that nftables.service loads."""
    found = re.search(r" -f (\S+)", known.get(NFTABLES, {}).get("ExecStart", ""))
    return found.group(1) if found else None


# iptables and ufw


class IptablesEdit(NamedTuple):
    """The edited text of an iptables table, and the ``iptables-restore --noflush`` lines that make the same edit."""

    text: str
    commands: List[str]


_APPEND = re.compile(r"(?:\[\d+:\d+\]\s+)?-A\s+(\S+)\s*(.*?)\s*")
_WORD = re.compile(r'"((?:\\.|[^"\\])*)"|(\S+)')
_VERDICTS = {
    **dict.fromkeys(("", "LOG", "NFLOG", "ULOG", "AUDIT", "SET"), ""),
    **{name.upper(): name for name in (bans.ACCEPT, bans.RETURN, *bans.REFUSALS)},
    "TARPIT": bans.DROP,
}
_FIELDS = {
    **dict.fromkeys(("-s", "--source", "--src", "--src-range"), "source"),
    **dict.fromkeys(("-d", "--destination", "--dst", "--dst-range"), "destination"),
    **dict.fromkeys(("-p", "--protocol"), "protocol"),
    **dict.fromkeys(("--dport", "--dports", "--destination-port", "--destination-ports"), "port"),
    **dict.fromkeys(("-i", "--in-interface"), "incoming"),
    **dict.fromkeys(("-o", "--out-interface"), "outgoing"),
}
_JUMPS = {"-j": bans.JUMP, "--jump": bans.JUMP, "-g": bans.GOTO, "--goto": bans.GOTO}
# The options that select no packets, or only qualify another option.
_PASSIVE = re.compile(r"-m|--(match|comment|reject-with|n?f?log-.*|limit-burst|hashlimit-(?!upto|above).*)")
_PORT = re.compile(r"-m (tcp|udp) --dport (\S+)")
_CHAINS = {"peers": "INPUT", "ports": "INPUT", "forward": "FORWARD"}


def iptables_rules(wanted: Openings, version: int) -> Dict[str, List[str]]:
    """Return cloudvip's iptables rules for one IP version, without their chain: for peers, ports and forward."""
    end = f"-m comment --comment {MARK} -j ACCEPT"
    peers = [address for address in map(ip_address, wanted.peers) if address.version == version]
    between = [f"-i {one} -o {other} {end}" for one, other in product(wanted.interfaces, repeat=2) if version == 4]
    return {
        "peers": [
            f"-s {peer}/{peer.max_prefixlen} {_iptables_match(service)} {end}"
            for peer in peers
            for service in wanted.services
        ],
        "ports": [
            f"{port.source and f'-s {port.source} '}-d {ip_network(port.address)} "
            f"{_iptables_match(OpenPort(port.protocol, port.ports))} -m comment --comment {_PORT_MARK} -j ACCEPT"
            for port in ports_of(wanted, [version])
        ],
        "forward": (between if wanted.interfaces else [end]) if wanted.forward else [],
    }


def is_ufw_enabled(settings: str) -> bool:
    """Return whether the text of ufw.conf enables ufw. ufw.service is active even if ufw is disabled."""
    return re.search(r"""^\s*ENABLED=["']?yes""", settings, re.MULTILINE | re.IGNORECASE) is not None


def _iptables_match(service: OpenPort) -> str:
    if service.protocol == "vrrp":
        return f"-p {bans.PROTOCOLS['vrrp']}"
    return f"-p {service.protocol} -m {service.protocol} --dport {str(service.ports).replace('-', ':')}"


def _iptables_rule(specification: str, text: str = "", position: int = -1) -> FilterRule:
    # Each option with its values, and whether it is negated. A quoted word is always a value.
    options: List[Tuple[str, List[str], bool]] = []
    negated = False
    for quoted, word in _WORD.findall(specification):
        if word.startswith("-"):
            options.append((word, [], negated))
        elif word != "!" and options:
            options[-1][1].append(quoted or word)
        negated = word == "!"
    tests = [test for option in options for test in _iptables_tests(*option)]
    jump, target = next(
        ((_JUMPS[name], " ".join(values)) for name, values, _not in options if name in _JUMPS), ("", "")
    )
    own_id = ""
    if any(name == "--comment" and values in ([MARK], [_PORT_MARK]) for name, values, _not in options):
        # Normalise the rule: iptables releases print its words in different orders, and some print protocol numbers.
        words = (f"{'!' * is_negated}{name} {' '.join(values)}" for name, values, is_negated in options)
        own_id = " ".join(sorted("-p 112" if word == "-p vrrp" else word for word in words))
    if _UFW_POLICY.match(target):
        # With an address, such a jump is the owner's ban. ufw's own ones count as its default policy.
        is_ban = any(test.field in ("source", "destination") for test in tests)
        return FilterRule(text, tests, bans.DROP if is_ban else "", target * (not is_ban), own_id, position)
    verdict, target = (_VERDICTS[target], "") if target in _VERDICTS else (jump, target)
    return FilterRule(text, tests, verdict, target, own_id, position)


def _iptables_tests(option: str, words: Sequence[str], negated: bool) -> List[PacketTest]:
    values = " ".join(words).split(",")
    if option in _FIELDS:
        return bans.field_tests(
            _FIELDS[option], [value.lower() for value in values] if option == "-p" else values, negated
        )
    if option in ("--state", "--ctstate"):
        return bans.state_tests(values, negated)
    if option == "--match-set" and words[1:] in (["src"], ["dst"]):
        return [PacketTest("source" if words[1] == "src" else "destination", [f"@ipset {words[0]}"], negated)]
    is_usual = {
        "--syn": True,
        "--tcp-flags": words[1:] == ["SYN"],
        "--limit": True,
        "--hashlimit-upto": True,
        "--dst-type": "LOCAL" in values,
        "--rt-type": False,
    }.get(option)
    if is_usual is not None:
        return [bans.USUAL if is_usual != negated else bans.UNUSUAL]
    return [] if option in _JUMPS or _PASSIVE.fullmatch(option) else [bans.UNKNOWN]


class FilterTable(NamedTuple):
    """The table ``filter`` of iptables. A rule's `position` is the index of its line.

    :param dropping: the chains whose policy is to drop
    :param end: the index of the line COMMIT; None if the text has no such table
    """

    chains: Dict[str, List[FilterRule]]
    dropping: Set[str]
    end: Optional[int]


def parse_iptables(text: str, origin: str = "") -> FilterTable:
    """Parse a text in the format of ``iptables-save``. `origin` is its file, or the program that has listed it."""
    table, inside = FilterTable({}, set(), None), False
    for number, line in enumerate(text.splitlines()):
        found = inside and _APPEND.fullmatch(line)
        if line.startswith("*"):
            inside = line.strip() == "*filter"
        elif inside and line.strip() == "COMMIT":
            return table._replace(end=number)
        elif inside and line.startswith(":") and line[1:].split():
            name, *policy = line[1:].split()
            table.chains.setdefault(name, [])
            table.dropping.update([name] * ("DROP" in policy))
        elif found:
            where = f"{origin}:{number + 1}" if origin.startswith("/") else origin
            rule = _iptables_rule(found.group(2), f"{where}: -A {found.group(1)} {found.group(2)}", number)
            table.chains.setdefault(found.group(1), []).append(rule)
    return FilterTable({}, set(), None)


def ufw_chains(version: int) -> Dict[str, str]:
    """Return the chain of ufw for each kind of cloudvip's rules."""
    ufw = _UFW_PREFIX[version]
    return {"peers": f"{ufw}-before-input", "ports": f"{ufw}-after-input", "forward": f"{ufw}-after-forward"}


def ufw_table(version: int, texts: Mapping[str, str]) -> FilterTable:
    """Return the table that ufw makes of its files."""
    chains = {name: rules for path, text in texts.items() for name, rules in parse_iptables(text, path).chains.items()}
    for hook in ("input", "forward"):
        parts = (f"{_UFW_PREFIX[version]}-{part}-{hook}" for part in ("before", "user", "after"))
        chains[hook.upper()] = [*(FilterRule("", (), bans.JUMP, part) for part in parts), *chains.get(hook.upper(), ())]
    return FilterTable(chains, {"INPUT", "FORWARD"}, 0)


def _client_place(table: FilterTable, chain: str, rules: Sequence[str]) -> Place:
    """Return the place of the rules for ports or forwarding, in `chain` or in a chain that continues it."""
    ports = [Packets("", protocol=found[1], port=found[2]) for found in map(_PORT.search, rules) if found]
    for index, rule in enumerate(bans.without_own(table.chains).get(chain, ())):
        if _UFW_POLICY.match(rule.target) and any(bans.matches(rule, each) is not False for each in ports):
            return chain, index
    return bans.place(table.chains, chain, chain in table.dropping)


def _peer_place(chains: FilterChains, chain: str) -> Place:
    """Return the place above the first rule that drops or rejects anything, or leaves the rest of the chain out."""

    def refuses(rule: FilterRule, above: Sequence[str]) -> bool:
        inner = () if rule.target in above or not rule.verdict else chains.get(rule.target, ())
        return rule.verdict in bans.REFUSALS or any(refuses(r, (*above, rule.target)) for r in inner if not r.tests)

    others = [rule for rule in chains.get(chain, ()) if not rule.own_id]
    ends = (index for index, rule in enumerate(others) if rule.verdict in (bans.GOTO, bans.RETURN) or refuses(rule, ()))
    return chain, next(ends, len(others))


def iptables_problems(
    table: FilterTable, version: int, wanted: Openings, traffic: Iterable[Admission], is_ufw: bool = False
) -> Iterator[str]:
    """Describe the owner's rules that forbid cloudvip's: see `_bans.problems`."""
    ours, chains = iptables_rules(wanted, version), ufw_chains(version) if is_ufw else _CHAINS
    for kind, base in _CHAINS.items():
        # The bans that concern a peer are those that concern a client.
        chain = chains["ports" if kind == "peers" else kind]
        if table.end is not None and (chain in table.chains or not is_ufw):
            here = [each for each in traffic if each.kind == kind and each.packets[0].version == str(version)]
            where = _client_place(table, chain, ours[kind])
            yield from bans.problems(table.chains, base, where, base in table.dropping, here)


def edit_iptables(text: str, version: int, wanted: Openings, is_ufw: bool = False) -> IptablesEdit:
    """Put cloudvip's rules into the table ``filter`` of a text in the format of ``iptables-save``.

    The rules for peers go above the first rule that drops or rejects anything. The others admit strangers, so they go
    behind the bans and before the catch-all. A text without the table is returned unchanged.

    :param is_ufw: whether to edit only the chains of ufw, as far as the text has them, or only the others
    """
    commands: List[str] = []
    for kind, rules in iptables_rules(wanted, version).items():
        table, chain = parse_iptables(text), (ufw_chains(version) if is_ufw else _CHAINS)[kind]
        if table.end is not None and (chain in table.chains or not is_ufw):
            searched = [chain] if is_ufw else set(table.chains).difference(ufw_chains(version).values())
            own = [rule for name in searched for rule in table.chains[name] if _kind(rule) == kind]
            where = _peer_place(table.chains, chain) if kind == "peers" else _client_place(table, chain, rules)
            if not _is_placed(table.chains.get(where[0], []), own, rules, where[1]):
                text, more = _replace(text, sorted(rule.position for rule in own), rules, where)
                commands += more
    return IptablesEdit(text, commands)


def _kind(rule: FilterRule) -> str:
    """Return for what cloudvip has added a rule: peers, ports or forward. Empty for the owner's rules."""
    return rule.own_id and ("ports" if _PORT_MARK in rule.own_id else "peers" if "-p " in rule.own_id else "forward")


def _is_placed(chain: Sequence[FilterRule], own: Sequence[FilterRule], rules: Sequence[str], index: int) -> bool:
    own_ids = [_iptables_rule(rule).own_id for rule in rules]
    if [rule.own_id for rule in own] != own_ids:
        return False
    if any(_kind(rule) != "peers" for rule in own):
        return bans.is_placed(chain, own_ids, index)
    refusing = [rule for rule in chain if not rule.own_id][index:][:1]
    return all(rule in chain and all(rule.position < each.position for each in refusing) for rule in own)


def _replace(text: str, old: Sequence[int], rules: Sequence[str], where: Place) -> IptablesEdit:
    """Delete the lines with the indexes `old`, and insert `rules`."""
    lines, (chain, index) = text.splitlines(keepends=True), where
    deleted = [re.sub(r".*?-A", "-D", lines[number].strip(), count=1) for number in old]
    lines = [line for number, line in enumerate(lines) if number not in old]
    table = parse_iptables("".join(lines))
    present = table.chains.get(chain, [])
    before = [*(number for number, rule in enumerate(present) if not rule.own_id), len(present)][index]
    ends = [*(rule.position for rule in present), present[-1].position + 1 if present else table.end]
    lines[ends[before] : ends[before]] = [f"-A {chain} {rule}\n" for rule in rules]
    inserted = (f"-I {chain} {number} {rule}" for number, rule in enumerate(rules, before + 1))
    return IptablesEdit("".join(lines), [*deleted, *inserted])
