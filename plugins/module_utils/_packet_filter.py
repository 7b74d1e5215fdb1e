# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""Plan the iptables, nftables and ufw rules that admit a cluster's nodes and its VIPs' clients; pure functions.

cloudvip's rules are recognised by their comment. All other rules keep their text and position.
"""

import re
import zlib
from ipaddress import ip_address, ip_network
from itertools import product
from typing import Any, Dict, Iterable, List, Mapping, NamedTuple, Optional, Sequence, Set, Tuple

MARK = "cloudvip"
# The comment of the iptables rules for the ports of VIPs, which have another place in their chain.
_PORT_MARK = "cloudvip-port"
INCLUDE = "/etc/cloudvip/firewall.nft"
# The wildcard makes nft tolerate a missing file. A missing file with a plain name would abort the whole ruleset.
INCLUDE_LINE = f'include "{INCLUDE}*";'
# Debian keeps this file when the package nftables is removed.
CONFIGURATION = "/etc/nftables.conf"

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
# after.rules refuses some ports, such as Samba's, by jumping to these chains, which the file does not define.
_UFW_REFUSALS = ("ufw-skip-to-policy-input", "ufw6-skip-to-policy-input")

_REFUSE = "refuse"
_NUMBERS = {"vrrp": "112"}
_Range = Tuple[int, int]
_ALL_PORTS = ((0, 65535),)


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


class FilterRule(NamedTuple):
    """A firewall rule, reduced to the properties that decide where cloudvip's rules go.

    :param target: ``refuse`` for a drop or reject, otherwise the chain to jump to or another verdict
    :param own_id: a comparable identity if cloudvip has added the rule; None for other rules
    :param ports: the ports at which the rule matches the new connections of ordinary clients. Empty for a rule that
        selects other packets, such as a blocklist or a rate limit
    :param leaves: whether a matching packet may skip the rest of the chain without having been accepted
    """

    target: Optional[str]
    conditional: bool
    own_id: Optional[Sequence[str]] = None
    ports: Sequence[_Range] = _ALL_PORTS
    leaves: bool = False


def blocks(rule: FilterRule, chains: Mapping[str, Sequence[FilterRule]], partly: bool) -> bool:
    """Return whether a rule drops or rejects all packets that reach it, or with `partly`, any of them."""
    targets = [rule.target] if partly or not rule.conditional else []
    # Chains may jump to each other in a cycle.
    seen: Set[Optional[str]] = set()
    while targets:
        target = targets.pop()
        if target not in seen:
            seen.add(target)
            targets += [other.target for other in chains.get(target or "", ()) if not other.conditional]
    return _REFUSE in seen


def closes(rule: FilterRule, chains: Mapping[str, Sequence[FilterRule]], ports: Sequence[_Range]) -> bool:
    """Return whether a rule keeps ordinary clients from reaching a later rule that opens one of these ports."""
    pending = [rule]
    seen: Set[Optional[str]] = set()
    while pending:
        each = pending.pop()
        if each.target not in seen and any(a <= d and c <= b for (a, b), (c, d) in product(each.ports, ports)):
            if each.target in (_REFUSE, *_UFW_REFUSALS) or rule.leaves:
                return True
            seen.add(each.target)
            pending += chains.get(each.target or "", ())
    return False


def _ranges(text: str) -> List[_Range]:
    """Return the ports and ranges in a text such as ``22,8000:8010``; all ports if it names a service or a set."""
    if not re.fullmatch(r"\d+([:,-]\d+)*", text):
        return list(_ALL_PORTS)
    return [(int(ends[0]), int(ends[-1])) for ends in (re.split("[:-]", part) for part in text.split(","))]


def _ports_of(wanted: Openings, versions: Sequence[int]) -> List[VipPort]:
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
_UNCONDITIONAL = {"-j", "-g", "-m", "--comment", "--reject-with"}
# The options whose value does not decide whether a rule applies to ordinary clients.
_FOR_ANY_CLIENT = {*_UNCONDITIONAL, "-i", "--dport", "--dports"}


def iptables_rules(wanted: Openings, version: int) -> Dict[str, List[str]]:
    """Return cloudvip's iptables rules for the chains INPUT and FORWARD, for one IP version."""
    end = f"-m comment --comment {MARK} -j ACCEPT"
    peers = [address for address in map(ip_address, wanted.peers) if address.version == version]
    between = [f"-i {one} -o {other} {end}" for one, other in product(wanted.interfaces, repeat=2) if version == 4]
    of_peers = [
        f"-s {peer}/{peer.max_prefixlen} {_iptables_match(service)} {end}"
        for peer in peers
        for service in wanted.services
    ]
    of_clients = [
        f"{port.source and f'-s {port.source} '}-d {ip_network(port.address)} "
        f"{_iptables_match(OpenPort(port.protocol, port.ports))} -m comment --comment {_PORT_MARK} -j ACCEPT"
        for port in _ports_of(wanted, [version])
    ]
    return {
        "INPUT": [*of_peers, *of_clients],
        "FORWARD": (between if wanted.interfaces else [end]) if wanted.forward else [],
    }


def ufw_rules(wanted: Openings, version: int, text: str) -> Dict[str, List[str]]:
    """Return cloudvip's rules for each ufw chain that `text` declares: a ufw rule file, or the loaded rules."""
    declared, ufw = re.findall(r"^:(\S+)", text, re.MULTILINE), _UFW_PREFIX[version]
    chains = {
        f"{ufw}-before-input": iptables_rules(wanted._replace(ports=()), version)["INPUT"],
        f"{ufw}-after-input": iptables_rules(wanted._replace(peers=()), version)["INPUT"],
        f"{ufw}-after-forward": iptables_rules(wanted, version)["FORWARD"],
    }
    return {name: rules for name, rules in chains.items() if name in declared}


def is_ufw_enabled(settings: str) -> bool:
    """Return whether the text of ufw.conf enables ufw. ufw.service is active even if ufw is disabled."""
    return re.search(r"""^\s*ENABLED=["']?yes""", settings, re.MULTILINE | re.IGNORECASE) is not None


def _iptables_match(service: OpenPort) -> str:
    if service.protocol in _NUMBERS:
        return f"-p {_NUMBERS[service.protocol]}"
    return f"-p {service.protocol} -m {service.protocol} --dport {str(service.ports).replace('-', ':')}"


def _iptables_rule(specification: str) -> FilterRule:
    words = [quoted or word for quoted, word in _WORD.findall(specification)]
    pairs = [(words[index - 1], word) for index, word in enumerate(words) if index]
    options = {word for word in words if word.startswith("-")}
    matches = {value for option, value in pairs if option == "-m"}
    target = next((value for option, value in pairs if option in ("-j", "-g")), None)
    own_id = None
    if ("--comment", MARK) in pairs or ("--comment", _PORT_MARK) in pairs:
        # Normalise the rule: iptables releases print its words in different orders, and some print protocol numbers.
        names = {number: name for name, number in _NUMBERS.items()}
        own_id = sorted(names.get(word, word) if before == "-p" else word for before, word in [("", words[0]), *pairs])
    return FilterRule(
        target=_REFUSE if target in ("DROP", "REJECT") else target,
        conditional=bool(options - _UNCONDITIONAL or matches - {"comment"}),
        own_id=own_id,
        ports=_iptables_ports(words),
        leaves=target == "RETURN" or "-g" in options,
    )


def _iptables_ports(words: Sequence[str]) -> Sequence[_Range]:
    """Return the `ports` of a FilterRule."""
    ports: Sequence[_Range] = _ALL_PORTS
    for before, option, value, after in zip(["", *words], words, [*words[1:], ""], [*words[2:], "", ""]):
        is_negated = before == "!"
        # Ordinary clients meet no other test. So they meet its negation, as in a rule that refuses all but one network.
        is_met = {
            "-p": value in ("tcp", "udp", "all"),
            "--state": "NEW" in value,
            "--ctstate": "NEW" in value,
            "--syn": True,
            "--tcp-flags": after == "SYN",
        }.get(option)
        if option in ("--dport", "--dports") and not is_negated:
            ports = _ranges(value)
        elif option.startswith("-") and option not in _FOR_ANY_CLIENT and bool(is_met) == is_negated:
            return ()
    return ports


def edit_iptables(text: str, wanted: Mapping[str, Sequence[str]]) -> IptablesEdit:
    """Insert cloudvip's rules into the table ``filter`` of a text in the format of ``iptables-save``.

    The rules for peers go above the first rule that drops or rejects anything. The others admit strangers, so specific
    blocks keep their effect: a VIP's port goes above the first rule that would close it to ordinary clients, and
    forwarding above the first rule that refuses everything. A text without the table is returned unchanged.
    """
    commands: List[str] = []
    for (chain, rules), mark in product(wanted.items(), (MARK, _PORT_MARK)):
        text, more = _edit_chain(text, chain, [rule for rule in rules if mark in rule.split()], mark)
        commands += more
    return IptablesEdit(text, commands)


def _edit_chain(text: str, chain: str, rules: Sequence[str], mark: str) -> IptablesEdit:
    """Make `rules` the only ones in the chain with the comment `mark`."""
    lines = text.splitlines(keepends=True)
    every, end = _filter(lines)
    if end is None:
        return IptablesEdit(text, [])
    chains = {name: [rule for _number, rule in numbered] for name, numbered in every.items()}
    own = {number: rule.own_id for number, rule in every.get(chain, ()) if mark in (rule.own_id or ())}
    others = [(number, rule) for number, rule in every.get(chain, ()) if number not in own]
    new, is_input = [_iptables_rule(rule) for rule in rules], chain.upper().endswith("INPUT")
    ports = _ranges(",".join(re.findall(r"--dport (\S+)", " ".join(rules))))
    refusing = (
        number
        for number, rule in others
        if (blocks(rule, chains, is_input) if mark == MARK else closes(rule, chains, ports))
    )
    limit = next(refusing, len(lines))
    if list(own.values()) == [rule.own_id for rule in new] and all(number < limit for number in own):
        return IptablesEdit(text, [])
    before = [number for number, _rule in others if number < limit]
    position = limit if limit < len(lines) else before[-1] + 1 if before else end
    added = [f"-A {chain} {rule}\n" for rule in rules]
    kept = [(number, line) for number, line in enumerate(lines) if number not in own]
    return IptablesEdit(
        "".join([*(line for n, line in kept if n < position), *added, *(line for n, line in kept if n >= position)]),
        [
            *(re.sub(r".*?-A", "-D", lines[number].strip(), count=1) for number in own),
            *(f"-I {chain} {number} {rule}" for number, rule in enumerate(rules, len(before) + 1)),
        ],
    )


def _filter(lines: Sequence[str]) -> Tuple[Dict[str, List[Tuple[int, FilterRule]]], Optional[int]]:
    """Parse the table ``filter``. Return each chain's rules with their line numbers, and the line number of COMMIT."""
    rules: Dict[str, List[Tuple[int, FilterRule]]] = {}
    inside = False
    for number, line in enumerate(lines):
        if line.startswith("*"):
            inside = line.strip() == "*filter"
        elif inside and line.strip() == "COMMIT":
            return rules, number
        found = inside and _APPEND.fullmatch(line)
        if found:
            rules.setdefault(found.group(1), []).append((number, _iptables_rule(found.group(2))))
    return rules, None


# nftables


class NftablesPlan(NamedTuple):
    """The changes that put cloudvip's rules into the filter chains of nftables.

    :param commands: input for nft, which applies it as one transaction
    :param boot: the content of INCLUDE, from which nftables.service loads the rules at boot; empty to delete the file
    """

    commands: str
    boot: str


_COMMENT = re.compile(r"#.*")
_TABLE = re.compile(
    r"(?:^|;)\s*(?:(?:add|create)\s+)?table\s+(?:(ip6?|inet)\s+)?([\w./\\-]+)\s*(?=[{;]|$)", re.MULTILINE
)
_INCLUDED = re.compile(r"""(?:^|;)\s*include\s+["']([^"']+)["']""", re.MULTILINE)
_HARMLESS = {"counter", "log", "drop", "reject", "jump", "goto"}
_HEADER = {4: "ip", 6: "ip6"}
_VERSIONS = {"ip": (4,), "ip6": (6,), "inet": (4, 6)}


def tables(text: str) -> Set[Tuple[str, str]]:
    """Return the tables that an nft file creates, by family and name."""
    return {(family or "ip", name) for family, name in _TABLE.findall(_COMMENT.sub("", text))}


def included(text: str) -> List[str]:
    """Return the patterns of the files that an nft file includes."""
    return [pattern for pattern in _INCLUDED.findall(_COMMENT.sub("", text)) if not pattern.startswith(INCLUDE)]


def edit_configuration(text: str, present: bool) -> str:
    """Return the text of nftables.conf, with or without the final line that includes cloudvip's rule file."""
    lines = [line for line in text.split("\n") if line != INCLUDE_LINE]
    if present:
        lines.insert(len(lines) if lines[-1] else len(lines) - 1, INCLUDE_LINE)
    return "\n".join(lines)


def _nftables_rules(wanted: Openings, family: str, hook: str) -> Dict[str, str]:
    """Return the rules for peers or for forwarding, keyed by the comment that identifies each."""
    if hook == "forward" and wanted.forward and wanted.interfaces:
        names = "{ " + ", ".join(f'"{name}"' for name in wanted.interfaces) + " }"
        rule = f"{'meta nfproto ipv4 ' if family == 'inet' else ''}iifname {names} oifname {names} accept"
        # A rule's comment is too short for many interface names, so it carries their checksum.
        return {} if family == "ip6" else {f"{MARK} routed {zlib.crc32(names.encode()):08x}": rule}
    if hook == "forward":
        return {MARK: "accept"} if wanted.forward else {}
    return {
        " ".join(filter(None, [MARK, str(peer), *service])): (
            f"{_HEADER[peer.version]} saddr {peer} "
            + (
                f"meta l4proto {_NUMBERS[service.protocol]}"
                if service.protocol in _NUMBERS
                else f"{service.protocol} dport {service.ports}"
            )
            + " accept"
        )
        for peer in map(ip_address, wanted.peers)
        if peer.version in _VERSIONS[family]
        for service in wanted.services
    }


def _nftables_port_rules(ports: Iterable[VipPort]) -> Dict[str, str]:
    """Return the rules that open the ports of VIPs, keyed by the comment that identifies each."""
    found = {}
    for port in ports:
        header = _HEADER[ip_address(port.address).version]
        source = port.source and f"{header} saddr {port.source} "
        rule = f"{source}{header} daddr {port.address} {port.protocol} dport {port.ports} accept"
        found[" ".join(filter(None, [MARK, "port", *port]))] = rule
    return found


def _nftables_ports(expressions: Sequence[Mapping[str, Any]]) -> Sequence[_Range]:
    """Return the `ports` of a FilterRule."""
    ports: Sequence[_Range] = _ALL_PORTS
    for expression in expressions:
        if "match" not in expression:
            # The map of connection states decides nothing about new connections.
            if expression.keys() - {*_HARMLESS, "return", "vmap"} or "'ct'" in str(expression.get("vmap")):
                return ()
            continue
        left, right = (re.findall(r"\w+", str(expression["match"].get(side))) for side in ("left", "right"))
        is_negated = expression["match"].get("op") == "!="
        is_met = right == ["syn"] or not {"new", "tcp", "udp"}.isdisjoint(right)
        if "dport" in left and not is_negated:
            ports = _ranges(_port_list(expression["match"]["right"]))
        elif not {"iif", "iifname", "nfproto", "dport"} & set(left) and is_met == is_negated:
            return ()
    return ports


def _port_list(value: Any) -> str:
    """Convert nft's JSON for a port, a range or a set to the syntax of iptables."""
    if not isinstance(value, dict):
        return str(value)
    return (":" if "range" in value else ",").join(map(_port_list, value.get("range") or value.get("set") or ()))


def _nftables_rule(rule: Mapping[str, Any]) -> FilterRule:
    kinds = {kind: value for expression in rule["expr"] for kind, value in expression.items()}
    jump = kinds.get("jump") or kinds.get("goto")
    comment = rule.get("comment", "")
    return FilterRule(
        target=_REFUSE if kinds.keys() & {"drop", "reject"} else jump["target"] if jump else None,
        conditional=bool(kinds.keys() - _HARMLESS),
        own_id=comment if comment.split(" ")[0] == MARK else None,
        ports=_nftables_ports(rule["expr"]),
        leaves=bool(kinds.keys() & {"goto", "return", "vmap"}),
    )


def _placed_rules(
    wanted: Openings, chain: Mapping[str, Any], chains: Mapping[str, Sequence[FilterRule]]
) -> Tuple[Dict[str, str], Dict[str, str]]:
    """Return cloudvip's rules for the start of a base chain, and those for its end."""
    new = _nftables_rules(wanted, chain["family"], chain["hook"])
    others = [rule for rule in chains.get(chain["name"], ()) if not rule.own_id]
    if chain["hook"] == "forward":
        return (new, {}) if any(blocks(rule, chains, False) for rule in others) else ({}, new)
    ports = _ports_of(wanted, _VERSIONS[chain["family"]])
    of_clients, ranges = _nftables_port_rules(ports), _ranges(",".join(port.ports for port in ports))
    return ({**new, **of_clients}, {}) if any(closes(rule, chains, ranges) for rule in others) else (new, of_clients)


def plan_nftables(
    ruleset: Iterable[Mapping[str, Any]], configured: Iterable[Tuple[str, str]], wanted: Openings
) -> NftablesPlan:
    """Plan cloudvip's rules for every input and forward filter chain in the tables that nftables.service loads.

    A separate chain would not help, because a packet that one base chain accepts can still be dropped by another. A
    file can only add rules at the start or the end of a chain. The rules for peers go to the start. The VIPs' ports and
    the forward rule admit strangers, so they go to the end, where earlier rules keep their effect. If one of those
    would refuse everyone, they go to the start instead.

    :param ruleset: the output of ``nft --json list ruleset``
    """
    objects = list(ruleset)
    rules: Dict[Tuple[str, str], Dict[str, List[Tuple[Mapping[str, Any], FilterRule]]]] = {}
    for rule in (entry["rule"] for entry in objects if "rule" in entry):
        table = rules.setdefault((rule["family"], rule["table"]), {})
        table.setdefault(rule["chain"], []).append((rule, _nftables_rule(rule)))
    boot: List[str] = []
    added: List[str] = []
    kept: Set[Tuple[str, str, str]] = set()
    known = set(configured)
    for chain in (entry["chain"] for entry in objects if "chain" in entry):
        where = chain["family"], chain["table"]
        if where not in known or chain.get("type") != "filter" or chain.get("hook") not in ("input", "forward"):
            continue
        name = " ".join((*where, chain["name"]))
        within = {other: [rule for _number, rule in entries] for other, entries in rules.get(where, {}).items()}
        head, tail = _placed_rules(wanted, chain, within)
        if not head and not tail:
            continue
        lines = [f'insert rule {name} {head[comment]} comment "{comment}"' for comment in reversed(list(head))]
        lines += [f'add rule {name} {rule} comment "{comment}"' for comment, rule in tail.items()]
        boot += [f"add table {' '.join(where)}", f"add chain {name}", *lines]
        own_ids = [rule.own_id for rule in within.get(chain["name"], [])]
        if own_ids[: len(head)] == list(head) and list(filter(None, own_ids)) == [*head, *tail]:
            kept.add((*where, chain["name"]))
        else:
            added += lines
    removed = [
        f"delete rule {' '.join(where)} {chain} handle {rule['handle']}"
        for where, entries in rules.items()
        for chain, numbered in entries.items()
        for rule, parsed in numbered
        if parsed.own_id and (*where, chain) not in kept
    ]
    return NftablesPlan(
        commands="".join(f"{line}\n" for line in (*removed, *added)),
        boot="".join(f"{line}\n" for line in ("# Managed by Ansible", *boot)) if boot else "",
    )
