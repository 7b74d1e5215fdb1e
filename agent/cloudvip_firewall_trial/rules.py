# SPDX-License-Identifier: GPL-3.0-or-later
"""The rules of one base chain as the kernel describes them, and variants of them for experiments. No input or output.

What a rule matches is found out only with packets. This file tells what it does then, and which values are worth a try.
"""

import itertools
import socket
from typing import AbstractSet, Dict, Iterable, List, NamedTuple, Sequence, Set, TypeVar

from cloudvip.base.netcopy import constants, tables
from cloudvip.base.netcopy.ipsets import IpSet
from cloudvip.base.netcopy.messages import as_number
from cloudvip.base.netcopy.tables import NftRule, Table
from cloudvip.base.netcopy.trace import ChainStep
from cloudvip.base.netcopy.traffic import is_usable

_DROP = 0
_LOGGING = {"log", "LOG", "NFLOG", "ULOG", "AUDIT"}
_REJECTING = {"reject", "REJECT"}
# The expressions that compare or load a value, or limit the rate of a log.
_MATCHING = {"payload", "meta", "ct", "cmp", "bitwise", "range", "lookup", "limit", "match"}
# These keep no state, by the names of nftables and of iptables. If a chain has others, it needs more copies.
_STATELESS = {
    "payload",
    "meta",
    "ct",
    "cmp",
    "bitwise",
    "range",
    "lookup",
    "fib",
    "immediate",
    "reject",
    "tcp",
    "udp",
    "icmp",
    "icmp6",
    "multiport",
    "conntrack",
    "state",
    "comment",
    "addrtype",
    "owner",
    "REJECT",
    *_LOGGING,
}
# How many values of one set are tried.
_OF_EACH_SET = 6
_Item = TypeVar("_Item")


class Values(NamedTuple):
    """The addresses of one family, and the ports, that some rules name."""

    addresses: List[str]
    ports: List[int]


class BaseChain:
    """A base chain, with the chains of its table."""

    def __init__(self, table: Table, name: str, ipsets: Sequence[IpSet]) -> None:
        self.name = name
        self.table = table.without_hooks({chain.name for chain in table.chains} - {name})
        self.hook = next(chain.filters for chain in table.chains if chain.name == name)
        self.ipsets = ipsets
        self._sets = {each.name: each for each in table.sets}
        self.chains: Dict[str, List[NftRule]] = {chain.name: [] for chain in table.chains}
        for rule in table.rules:
            self.chains[rule.chain].append(rule)
        self.reachable = [rule for chain in self._chains_from(name) for rule in self.chains[chain]]
        self.has_state = any(not (_kinds(rule) <= _STATELESS or self.only_reports(rule)) for rule in self.reachable)
        self._named: Dict[int, Values] = {}

    def key(self) -> str:
        """Return a text that is the same for the same rules."""
        unnumbered = [rule._replace(handle=0) for rule in self.table.rules]
        return repr((self.table._replace(rules=unnumbered), self.ipsets))

    def variant(self, skipped: AbstractSet[ChainStep], accepting: AbstractSet[ChainStep] = frozenset()) -> Table:
        """Return the table with some rules emptied, and others replaced by `accept`. The rest keep their steps."""
        rules = []
        for chain, in_chain in self.chains.items():
            for position, rule in enumerate(in_chain):
                step = ChainStep(chain, position)
                kept = rule._replace(expressions=[]) if step in skipped else rule
                rules.append(tables.accepting(chain) if step in accepting else kept)
            if ChainStep(chain, len(in_chain)) in accepting:
                rules.append(tables.accepting(chain))
        return self.table._replace(rules=rules)

    def rules_at(self, steps: Iterable[ChainStep]) -> List[NftRule]:
        """Return the rules of some steps. The end of a chain has none."""
        return [rule for step in steps for rule in self.chains[step.chain][step.position : step.position + 1]]

    def is_end(self, step: ChainStep) -> bool:
        return not self.rules_at([step])

    def only_reports(self, rule: NftRule) -> bool:
        """Return whether a rule only logs or counts, by itself or in the chain to which it jumps."""
        code, target = tables.verdict_of(rule)
        if code == tables.JUMP:
            inner = (each for each in self.chains[target] if tables.verdict_of(each)[0] != tables.RETURN)
            return all(map(self.only_reports, inner))
        return not rule.expressions or (_actions(rule) <= _LOGGING and bool(_kinds(rule) & _LOGGING))

    def named(self, family: int) -> Values:
        """Return what all rules name that a packet can reach."""
        if family not in self._named:
            self._named[family] = self.values_of(self.reachable, family)
        return self._named[family]

    def values_of(self, rules: Iterable[NftRule], family: int) -> Values:
        """Return what some rules name, with a few elements of each set that they use."""
        found: List[bytes] = []
        for rule in rules:
            found += constants.of_rule(rule.expressions)
            for name in tables.set_names(rule):
                elements = list(constants.of_set(self._sets[name]))
                found += (each for each in elements if len(each) == 2)
                found += evenly([each for each in elements if len(each) > 2], _OF_EACH_SET)
            if "set" in _kinds(rule):
                for ipset in self.ipsets:
                    found += itertools.islice(ipset.named(), _OF_EACH_SET)
        length = 4 if family == socket.AF_INET else 16
        # A rule names a network by its first address, which a host there does not have.
        numbers = {as_number(each) + step for each in found if len(each) == length for step in (0, 1)}
        addresses = (socket.inet_ntop(family, (each % 256**length).to_bytes(length, "big")) for each in sorted(numbers))
        ports = {as_number(each) for each in found if len(each) == 2 and any(each)}
        return Values(list(filter(is_usable, addresses)), sorted(ports))

    def _targets(self, rule: NftRule) -> List[str]:
        """Return the chains to which a rule may send a packet, by its verdict or by a map."""
        by_maps = (target for name in tables.set_names(rule) for target in self._sets[name].targets)
        return list(filter(None, [tables.verdict_of(rule)[1], *by_maps]))

    def _chains_from(self, first: str) -> List[str]:
        found = [first]
        for chain in found:
            targets = (name for rule in self.chains[chain] for name in self._targets(rule))
            found += [name for name in dict.fromkeys(targets) if name not in found]
        return found


def only_accepts(rule: NftRule) -> bool:
    return tables.verdict_of(rule)[0] == tables.ACCEPT


def rejects(rule: NftRule) -> bool:
    """Return whether a rule answers the packets that it refuses."""
    return bool(_kinds(rule) & _REJECTING)


def refuses(rule: NftRule) -> bool:
    return tables.verdict_of(rule)[0] == _DROP or rejects(rule)


def has_condition(rule: NftRule) -> bool:
    return any(each.name in _MATCHING and each.kind != "comment" for each in rule.expressions)


def evenly(items: Sequence[_Item], most: int) -> List[_Item]:
    """Return all items, or `most` of them from all over the sequence."""
    return list(items) if len(items) <= most else [items[index * len(items) // most] for index in range(most)]


def _kinds(rule: NftRule) -> Set[str]:
    return {each.kind for each in rule.expressions}


def _actions(rule: NftRule) -> Set[str]:
    return {each.kind for each in rule.expressions if each.name not in _MATCHING}
