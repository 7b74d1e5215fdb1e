# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""Plan the iptables, nftables and ufw rules that allow traffic between a cluster's nodes; pure functions.

cloudvip's rules are recognised by their comment. All other rules keep their text and position.
"""

import re
import zlib
from ipaddress import ip_address
from itertools import product
from typing import Any, Dict, Iterable, List, Mapping, NamedTuple, Optional, Sequence, Set, Tuple

MARK = "cloudvip"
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
# user's rule for the same packets. Forwarding goes into after.rules, so that the user's rules take precedence.
UFW_SETTINGS = "/etc/ufw/ufw.conf"
UFW_FILES = (
    *((4, "/etc/ufw/before.rules"), (4, "/etc/ufw/after.rules")),
    *((6, "/etc/ufw/before6.rules"), (6, "/etc/ufw/after6.rules")),
)
_UFW_CHAINS = {
    4: {"INPUT": "ufw-before-input", "FORWARD": "ufw-after-forward"},
    6: {"INPUT": "ufw6-before-input", "FORWARD": "ufw6-after-forward"},
}

_REFUSE = "refuse"
_NUMBERS = {"vrrp": "112"}


class OpenPort(NamedTuple):
    """A protocol that the rules allow, and for TCP and UDP its ports, such as ``5405-5412``."""

    protocol: str
    ports: Optional[str]


class Openings(NamedTuple):
    """The desired firewall openings: the allowed peers and services, and whether to allow forwarding.

    :param interfaces: limits forwarding to IPv4 between these interfaces; if empty, all packets may be forwarded
    """

    peers: Sequence[str] = ()
    services: Sequence[OpenPort] = ()
    forward: bool = False
    interfaces: Sequence[str] = ()


class FilterRule(NamedTuple):
    """A firewall rule, reduced to the properties that decide where cloudvip's rules go.

    :param target: ``refuse`` for a drop or reject, otherwise the chain to jump to or another verdict
    :param own_id: a comparable identity if cloudvip has added the rule; None for other rules
    """

    target: Optional[str]
    conditional: bool
    own_id: object = None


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


def iptables_rules(wanted: Openings, version: int) -> Dict[str, List[str]]:
    """Return cloudvip's iptables rules for the chains INPUT and FORWARD, for one IP version."""
    end = f"-m comment --comment {MARK} -j ACCEPT"
    peers = [address for address in map(ip_address, wanted.peers) if address.version == version]
    between = [f"-i {one} -o {other} {end}" for one, other in product(wanted.interfaces, repeat=2) if version == 4]
    return {
        "INPUT": [
            f"-s {peer}/{peer.max_prefixlen} {_iptables_match(service)} {end}"
            for peer in peers
            for service in wanted.services
        ],
        "FORWARD": (between if wanted.interfaces else [end]) if wanted.forward else [],
    }


def ufw_rules(wanted: Openings, version: int, text: str) -> Dict[str, List[str]]:
    """Return cloudvip's rules for each ufw chain that `text` declares: a ufw rule file, or the loaded rules."""
    declared = re.findall(r"^:(\S+)", text, re.MULTILINE)
    chains = _UFW_CHAINS[version]
    return {chains[name]: rules for name, rules in iptables_rules(wanted, version).items() if chains[name] in declared}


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
    if ("--comment", MARK) in pairs:
        # Normalise the rule: iptables releases print its words in different orders, and some print protocol numbers.
        names = {number: name for name, number in _NUMBERS.items()}
        own_id = sorted(names.get(word, word) if before == "-p" else word for before, word in [("", words[0]), *pairs])
    return FilterRule(
        target=_REFUSE if target in ("DROP", "REJECT") else target,
        conditional=bool(options - _UNCONDITIONAL or matches - {"comment"}),
        own_id=own_id,
    )


def edit_iptables(text: str, wanted: Mapping[str, Sequence[str]]) -> IptablesEdit:
    """Insert cloudvip's rules into the table ``filter`` of a text in the format of ``iptables-save``.

    In INPUT, the rules allow only peers, so they go above the first rule that drops or rejects anything. In FORWARD,
    they allow any source, so they go above the first rule that drops or rejects everything, and specific blocks keep
    their effect. A text without the table blocks nothing, and is returned unchanged.
    """
    commands: List[str] = []
    for chain, rules in wanted.items():
        text, more = _edit_chain(text, chain, rules)
        commands += more
    return IptablesEdit(text, commands)


def _edit_chain(text: str, chain: str, rules: Sequence[str]) -> IptablesEdit:
    lines = text.splitlines(keepends=True)
    every, end = _filter(lines)
    if end is None:
        return IptablesEdit(text, [])
    chains = {name: [rule for _number, rule in numbered] for name, numbered in every.items()}
    own = [number for number, rule in every.get(chain, ()) if rule.own_id]
    others = [(number, rule) for number, rule in every.get(chain, ()) if not rule.own_id]
    is_input = chain.upper().endswith("INPUT")
    limit = next((number for number, rule in others if blocks(rule, chains, is_input)), len(lines))
    own_ids = [rule.own_id for _number, rule in every.get(chain, ()) if rule.own_id]
    if own_ids == [_iptables_rule(rule).own_id for rule in rules] and all(number < limit for number in own):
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
_ADDRESS = {4: "ip saddr", 6: "ip6 saddr"}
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
    """Return cloudvip's rules for an input or forward chain, keyed by the comment that identifies each."""
    if hook == "forward" and wanted.forward and wanted.interfaces:
        names = "{ " + ", ".join(f'"{name}"' for name in wanted.interfaces) + " }"
        rule = f"{'meta nfproto ipv4 ' if family == 'inet' else ''}iifname {names} oifname {names} accept"
        # A rule's comment is too short for many interface names, so it carries their checksum.
        return {} if family == "ip6" else {f"{MARK} routed {zlib.crc32(names.encode()):08x}": rule}
    if hook == "forward":
        return {MARK: "accept"} if wanted.forward else {}
    return {
        " ".join(filter(None, [MARK, str(peer), *service])): (
            f"{_ADDRESS[peer.version]} {peer} "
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


def _nftables_rule(rule: Mapping[str, Any]) -> FilterRule:
    kinds = {kind: value for expression in rule["expr"] for kind, value in expression.items()}
    jump = kinds.get("jump") or kinds.get("goto")
    comment = rule.get("comment", "")
    return FilterRule(
        target=_REFUSE if kinds.keys() & {"drop", "reject"} else jump["target"] if jump else None,
        conditional=bool(kinds.keys() - _HARMLESS),
        own_id=comment if comment.split(" ")[0] == MARK else None,
    )


def plan_nftables(
    ruleset: Iterable[Mapping[str, Any]], configured: Iterable[Tuple[str, str]], wanted: Openings
) -> NftablesPlan:
    """Plan cloudvip's rules for every input and forward filter chain in the tables that nftables.service loads.

    A separate chain would not help, because a packet that one base chain accepts can still be dropped by another. A
    file can only add rules at the start or the end of a chain. Input rules go to the start, because they allow only
    peers. The forward rule allows any source, so it goes to the end, where earlier rules keep their effect. If one of
    those drops everything, it goes to the start instead.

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
        new = _nftables_rules(wanted, chain["family"], chain["hook"])
        if not new:
            continue
        within = {other: [rule for _number, rule in entries] for other, entries in rules.get(where, {}).items()}
        here = within.get(chain["name"], [])
        first = chain["hook"] == "input" or any(blocks(rule, within, False) for rule in here if not rule.own_id)
        statements = [f'{name} {rule} comment "{comment}"' for comment, rule in new.items()]
        lines = [f"insert rule {s}" for s in reversed(statements)] if first else [f"add rule {s}" for s in statements]
        boot += [f"add table {' '.join(where)}", f"add chain {name}", *lines]
        placed = here[: len(new)] if first else [rule for rule in here if rule.own_id]
        if [rule.own_id for rule in placed] == list(new) and sum(bool(rule.own_id) for rule in here) == len(new):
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
