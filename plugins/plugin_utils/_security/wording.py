# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Describe security rules in the terms of the clouds' consoles."""

from __future__ import annotations

from collections.abc import Iterable

from ...module_utils._cloud.rule_sets import LIST, Rule, RuleSet
from ...module_utils._security_rules import Ports, port_range
from .admission import EGRESS, INGRESS, OPPOSITE, admitted, requests_of
from .links import Link, NodeInterface, SecurityView, matched_by
from .traffic import EVERYONE, ICMP, ConnectionSet

# Placeholders for what the inventory does not say.
PEERS = {INGRESS: "CLIENT_NETWORK", EGRESS: "SERVER_NETWORK"}
ANY_PORT = (0, 0)
_NAMES = {"all": "all protocols", "6": "TCP", "17": "UDP"}
_SHOWN = 6
_MOST_RULES = 60


def traffic_text(rule: Rule) -> str:
    """Describe the packets that a rule matches, such as "TCP 443 from 0.0.0.0/0"."""
    words = [_NAMES.get(rule.protocol, f"IP protocol {rule.protocol}"), _ports(rule.ports)]
    words += ["with source port", _ports(rule.source_ports)] if rule.source_ports else []
    return " ".join(filter(None, [*words, "from" if rule.direction == INGRESS else "to", rule.peer]))


def _ports(ports: Ports) -> str | None:
    return "PORT" if ports == ANY_PORT else port_range(ports)


def rule_text(rule: Rule) -> str:
    """Describe a rule, such as "stateless ingress, TCP 443 from 0.0.0.0/0"."""
    return f"{'stateless ' if rule.is_stateless else ''}{rule.direction}, {traffic_text(rule)}"


def listed(items: Iterable[object], separator: str = ", ", most: int = _SHOWN) -> str:
    """Join the distinct items. The end of a long list is only counted."""
    texts = list(dict.fromkeys(map(str, items)))
    return separator.join(texts if len(texts) <= most + 1 else [*texts[:most], f"and {len(texts) - most} more"])


def with_sets(interface: NodeInterface) -> str:
    """Name an interface, and the lists and groups that decide what it admits."""
    sets = [each for each in interface.sets if each.rules] or interface.sets
    return f"{interface}, with {' and '.join(map(str, sets)) or 'no security group'}"


def advice(view: SecurityView, link: Link, node: str, rules: Iterable[Rule], source: RuleSet | None = None) -> str:
    """Return the advice to add rules for a link, with those that their answers need.

    :param source: the list or group that admits this traffic already. Other hosts may share it, so new traffic and
        answers from anywhere go into a group of the nodes
    """
    sets = link.interfaces[node].sets
    # A stateless rule wins over a new stateful one, so the answers to its packets need a rule in any case.
    stateless = [rule for each in sets for rule in each.rules if rule.is_stateless]
    needed: list[Rule] = []
    for rule in rules:
        shadowed = matched_by(each for each in stateless if each.direction == rule.direction)
        requests = requests_of(rule._replace(ports=None) if rule.ports == ANY_PORT else rule)
        is_stateless = rule.is_stateless or (requests & shadowed) - admitted(sets, rule.direction).possibly
        clients = view.client_ports(link, rule.direction)
        needed += _both_ways(rule, clients, view.needs_stateless) if is_stateless else [rule]
    texts = listed(map(rule_text, needed), "; ", _MOST_RULES)
    # Oracle asks for this beside stateless rules, because nothing relates the messages of path MTU discovery to them.
    lacks_icmp = ConnectionSet.of(ICMP, EVERYONE[4]) - matched_by(
        r for s in sets for r in s.rules if r.direction == INGRESS
    )
    if view.needs_stateless and lacks_icmp and any(rule.is_stateless for rule in needed):
        texts += f"; ingress, ICMP type 3 code 4 from {EVERYONE[4]}"
    own = f"a security group that has only {listed(f'{each.node} {each.name}' for each in link.interfaces.values())}"
    if source is None or source.name.startswith("cloudvip-") or any(r.peer == EVERYONE[4] for r in needed):
        return f"add to {own}: {texts}"
    wider = f" (it applies to whole subnets), or better to {own}" if source.kind == LIST else ""
    return f"add to {source}{wider}: {texts}"


def _both_ways(rule: Rule, clients: Ports, has_source_ports: bool) -> list[Rule]:
    """Return stateless rules for the connections that `rule` admits, and for nothing else that a client would send."""
    if rule.protocol not in ("6", "17"):
        return [rule._replace(is_stateless=True, direction=way) for way in (rule.direction, OPPOSITE[rule.direction])]
    request = rule._replace(source_ports=clients if has_source_ports else None, is_stateless=True)
    server = rule.ports if has_source_ports else None
    return [request, request._replace(direction=OPPOSITE[rule.direction], ports=clients, source_ports=server)]
