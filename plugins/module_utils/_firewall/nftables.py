# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Find and edit cloudvip's rules in the files of nftables, or in a listing of the loaded rules; pure functions."""

import re
import zlib
from itertools import groupby, product
from typing import Callable, Dict, Iterator, List, Mapping, NamedTuple, Optional, Sequence, Tuple

from . import placement
from .openings import FORWARD, MARK, PEERS, PORTS, TO_PEERS, VRRP_NUMBER, version_of
from .placement import ChainName, ListedRule, Listing, SpelledRule, WantedRule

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
_OWN = re.compile(rf'"({MARK}(?: routed [0-9a-f]{{8}}|(?: port| to)? [0-9a-f:.]+ (?:tcp|udp|vrrp)\b.*)?)"')
_BARE_REFUSAL = re.compile(r"(counter( packets \d+ bytes \d+)? )?(drop|reject)\b.*")
_FAMILIES = ("ip", "ip6", "inet", "arp", "bridge", "netdev")
_COMMAND = re.compile(rf"^(?:add|insert) rule (?:(?:{'|'.join(_FAMILIES)}) )?\S+ \S+ ")
_HEADER = {4: "ip", 6: "ip6"}
# A copy gets the content of large sets from the node, because loading a blocklist takes many seconds.
_LONG_LIST = re.compile(r"(?<=\{)([^{}]{2000})[^{}]{50000,}(?=\})")
# Returns the text of each file that the pattern of an include names.
Reader = Callable[[str], Mapping[str, str]]
_Edit = Tuple[str, int, int, str]


class NftStatement(NamedTuple):
    """The place of a statement: its file and offsets. The file is empty for a loaded rule, which has a handle."""

    path: str
    start: int
    end: int
    handle: str = ""


class NftRuleset:
    """The chains that a listing or a configuration defines. A rule's `number` is its index in `statements`."""

    def __init__(self, read: Reader) -> None:
        self.tables: List[str] = []
        self.chains: Dict[ChainName, List[ListedRule]] = {}
        self.hooks: Dict[ChainName, Tuple[str, bool]] = {}
        self.statements: List[NftStatement] = []
        self.texts: Dict[str, str] = {}
        # The files that each include statement has named.
        self.includes: Dict[NftStatement, List[str]] = {}
        self._read = read

    @property
    def listing(self) -> Listing:
        """The rules. cloudvip's own tables and those without packets of IP have no base chain here."""
        hooks = {chain: hook for chain, hook in self.hooks.items() if placement.versions_of(chain)}
        return Listing(self.chains, {chain: hook for chain, hook in hooks.items() if not is_own_table(chain[0])})

    def parse(self, path: str, text: str, scope: Sequence[str] = (), above: Sequence[str] = ()) -> "NftRuleset":
        """Add the definitions of a text, and return self.

        :param scope: the family, table and chain around the text
        :param above: the files that include this one, which it must not include in turn
        """
        self.texts[path] = text
        line = 1
        counted_up_to = 0
        for words, inner_scope, where in self._split(path, text, scope):
            if words[0] == "include" and len(words) > 1:
                self._include(words[1].strip("\"'"), where, inner_scope, (*above, path))
                continue
            line += text.count("\n", counted_up_to, where.start)
            counted_up_to = where.start
            handle = _HANDLE.match(text, where.end)
            self._statement(words, inner_scope, where._replace(handle=handle.group(1)) if handle else where, line)
        return self

    def _split(self, path: str, text: str, scope: Sequence[str]) -> Iterator[Tuple[List[str], List[str], NftStatement]]:
        """Yield the words, the scope and the place of each statement. Tables and chains are added as they open."""
        scopes = [list(scope)]
        words: List[str] = []
        # The open braces within a statement, such as those of a set. No statement ends between them.
        depth = 0
        start = end = 0
        for token in _TOKEN.finditer(text + "\n"):
            word = token.group()
            is_ignored = word[0] == "#" or word == "\\\n" or (depth and word == "\n")
            if is_ignored:
                continue
            opened_scope = self._block(words, scopes[-1]) if word == "{" and not depth else None
            if opened_scope:
                scopes.append(opened_scope)
                words = []
                continue
            ends_statement = not depth and word in ";\n}"
            if not ends_statement:
                depth += (word == "{") - (word == "}")
                start = start if words else token.start()
                end = token.end()
                words.append(word)
                continue
            if words:
                yield words, scopes[-1], NftStatement(path, start, end)
            if word == "}" and len(scopes) > 1:
                scopes.pop()
            words = []

    def _include(self, pattern: str, where: NftStatement, scope: Sequence[str], above: Sequence[str]) -> None:
        files = {name: text for name, text in self._read(pattern).items() if name not in above}
        if files or re.search(r"[*?[]", pattern):
            self.includes[where] = list(files)
        for name, text in files.items():
            self.parse(name, text, scope, above)

    def _block(self, words: Sequence[str], scope: Sequence[str]) -> Optional[List[str]]:
        """Return the scope that a brace after these words opens, if it is that of a table or a chain."""
        kind, *names = (words[1:] if words[:1] in (["add"], ["create"]) else words) or [""]
        names = [*scope, *names] if scope else _qualified(names)
        if (kind, len(names)) not in (("table", 2), ("chain", 3)):
            return None
        table = " ".join(names[:2])
        if table not in self.tables:
            self.tables.append(table)
        if kind == "chain":
            self.chains.setdefault((table, names[2]), [])
        return names

    def _statement(self, words: List[str], scope: Sequence[str], where: NftStatement, line: int) -> None:
        verb = words[0]
        if len(scope) == 3 and verb in ("type", "policy"):
            self._property(words, (" ".join(scope[:2]), scope[2]))
        elif len(scope) == 3 and verb not in ("comment", "define", "redefine", "undefine"):
            self._add(scope, words, where, line, verb)
        elif not scope and words[1:2] == ["rule"] and verb in ("add", "insert") and _qualified(words[2:])[3:]:
            names = _qualified(words[2:])
            self._add(names[:3], names[3:], where, line, verb)
        elif not scope:
            self._block(words, scope)

    def _property(self, words: Sequence[str], chain: ChainName) -> None:
        if words[:3] == ["type", "filter", "hook"] and words[3:4] in (["input"], ["forward"], ["output"]):
            self.hooks[chain] = words[3], False
        elif words[0] == "policy" and chain in self.hooks:
            self.hooks[chain] = self.hooks[chain][0], "drop" in words

    def _add(self, names: Sequence[str], words: Sequence[str], where: NftStatement, line: int, verb: str) -> None:
        origin = f"{where.path}:{line}" if where.path else f"nftables, chain {' '.join(names)}"
        statement = " ".join(self.texts[where.path][where.start : where.end].split())
        # The rules that cloudvip adds by iptables are listed too, but with a counter.
        own = _OWN.fullmatch(words[-1]) if words[-3:-1] == ["accept", "comment"] and "counter" not in words else None
        is_bare = bool(_BARE_REFUSAL.fullmatch(" ".join(words)))
        rule = ListedRule(f"{origin}: {statement[:400]}", "", len(self.statements), is_bare)
        if own:
            rule = rule._replace(own_id=own.group(1), line=_COMMAND.sub("", statement))
        self.statements.append(where)
        rules = self.chains.setdefault((" ".join(names[:2]), names[2]), [])
        rules.insert(0 if verb == "insert" else len(rules), rule)


def _qualified(names: Sequence[str]) -> List[str]:
    return list(names) if names[1:] and names[0] in _FAMILIES else ["ip", *names]


def is_own_table(table: str) -> bool:
    """Return whether cloudvip's agent makes a table while it runs."""
    return table.split()[1] == MARK or table.split()[1].startswith(f"{MARK}_")


def edit_configuration(text: str, present: bool) -> str:
    """Return the text of nftables.conf, with or without the final line that includes cloudvip's rule file."""
    lines = [line for line in text.split("\n") if line != INCLUDE_LINE]
    if present:
        lines.insert(len(lines) if lines[-1] else len(lines) - 1, INCLUDE_LINE)
    return "\n".join(lines)


def paste(rule: WantedRule) -> str:
    """Return a rule for a person to add."""
    return f"{_match(rule)} accept".lstrip()


def spell(rule: WantedRule) -> List[SpelledRule]:
    """Return a rule with the comment that identifies it."""
    if rule.kind == FORWARD and rule.ways:
        # A rule's comment is too short for many interface names, so it carries their checksum.
        names = " ".join(dict.fromkeys(map(_names, zip(*rule.ways))))
        words = ["routed", f"{zlib.crc32(names.encode()):08x}"]
    else:
        first = {PEERS: [rule.source], TO_PEERS: ["to", rule.destination], PORTS: ["port", rule.destination]}
        last = [rule.source, *(way[0] for way in rule.ways)] if rule.kind == PORTS else []
        words = [*first.get(rule.kind, ()), rule.protocol, rule.ports, *last]
    comment = " ".join(filter(None, [MARK, *words]))[:127]
    return [SpelledRule(rule, comment, f'{paste(rule)} comment "{comment}"')]


def read(chain: ChainName, listed: ListedRule) -> WantedRule:
    """Return what a rule of cloudvip for clients admits. Raises ValueError for the other rules."""
    words = listed.own_id.split()[1:]
    if words[:1] == ["port"]:
        # Releases of nft list the same rule differently, but not its comment.
        address, protocol, ports, *rest = words[1:]
        source = rest.pop(0) if rest and "/" in rest[0] else ""
        return WantedRule(PORTS, chain, source, address, protocol, ports, tuple((name, "") for name in rest))
    if not words:
        return WantedRule(FORWARD, chain)
    sides = dict(re.findall(r'\b([io])ifname (\{.*?\}|"[^"]*")', listed.line))
    if words[0] != "routed" or len(sides) != 2:
        raise ValueError(listed.text)
    incoming, outgoing = (re.findall(r'"(.*?)"', sides[side]) for side in "io")
    return WantedRule(FORWARD, chain, ways=tuple(product(incoming, outgoing)))


def _match(rule: WantedRule) -> str:
    words = ["meta nfproto ipv4"] if rule.kind == FORWARD and rule.ways and rule.chain[0].startswith("inet") else []
    for key, names in zip(("iifname", "oifname"), zip(*rule.ways)):
        words += [f"{key} {_names(names)}"] if any(names) else []
    for key, address in (("saddr", rule.source), ("daddr", rule.destination)):
        words += [f"{_HEADER[version_of(address)]} {key} {address}"] if address else []
    if rule.ports:
        words.append(f"{rule.protocol} dport {rule.ports}")
    elif rule.protocol:
        words.append(f"meta l4proto {VRRP_NUMBER}")
    return " ".join(words)


def _names(interfaces: Sequence[str]) -> str:
    if interfaces[0].startswith("!"):
        return f'!= "{interfaces[0][1:]}"'
    return "{ " + ", ".join(f'"{name}"' for name in dict.fromkeys(interfaces)) + " }"


def _following(ruleset: NftRuleset, rule: WantedRule) -> Optional[ListedRule]:
    """Return the owner's rule before which a rule goes; None if it goes to the start or the end of its chain."""
    owners = [] if rule.kind in (PEERS, TO_PEERS) else ruleset.listing.owners(rule.chain)
    return owners[rule.place] if rule.place < len(owners) else None


def _at_the_ends(rules: Sequence[SpelledRule]) -> List[str]:
    """Return the commands that add rules at the start or the end of their chains."""
    first = [rule for rule in rules if rule.wanted.kind in (PEERS, TO_PEERS)]
    return [
        *(f"insert rule {' '.join(rule.wanted.chain)} {rule.line}" for rule in reversed(first)),
        *(f"add rule {' '.join(rule.wanted.chain)} {rule.line}" for rule in rules if rule not in first),
    ]


def commands(loaded: NftRuleset, rules: Sequence[SpelledRule]) -> str:
    """Return the input for nft that leaves only these rules of cloudvip loaded. nft applies it as one transaction."""
    surplus, missing = placement.difference(loaded.listing, rules)
    lines = [f"delete rule {' '.join(chain)} handle {loaded.statements[rule.number].handle}" for chain, rule in surplus]
    outer = []
    for rule in missing:
        following = _following(loaded, rule.wanted)
        if following:
            handle = loaded.statements[following.number].handle
            lines.append(f"insert rule {' '.join(rule.wanted.chain)} position {handle} {rule.line}")
        else:
            outer.append(rule)
    return "".join(f"{line}\n" for line in (*lines, *_at_the_ends(outer)))


def files(saved: NftRuleset, rules: Sequence[SpelledRule]) -> Dict[str, str]:
    """Return the text of each file of the configuration, and that of INCLUDE. Raises ValueError.

    INCLUDE can add rules only at the start or the end of a chain. Rules that precede a catch-all go into the owner's
    file, so that they stay behind the bans when the owner edits it.
    """
    edits, included = _edits(saved, rules)
    texts = {path: _edited(text, [each for each in edits if each[0] == path]) for path, text in saved.texts.items()}
    return {**texts, INCLUDE: included}


def as_one_text(saved: NftRuleset, path: str, rules: Optional[Sequence[SpelledRule]]) -> str:
    """Return the result of `files` as one text for a copy, from the first file on; with None, the present rules."""
    edits, included = ([], "") if rules is None else _edits(saved, rules)

    def expanded(name: str) -> str:
        if name == INCLUDE and rules is not None:
            return ""
        statements = (where for where in saved.includes if where.path == name)
        replaced = [(*where[:3], "\n".join(map(expanded, saved.includes[where])) + "\n") for where in statements]
        return _edited(saved.texts[name], [*replaced, *(each for each in edits if each[0] == name)])

    return _LONG_LIST.sub(_first_elements, expanded(path)) + "\n" + included


def _first_elements(found: "re.Match[str]") -> str:
    return re.sub(r"#.*", "", found.group(1)).rpartition(",")[0] + "\n"


def _edited(text: str, edits: Sequence[_Edit]) -> str:
    for _path, start, end, new in sorted(edits, reverse=True):
        text = text[:start] + new + text[end:]
    return text


def _edits(saved: NftRuleset, rules: Sequence[SpelledRule]) -> Tuple[List[_Edit], str]:
    """Return the changes of the owner's files, and the text of INCLUDE."""
    edits = {_removal(saved, saved.statements[rule.number]) for _chain, _place, rule in saved.listing.own()}
    before: Dict[Optional[ListedRule], List[SpelledRule]] = {}
    for rule in rules:
        before.setdefault(_following(saved, rule.wanted), []).append(rule)
    boot: List[str] = []
    for (chain, _is_first), some in groupby(before.pop(None, ()), _group_of):
        boot += [f"add table {chain[0]}", f"add chain {' '.join(chain)}", *_at_the_ends(list(some))]
    edits.update(_insertion(saved, some, following) for following, some in before.items() if following)
    return list(edits), "".join(f"{line}\n" for line in ("# Managed by Ansible", *boot)) if boot else ""


def _group_of(rule: SpelledRule) -> Tuple[ChainName, bool]:
    return rule.wanted.chain, rule.wanted.kind in (PEERS, TO_PEERS)


def _removal(saved: NftRuleset, where: NftStatement) -> _Edit:
    rest = re.compile(r"[ \t]*;?[ \t]*(?:# handle \d+)?(?:\r?\n[ \t]*)?").match(saved.texts[where.path], where.end)
    return where.path, where.start, rest.end() if rest else where.end, ""


def _insertion(saved: NftRuleset, rules: Sequence[SpelledRule], following: ListedRule) -> _Edit:
    where = saved.statements[following.number]
    text = saved.texts[where.path]
    chain = " ".join(rules[0].wanted.chain)
    is_shared = saved.statements.count(where) > 1 or where.path.startswith(("/usr/share/", "/usr/lib/"))
    if is_shared or text.startswith("insert", where.start):
        raise ValueError(
            f"The node's firewall was not changed: cloudvip has to add its rules before {following.text}\n"
            f"Write that rule into the chain {chain} itself, in a file of your own that is included only once."
        )
    indent = text[text.rfind("\n", 0, where.start) + 1 : where.start]
    command = f"add rule {chain} " if re.match(r"add\s+rule\s", text[where.start : where.end]) else ""
    separator = "; " if indent.strip() else "\n" + indent
    return where.path, where.start, where.start, "".join(command + rule.line + separator for rule in rules)
