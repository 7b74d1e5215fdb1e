# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Parse the rules of nftables, loaded or in files, and plan the places of cloudvip's rules in them; pure functions."""

import re
import zlib
from ipaddress import ip_address
from typing import Callable, Dict, Iterable, Iterator, List, Mapping, NamedTuple, Optional, Sequence, Set, Tuple

from . import _bans as bans
from ._bans import Admission, FilterRule, PacketTest
from ._packet_filter import MARK, Openings, ports_of

INCLUDE = "/etc/cloudvip/firewall.nft"
# The wildcard makes nft tolerate a missing file. A missing file with a plain name would abort the whole ruleset.
INCLUDE_LINE = f'include "{INCLUDE}*";'
# Debian keeps this file when the package nftables is removed.
CONFIGURATION = "/etc/nftables.conf"

# The elements of a named set are one token, because there may be very many.
_TOKEN = re.compile(
    r'#.*|\\\n|"[^"]*"|\belements?\b[^{}\n;#"]*\{[^{}]*\}|[{};,\n]|!=|==|(?:[^\s{};,#"\\!=]|\\(?!\n))+|[!=]'
)
_HANDLE = re.compile(r" # handle (\d+)")
_OWN = re.compile(rf'"({MARK}(?: routed [0-9a-f]{{8}}|(?: port)? [0-9a-f:.]+ (?:tcp|udp|vrrp)\b.*)?)"')
_FAMILIES = ("ip", "ip6", "inet", "arp", "bridge", "netdev")
_HEADER = {4: "ip", 6: "ip6"}
_VERSIONS = {"ip": (4,), "ip6": (6,), "inet": (4, 6)}
# The field that a match tests, and the field and value that it implies.
_FIELDS: Dict[str, Tuple[str, ...]] = {
    **{
        f"{header} {name}": (field, "version", str(version))
        for version, header in _HEADER.items()
        for name, field in zip(("saddr", "daddr", "protocol", "nexthdr"), ("source", "destination", *["protocol"] * 2))
    },
    **{f"{protocol} dport": ("port", "protocol", protocol) for protocol in ("tcp", "udp")},
    **dict.fromkeys(("iif", "iifname", "meta iif", "meta iifname"), ("incoming",)),
    **dict.fromkeys(("oif", "oifname", "meta oif", "meta oifname"), ("outgoing",)),
    **dict.fromkeys(("meta nfproto", "meta protocol"), ("version",)),
    **dict.fromkeys(("pkttype", "meta pkttype"), ("pkttype",)),
    "th dport": ("port",),
    "meta l4proto": ("protocol",),
    "ct state": ("state",),
}
_VERSION_NAMES = {"ip": "4", "ipv4": "4", "ip6": "6", "ipv6": "6"}
# Statements that neither select packets nor decide on them, and a limit that ordinary traffic stays below.
_PASSIVE = re.compile(
    r'(?:counter(?: packets \d+ bytes \d+| name \S+)?|comment "[^"]*"|continue'
    r'|log(?: (?:prefix|level|group|snaplen|queue-threshold|flags) (?:"[^"]*"|\S+))*)(?: |$)'
)
_LIMIT = re.compile(r"limit rate \d+ ?\w*/\w+(?: burst \d+ \w+)?(?: |$)")
_MATCH = re.compile(
    rf"({'|'.join(_FIELDS)}) (?:(!=|vmap) |== )?(\{{ [^{{}}]* \}}|[^ {{.&]\S*(?: , \S+)*)(?: (?![.&])|$)"
)
_VERDICT = re.compile(r"(?:^| )(accept|drop|reject|return|queue|synproxy|vmap|jump|goto)(?: (\S+)|$)")

# A table's family and name.
Table = Tuple[str, str]


class NftStatement(NamedTuple):
    """The place of a rule: its file and offsets. The file is empty for a loaded rule, which has a handle."""

    path: str
    start: int
    end: int
    handle: str


class NftRuleset:
    """The chains that a listing or a configuration defines. A rule's `position` is its index in `statements`."""

    def __init__(self, read: Callable[[str], Mapping[str, str]]) -> None:
        """Begin with no tables. `read` returns the text of each file that the pattern of an include names."""
        self.tables: Dict[Table, Dict[str, List[FilterRule]]] = {}
        # The hook of each chain that filters incoming or forwarded packets, and whether its policy is to drop.
        self.hooks: Dict[Tuple[Table, str], Tuple[str, bool]] = {}
        self.statements: List[NftStatement] = []
        self.texts: Dict[str, str] = {}
        self._read = read
        self._variables: Dict[str, List[str]] = {}

    def parse(self, path: str, text: str, scope: Sequence[str] = (), above: Sequence[str] = ()) -> "NftRuleset":
        """Add the definitions of a text, and return self. `scope` has the family, table and chain around it."""
        self.texts[path] = text
        scopes, words = [list(scope)], []  # type: List[List[str]], List[str]
        depth = start = end = line = counted = 0
        for token in _TOKEN.finditer(text + "\n"):
            word = token.group()
            if word[0] == "#" or word == "\\\n" or (depth and word == "\n"):
                continue
            inner = self._block(words, scopes[-1]) if word == "{" and not depth else None
            if inner:
                scopes, words = [*scopes, inner], []
            elif depth or word not in ";\n}":
                depth += (word == "{") - (word == "}")
                start, end = start if words else token.start(), token.end()
                words += self._variables.get(word, [word])
            else:
                if words[:1] == ["include"] and words[1:]:
                    files = self._read(words[1].strip("\"'"))
                    for name in (name for name in files if name not in (*above, path)):
                        self.parse(name, files[name], scopes[-1], (*above, path))
                elif words:
                    line, counted = line + text.count("\n", counted, start), start
                    handle = _HANDLE.match(text, end)
                    where = NftStatement(path, start, end, handle.group(1) if handle else "")
                    self._statement(words, scopes[-1], where, line + 1)
                scopes, words = scopes[:-1] or scopes if word == "}" else scopes, []
        return self

    def _block(self, words: Sequence[str], scope: Sequence[str]) -> Optional[List[str]]:
        """Return the scope that a brace after these words opens, if it is that of a table or a chain."""
        kind, *names = (words[1:] if words[:1] in (["add"], ["create"]) else words) or [""]
        names = [*scope, *names] if scope else _qualified(names)
        if (kind, len(names)) not in (("table", 2), ("chain", 3)):
            return None
        chains = self.tables.setdefault((names[0], names[1]), {})
        chains.update({name: [] for name in names[2:] if name not in chains})
        return names

    def _statement(self, words: List[str], scope: Sequence[str], where: NftStatement, line: int) -> None:
        verb = words[0]
        if verb in ("define", "redefine") and words[2:3] == ["="]:
            self._variables[f"${words[1]}"] = words[3:]
        elif len(scope) == 3 and verb in ("type", "policy"):
            self._property(words, ((scope[0], scope[1]), scope[2]))
        elif len(scope) == 3 and verb != "comment":
            self._add(scope, words, where, line, verb)
        elif not scope and words[1:2] == ["rule"] and verb in ("add", "insert") and _qualified(words[2:])[3:]:
            names = _qualified(words[2:])
            self._add(names[:3], names[3:], where, line, verb)
        elif not scope:
            self._block(words, scope)

    def _property(self, words: Sequence[str], chain: Tuple[Table, str]) -> None:
        if words[:3] == ["type", "filter", "hook"] and words[3:4] in (["input"], ["forward"]):
            self.hooks[chain] = words[3], False
        elif words[0] == "policy" and chain in self.hooks:
            self.hooks[chain] = self.hooks[chain][0], "drop" in words

    def _add(self, names: Sequence[str], words: Sequence[str], where: NftStatement, line: int, verb: str) -> None:
        origin = f"{where.path}:{line}" if where.path else f"nftables, chain {' '.join(names)}"
        text = f"{origin}: {' '.join(self.texts[where.path][where.start : where.end].split())}"
        # The rules that cloudvip adds by iptables are listed too, but with a counter.
        own = _OWN.fullmatch(words[-1]) if words[-3:-1] == ["accept", "comment"] and "counter" not in words else None
        new = [
            FilterRule(text, tests, verdict, target, own.group(1) if own else "", len(self.statements))
            for tests, verdict, target in _branches(" ".join(words), " ".join(names[:2]))
        ]
        self.statements.append(where)
        rules = self.tables.setdefault((names[0], names[1]), {}).setdefault(names[2], [])
        index = 0 if verb == "insert" else len(rules)
        rules[index:index] = new


def _qualified(names: Sequence[str]) -> List[str]:
    return list(names) if names[1:] and names[0] in _FAMILIES else ["ip", *names]


def _branches(rule: str, table: str) -> Iterator[Tuple[List[PacketTest], str, str]]:
    """Yield the conditions, the verdict and the target of a rule, or of each entry of its verdict map."""
    tests: List[PacketTest] = []
    while rule and not _VERDICT.match(rule):
        found = _PASSIVE.match(rule) or _LIMIT.match(rule) or _MATCH.match(rule)
        if not found:
            # Only the verdict of the rest is understood. Without texts and sets, no other word can look like one.
            rule = re.sub(r'"[^"]*"|\{.*\}', "_", rule)
            verdict = _VERDICT.search(rule)
            tests, rule = [*tests, bans.UNKNOWN], rule[verdict.start(1) :] if verdict else ""
            break
        rule = rule[found.end() :]
        tests += [bans.USUAL] * (found.re is _LIMIT)
        if found.re is _MATCH:
            key, operator, values = found.group(1), found.group(2), found.group(3).strip("{ ,}").split(" , ")
            if operator == "vmap":
                for value, _colon, action in (re.sub(r"(\S): ", r"\1 : ", each).partition(" : ") for each in values):
                    yield ([*tests, *_tests(key, [value], False, table)], *_verdict(action or "vmap"))
                return
            tests += _tests(key, values, operator == "!=", table)
    yield (tests, *_verdict(rule))


def _verdict(text: str) -> Tuple[str, str]:
    found = _VERDICT.search(text)
    verdict, target = (found.group(1), found.group(2) or "") if found else ("", "")
    if verdict in (bans.JUMP, bans.GOTO) and target != "{":
        return verdict, target.strip('"')
    return verdict if verdict in ("", bans.ACCEPT, bans.RETURN, *bans.REFUSALS) else bans.UNDECIDED, ""


def _tests(key: str, texts: Sequence[str], negated: bool, table: str) -> List[PacketTest]:
    field, *implied = _FIELDS[key]
    values = [f"@nft {table} {text[1:]}" if text.startswith("@") else text.strip('"{ }') for text in texts]
    if field == "state":
        return bans.state_tests(values, negated)
    if field == "pkttype":
        return [bans.USUAL if ("host" in values or "unicast" in values) != negated else bans.UNUSUAL]
    if field == "version":
        values = [_VERSION_NAMES.get(value, value) for value in values]
    return [*([PacketTest(implied[0], implied[1:])] if implied else []), *bans.field_tests(field, values, negated)]


def edit_configuration(text: str, present: bool) -> str:
    """Return the text of nftables.conf, with or without the final line that includes cloudvip's rule file."""
    lines = [line for line in text.split("\n") if line != INCLUDE_LINE]
    if present:
        lines.insert(len(lines) if lines[-1] else len(lines) - 1, INCLUDE_LINE)
    return "\n".join(lines)


def _peer_rules(wanted: Openings, family: str) -> Dict[str, str]:
    """Return the rules for peers, keyed by the comment that identifies each."""
    return {
        " ".join(filter(None, [MARK, str(peer), *service])): (
            f"{_HEADER[peer.version]} saddr {peer} "
            + (
                f"{service.protocol} dport {service.ports}"
                if service.ports
                else f"meta l4proto {bans.PROTOCOLS[service.protocol]}"
            )
        )
        for peer in map(ip_address, wanted.peers)
        if peer.version in _VERSIONS[family]
        for service in wanted.services
    }


def _client_rules(wanted: Openings, family: str, hook: str) -> Dict[str, str]:
    """Return the rules for the ports of VIPs or for forwarding, keyed by the comment that identifies each."""
    if hook == "forward" and wanted.forward and wanted.interfaces:
        names = "{ " + ", ".join(f'"{name}"' for name in wanted.interfaces) + " }"
        rule = f"{'meta nfproto ipv4 ' if family == 'inet' else ''}iifname {names} oifname {names}"
        # A rule's comment is too short for many interface names, so it carries their checksum.
        return {} if family == "ip6" else {f"{MARK} routed {zlib.crc32(names.encode()):08x}": rule}
    if hook == "forward":
        return {MARK: ""} if wanted.forward else {}
    found = {}
    for port in ports_of(wanted, _VERSIONS[family]):
        header = _HEADER[ip_address(port.address).version]
        source = port.source and f"{header} saddr {port.source} "
        rule = f"{source}{header} daddr {port.address} {port.protocol} dport {port.ports}"
        found[" ".join(filter(None, [MARK, "port", *port]))] = rule
    return found


class RuleGroup(NamedTuple):
    """Rules of cloudvip that stand together in a chain, by their comments.

    :param behind: the number of the owner's rules before them; None for the peers' rules, which are at the start
    """

    table: Table
    chain: str
    behind: Optional[int]
    rules: Mapping[str, str]

    @property
    def name(self) -> str:
        """The chain's name in the commands of nft."""
        return " ".join((*self.table, self.chain))

    @property
    def lines(self) -> List[str]:
        """The rules in the syntax of nft."""
        return [f'{rule} accept comment "{comment}"'.lstrip() for comment, rule in self.rules.items()]

    def next_rule(self, ruleset: NftRuleset) -> Optional[FilterRule]:
        """Return the owner's rule that has to follow these; None if they are at the start or the end of the chain."""
        others = [rule for rule in ruleset.tables.get(self.table, {}).get(self.chain, ()) if not rule.own_id]
        return None if self.behind is None else next(iter(others[self.behind :]), None)

    def at_an_end(self) -> List[str]:
        """Return the commands that add the rules at the start or the end of the chain."""
        if self.behind is None:
            return [f"insert rule {self.name} {line}" for line in reversed(self.lines)]
        return [f"add rule {self.name} {line}" for line in self.lines]


def groups(ruleset: NftRuleset, wanted: Openings, admissions: Sequence[Admission] = ()) -> List[RuleGroup]:
    """Place cloudvip's rules in every chain that filters input or forwarding. Raises ValueError if a ban forbids that.

    A separate chain would not help, because a packet that one base chain accepts can still be dropped by another.
    """
    found, problems = [], []  # type: List[RuleGroup], List[str]
    for (table, chain), (hook, drops) in ruleset.hooks.items():
        if table[0] in _VERSIONS:
            where = bans.place(ruleset.tables[table], chain, drops)
            found.append(RuleGroup(table, chain, None, _peer_rules(wanted, table[0]) if hook == "input" else {}))
            found.append(RuleGroup(table, where[0], where[1], _client_rules(wanted, table[0], hook)))
            here = [
                each
                for each in admissions
                if (each.kind == "forward") == (hook == "forward")
                and int(each.packets[0].version) in _VERSIONS[table[0]]
            ]
            problems += bans.problems(ruleset.tables[table], chain, where, drops, here)
    bans.refuse(problems)
    return [group for group in found if group.rules]


def _own_rules(ruleset: NftRuleset) -> Iterator[Tuple[Table, str, FilterRule]]:
    for table, chains in ruleset.tables.items():
        yield from ((table, chain, rule) for chain, rules in chains.items() for rule in rules if rule.own_id)


def commands(loaded: NftRuleset, wanted: Sequence[RuleGroup]) -> str:
    """Return the input for nft that leaves only these rules of cloudvip loaded. nft applies it as one transaction."""
    kept: Set[int] = set()
    added: List[str] = []
    for group in wanted:
        rules = loaded.tables[group.table].get(group.chain, [])
        present = [rule for rule in rules if rule.own_id in group.rules]
        if [rule.own_id for rule in present] == list(group.rules) and (
            rules[: len(present)] == present
            if group.behind is None
            else bans.is_placed(rules, list(group.rules), group.behind)
        ):
            kept.update(rule.position for rule in present)
            continue
        following = group.next_rule(loaded)
        handle = following and loaded.statements[following.position].handle
        before = [f"insert rule {group.name} position {handle} {line}" for line in group.lines]
        added += before if following else group.at_an_end()
    removed = [
        f"delete rule {' '.join(table)} {chain} handle {loaded.statements[rule.position].handle}"
        for table, chain, rule in _own_rules(loaded)
        if rule.position not in kept
    ]
    return "".join(f"{line}\n" for line in (*removed, *added))


def files(saved: NftRuleset, wanted: Iterable[RuleGroup]) -> Dict[str, str]:
    """Return the text of each file of the configuration, and that of INCLUDE. Raises ValueError.

    INCLUDE can add rules only at the start or the end of a chain. Rules that precede a catch-all go into the owner's
    file, so that they stay behind the bans when the owner edits it.
    """
    edits = {_removal(saved, saved.statements[rule.position]) for _table, _chain, rule in _own_rules(saved)}
    boot: List[str] = []
    for group in wanted:
        following = group.next_rule(saved)
        if following:
            edits.add(_insertion(saved, group, following))
        else:
            boot += [f"add table {' '.join(group.table)}", f"add chain {group.name}", *group.at_an_end()]
    texts = dict(saved.texts)
    for path, start, end, new in sorted(edits, reverse=True):
        texts[path] = texts[path][:start] + new + texts[path][end:]
    return {**texts, INCLUDE: "".join(f"{line}\n" for line in ("# Managed by Ansible", *boot)) if boot else ""}


def _removal(saved: NftRuleset, where: NftStatement) -> Tuple[str, int, int, str]:
    rest = re.compile(r"[ \t]*;?[ \t]*(?:# handle \d+)?(?:\r?\n[ \t]*)?").match(saved.texts[where.path], where.end)
    return where.path, where.start, rest.end() if rest else where.end, ""


def _insertion(saved: NftRuleset, group: RuleGroup, following: FilterRule) -> Tuple[str, int, int, str]:
    where = saved.statements[following.position]
    text = saved.texts[where.path]
    is_shared = saved.statements.count(where) > 1 or where.path.startswith(("/usr/share/", "/usr/lib/"))
    if is_shared or text.startswith("insert", where.start):
        raise ValueError(
            f"The node's firewall was not changed: cloudvip has to add its rules before {following.text}\n"
            f"Write that rule into the chain {group.name} itself, in a file of your own that is included only once."
        )
    indent = text[text.rfind("\n", 0, where.start) + 1 : where.start]
    command = f"add rule {group.name} " if re.match(r"add\s+rule\s", text[where.start : where.end]) else ""
    separator = "; " if indent.strip() else "\n" + indent
    return where.path, where.start, where.start, "".join(command + line + separator for line in group.lines)
