# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Find and edit cloudvip's rules in a text in the format of ``iptables-save``; pure functions.

cloudvip's rules are recognised by their comment. All other rules keep their text and position.
"""

import re
from ipaddress import ip_network
from typing import Callable, Container, Dict, List, NamedTuple, Optional, Sequence, Tuple

from . import placement
from .openings import FORWARD, MARK, PORTS, VRRP_NUMBER
from .placement import ChainName, ListedRule, Listing, SpelledRule, WantedRule

PROGRAMS = {4: "iptables", 6: "ip6tables"}
_TABLES = {4: "ip filter", 6: "ip6 filter"}
_PORT_MARK = "cloudvip-port"
_APPEND = re.compile(r"(?:\[\d+:\d+\]\s+)?(?:-A|--append)\s+(\S+)\s*(.*?)\s*")
_WORD = re.compile(r'"((?:\\.|[^"\\])*)"|(\S+)')
_BARE_REFUSAL = re.compile(r'(-m comment --comment ("[^"]*"|\S+) )?-j (DROP|REJECT)\b.*')
# ufw makes its rules for users again from these lines, and leaves the comments out.
TUPLE = "### tuple ###"
OWN_TUPLE_END = f" comment={MARK.encode().hex()}"


class FilterTable(NamedTuple):
    """The table ``filter``. A rule's `number` is the index of its line.

    :param end: the index of the line COMMIT; None if the text has no such table
    """

    listing: Listing
    end: Optional[int]


class IptablesEdit(NamedTuple):
    """The edited text of an iptables table, and the ``iptables-restore --noflush`` lines that make the same edit."""

    text: str
    commands: List[str]


def trial_command(version: int) -> List[str]:
    """Return the command that loads a text into a copy. Only nftables traces packets, so it serves legacy's too."""
    return ["xtables-nft-multi", f"{PROGRAMS[version]}-restore"]


def paste(rule: WantedRule) -> str:
    """Return a rule for a person to add, with the first of its ways."""
    return f"{_match(rule)} -j ACCEPT"


def spell(rule: WantedRule) -> List[SpelledRule]:
    """Return one rule of iptables for each way of a rule."""
    end = f"-m comment --comment {_PORT_MARK if rule.kind == PORTS else MARK} -j ACCEPT"
    each_way = [rule._replace(ways=[way]) for way in rule.ways] or [rule]
    lines = [f"{_match(each)} {end}".lstrip() for each in each_way]
    return [SpelledRule(each, identity(line), line) for each, line in zip(each_way, lines)]


def read(chain: ChainName, listed: ListedRule) -> WantedRule:
    """Return what a rule of cloudvip admits, as a rule for clients. Raises ValueError if it admits nothing."""
    values: Dict[str, str] = {}
    negation = ""
    for name, value in _options(listed.line):
        values[name] = negation + without_host_prefix(value)
        negation = "!" if name == "!" else ""
    if values.get("-j") != "ACCEPT":
        raise ValueError(listed.text)
    way = (values.get("-i", ""), values.get("-o", ""))
    # ufw rewrites a range in its rules for users with the extension multiport.
    ports = values.get("--dport", values.get("--dports", "")).replace(":", "-")
    protocol = values.get("-p", "")
    ends = (values.get("-s", ""), values.get("-d", ""))
    return WantedRule(PORTS if protocol else FORWARD, chain, *ends, protocol, ports, (way,) if any(way) else ())


def _match(rule: WantedRule) -> str:
    """Return the options that select a rule's packets, on the first of its ways."""
    words = [f"{name} {ip_network(value)}" for name, value in (("-s", rule.source), ("-d", rule.destination)) if value]
    for name, interface in zip(("-i", "-o"), next(iter(rule.ways), ())):
        if interface:
            words.append(f"! {name} {interface[1:]}" if interface.startswith("!") else f"{name} {interface}")
    if rule.protocol:
        words.append(f"-p {rule.protocol.replace('vrrp', VRRP_NUMBER)}")
    if rule.ports:
        words.append(f"-m {rule.protocol} --dport {rule.ports.replace('-', ':')}")
    return " ".join(words)


def _options(specification: str) -> List[Tuple[str, str]]:
    """Return each option of a rule with its values. A quoted word is always a value."""
    options: List[Tuple[str, str]] = []
    for quoted, word in _WORD.findall(specification):
        if word.startswith(("-", "!")):
            options.append((word, ""))
        elif options:
            options[-1] = (options[-1][0], f"{options[-1][1]} {quoted or word}".strip())
    return options


def identity(specification: str) -> str:
    """Return a rule in a normal form. Releases of iptables, and ufw, spell the same rule differently."""
    words = (f"{name} {value}" for name, value in _options(specification) if name not in ("-m", "--comment"))
    return " ".join(sorted(without_host_prefix(word).replace("-p vrrp", f"-p {VRRP_NUMBER}") for word in words))


def without_host_prefix(network: str) -> str:
    """Return a network of one address as that address."""
    return re.sub(r"(\.\d+)/32$|/128$", r"\1", network)


def parse(text: str, version: int, origin: str = "", unmarked: Container[Tuple[str, str]] = ()) -> FilterTable:
    """Parse a text. `origin` is its file, or the program that has listed it.

    :param unmarked: the chains and identities of rules that are cloudvip's although they have no comment
    """
    chains: Dict[ChainName, List[ListedRule]] = {}
    table = _TABLES[version]
    hooks = {(table, name): (name.lower(), False) for name in ("INPUT", "FORWARD", "OUTPUT")}
    is_in_filter_table = False
    lines = text.splitlines()
    for number, line in enumerate(lines):
        if line.startswith("*"):
            is_in_filter_table = line.strip() == "*filter"
            continue
        if not is_in_filter_table:
            continue
        if line.strip() == "COMMIT":
            return FilterTable(Listing(chains, hooks), number)
        declares_chain = line.startswith(":") and line[1:].split()
        appended = _APPEND.fullmatch(line)
        if declares_chain:
            name, *policy = line[1:].split()
            chains.setdefault((table, name), [])
            if (table, name) in hooks:
                hooks[table, name] = (name.lower(), "DROP" in policy)
        elif appended:
            name, words = appended.groups()
            own_id = _own_identity(name, words, lines[number - 1], unmarked)
            where = f"{origin}:{number + 1}" if origin.startswith("/") else origin
            is_bare = bool(_BARE_REFUSAL.fullmatch(words))
            rule = ListedRule(f"{where}: -A {name} {words}", own_id, number, is_bare, words if own_id else "")
            chains.setdefault((table, name), []).append(rule)
    return FilterTable(Listing({}, {}), None)


def _own_identity(chain: str, words: str, previous_line: str, unmarked: Container[Tuple[str, str]]) -> str:
    """Return the identity of a rule if it is cloudvip's, and otherwise "". ufw has its mark in the line before."""
    is_marked = previous_line.endswith(OWN_TUPLE_END) or _is_marked(words)
    if is_marked or (unmarked and (chain, identity(words)) in unmarked):
        return identity(words)
    return ""


def _is_marked(specification: str) -> bool:
    marks = (("--comment", MARK), ("--comment", _PORT_MARK))
    return MARK in specification and any(option in marks for option in _options(specification))


def filter_only(text: str) -> str:
    """Return the table ``filter`` of a text. The other tables may need what a copy lacks."""
    found = re.search(r"(?ms)^\*filter\s*$.*?^COMMIT\s*$", text)
    return found.group() + "\n" if found else ""


def within(table: FilterTable, is_ours: Callable[[str], bool]) -> FilterTable:
    """Return a table in which only cloudvip's rules in some chains count as its own."""
    chains = {
        chain: rules if is_ours(chain[1]) else [rule._replace(own_id="") for rule in rules]
        for chain, rules in table.listing.chains.items()
    }
    return table._replace(listing=table.listing._replace(chains=chains))


def edit(
    text: str,
    table: FilterTable,
    rules: Sequence[SpelledRule],
    preamble: Callable[[SpelledRule], str] = lambda _rule: "",
) -> IptablesEdit:
    """Return a text with only these rules of cloudvip. A text without the table is returned unchanged.

    :param table: the result of `parse` for this text
    :param preamble: returns the line that has to precede a rule in this text, if any
    """
    if table.end is None:
        return IptablesEdit(text, [])
    lines = text.splitlines(keepends=True)
    edited = list(lines)
    surplus, missing = placement.difference(table.listing, rules)
    commands = []
    for _chain, rule in surplus:
        commands.append(re.sub(r".*?(-A|--append)", "-D", lines[rule.number].strip(), count=1))
        edited[rule.number] = ""
        if lines[rule.number - 1].rstrip().endswith(OWN_TUPLE_END):
            edited[rule.number - 1] = ""
            edited[rule.number + 1] = edited[rule.number + 1].lstrip("\n")

    deleted = {rule.number for _chain, rule in surplus}
    added: Dict[int, str] = {}
    places: Dict[ChainName, List[int]] = {}
    for chain, place, rule in table.listing.own():
        places.setdefault(chain, []).extend([place] * (rule.number not in deleted))
    for new in missing:
        chain = new.wanted.chain
        place = new.wanted.place
        own_before = sum(each <= place for each in places.setdefault(chain, []))
        places[chain].append(place)
        commands.append(f"-I {chain[1]} {min(place, len(table.listing.owners(chain))) + own_before + 1} {new.line}")
        number = _line_before(lines, table, chain, place)
        first = preamble(new)
        added[number] = added.get(number, "") + f"{first}-A {chain[1]} {new.line}\n" + "\n" * bool(first)
    return IptablesEdit("".join(added.get(number, "") + line for number, line in enumerate(edited)), commands)


def _line_before(lines: Sequence[str], table: FilterTable, chain: ChainName, place: int) -> int:
    """Return the index of the line before which a rule for a place has to be."""
    following = table.listing.owners(chain)[place : place + 1]
    if not following:
        present = table.listing.chains.get(chain)
        return present[-1].number + 1 if present else table.end or 0
    # The lines of one of ufw's rules for users belong together.
    first = following[0].number
    while _APPEND.fullmatch(lines[first - 1].rstrip("\n")):
        first -= 1
    return first - 1 if lines[first - 1].startswith(TUPLE) else following[0].number
