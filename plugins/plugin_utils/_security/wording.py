# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""Describe security rules in the terms of the clouds' consoles."""

from __future__ import annotations

from collections.abc import Iterable

from ...module_utils._cloud.rule_sets import LIST, Rule
from ...module_utils._security_rules import port_range
from .admission import INGRESS, OPPOSITE, admitted, requests_of
from .links import NodeInterface, matched_by

_NAMES = {"all": "all protocols", "6": "TCP", "17": "UDP"}
_SHOWN = 6


def traffic_text(rule: Rule) -> str:
    """Describe the packets that a rule matches, such as "TCP 443 from 0.0.0.0/0"."""
    words = [_NAMES.get(rule.protocol, f"IP protocol {rule.protocol}"), port_range(rule.ports)]
    words += ["with source port", port_range(rule.source_ports)] if rule.source_ports else []
    return " ".join(filter(None, [*words, "from" if rule.direction == INGRESS else "to", rule.peer]))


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


def answers_of(rule: Rule) -> Rule:
    """Return the rule that admits the answers to the packets that `rule` admits."""
    return rule._replace(direction=OPPOSITE[rule.direction], ports=None, source_ports=rule.ports)


def advice(interface: NodeInterface, rules: Iterable[Rule]) -> str:
    """Return the advice to add rules for an interface, and rules for the answers that would not pass without one."""
    # A stateless rule wins over a new stateful one, so the answers to its packets need a rule in any case.
    stateless = [rule for each in interface.sets for rule in each.rules if rule.is_stateless]
    unanswered = {
        way: matched_by(rule for rule in stateless if rule.direction == way) - admitted(interface.sets, way).possibly
        for way in OPPOSITE
    }
    needed = []
    for rule in rules:
        needs_answers = rule.is_stateless or requests_of(rule) & unanswered[rule.direction]
        needed += [rule, answers_of(rule)._replace(is_stateless=True)] if needs_answers else [rule]
    return additions(interface, needed)


def additions(interface: NodeInterface, rules: Iterable[Rule]) -> str:
    """Return the advice to add exactly these rules, to a list or a group of the interface that no run overwrites."""
    own = [each for each in interface.readable if not each.name.startswith("cloudvip-")]
    place = next((each for each in own if each.kind == LIST), next(iter(own), f"a security group of {interface}"))
    return f"add to {place}: {listed(map(rule_text, rules), '; ', 2 * _SHOWN)}"
