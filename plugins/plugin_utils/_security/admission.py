# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Which connections an interface admits, in any cloud.

A packet passes if any rule of the interface's lists and groups admits it, or if it belongs to a tracked connection.
A connection whose first packet matches a stateless rule is not tracked, even if a stateful rule matches too, so its
answers need a rule of their own.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from functools import cache
from typing import NamedTuple

from ...module_utils._cloud.rule_sets import Rule, RuleSet
from .traffic import ICMP, TCP, UDP, ConnectionSet

INGRESS = "ingress"
EGRESS = "egress"
OPPOSITE = {INGRESS: EGRESS, EGRESS: INGRESS}
# Linux, Windows and the BSDs all choose their clients' ports from a range that has this port.
CLIENT_PORT = 50000
# A stateless rule tells answers from requests by this range.
CLIENT_PORTS = (32768, 65535)
# This number is reserved for experiments.
_OTHER_PROTOCOL = 253
# Stands in for the rules of a list or a group that could not be read.
_UNREAD = tuple(Rule(direction, "all", "unknown", is_stateless=True) for direction in OPPOSITE)


class Admitted(NamedTuple):
    """The connections that an interface admits for certain, and those that it may admit.

    The two differ if a rule names a group, whose addresses are not known, or if rules could not be read.
    """

    surely: ConnectionSet
    possibly: ConnectionSet


@cache
def admitted(
    sets: tuple[RuleSet, ...], direction: str, client_port: int = CLIENT_PORT, tracks: bool = True
) -> Admitted:
    """Return the connections whose requests and answers both pass an interface with these lists and groups.

    :param direction: in which direction the first packet passes the interface
    :param tracks: whether the interface has seen the first packet. After a failover, it has not
    """
    rules = [rule for each in sets for rule in (_UNREAD if each.problem else each.rules)]
    forth, back = ([rule for rule in rules if rule.direction == way] for way in (direction, OPPOSITE[direction]))

    def bound(is_upper: bool) -> ConnectionSet:
        requests = _matched(forth, client_port, is_upper)
        untracked = _matched((r for r in forth if r.is_stateless), client_port, not is_upper) if tracks else requests
        answers = _matched(map(_mirrored, back), client_port, is_upper)
        return requests - (untracked - answers)

    return Admitted(bound(is_upper=False), bound(is_upper=True))


def only(sets: Iterable[RuleSet], counts: Callable[[Rule], bool]) -> tuple[RuleSet, ...]:
    """Return the lists and groups with only some of their rules."""
    return tuple(each._replace(rules=tuple(filter(counts, each.rules))) for each in sets)


def requests_of(rule: Rule) -> ConnectionSet:
    """Return the connections whose first packet a rule may match."""
    return _matched([rule], CLIENT_PORT, with_groups=True)


def names_group(rule: Rule) -> bool:
    """Return whether a rule's far end is a group or a prefix list instead of a network."""
    return "/" not in rule.peer


def _mirrored(rule: Rule) -> Rule:
    """Return the rule that matches the requests whose answers `rule` matches."""
    return rule._replace(ports=rule.source_ports, source_ports=rule.ports)


def _matched(rules: Iterable[Rule], client_port: int, with_groups: bool) -> ConnectionSet:
    """Return the connections whose requests match the rules. A group is everyone `with_groups`, and else nobody."""
    parts = []
    for rule in rules:
        protocol = None if rule.protocol == "all" else _number(rule.protocol)
        # Of ICMP, some clouds have the type and the code in place of the ports.
        ports, source_ports = (rule.ports, rule.source_ports) if protocol in (TCP, UDP) else (None, None)
        is_for_client = source_ports is None or source_ports[0] <= client_port <= source_ports[1]
        if is_for_client and (with_groups or not names_group(rule)):
            parts.append(ConnectionSet.of(protocol, None if names_group(rule) else rule.peer, ports))
    return ConnectionSet.union(parts)


def _number(protocol: str) -> int:
    """Return a protocol's number. Clouds also store names such as `ipv6-icmp` and `esp`, which need no exact one."""
    if protocol.isdecimal():
        return int(protocol)
    return ICMP if "icmp" in protocol else _OTHER_PROTOCOL
