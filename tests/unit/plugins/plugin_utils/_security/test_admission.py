# SPDX-License-Identifier: GPL-3.0-or-later
"""Which connections an interface's security rules admit, and the set operations on connections."""

import itertools
import random

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._cloud.rule_sets import GROUP, LIST, Rule, RuleSet
from ansible_collections.cloudvip.ha.plugins.plugin_utils._security.admission import admitted
from ansible_collections.cloudvip.ha.plugins.plugin_utils._security.traffic import TCP, ConnectionSet

WORLD = "0.0.0.0/0"
HTTPS = Rule("ingress", "6", WORLD, (443, 443))
UNTRACKED = HTTPS._replace(is_stateless=True)
ANSWERS = Rule("egress", "6", WORLD, source_ports=(443, 443))
CLIENT = ConnectionSet.of(TCP, "192.0.2.7", (443, 443))


def outcome(*rules, problem="", **options):
    sets = (RuleSet(LIST, "list", rules=rules), RuleSet(GROUP, "group", problem=problem))
    surely, possibly = admitted(sets, "ingress", **options)
    return "yes" if surely & CLIENT else "perhaps" if possibly & CLIENT else "no"


@pytest.mark.parametrize(
    ("rules", "expected"),
    [
        ([], "no"),
        ([HTTPS], "yes"),
        ([HTTPS._replace(protocol="17")], "no"),
        ([HTTPS._replace(ports=(444, 500))], "no"),
        ([HTTPS._replace(peer="192.0.2.8/29")], "no"),
        ([HTTPS._replace(peer="::/0")], "no"),
        ([HTTPS._replace(direction="egress")], "no"),
        ([HTTPS._replace(source_ports=(53, 53))], "no"),
        ([Rule("ingress", "all", "192.0.2.0/24")], "yes"),
        ([HTTPS._replace(peer="sg-1")], "perhaps"),
        ([UNTRACKED], "no"),
        ([UNTRACKED, HTTPS], "no"),
        ([UNTRACKED, ANSWERS], "yes"),
        ([UNTRACKED, ANSWERS._replace(source_ports=None, ports=(443, 443))], "no"),
    ],
)
def test_a_connection_needs_an_ingress_rule_and_a_stateless_one_also_needs_an_egress_rule(rules, expected):
    assert outcome(*rules) == expected


def test_an_untracked_connection_survives_a_failover_only_with_an_egress_rule_for_its_replies():
    assert (outcome(HTTPS, tracks=False), outcome(HTTPS, ANSWERS, tracks=False)) == ("no", "yes")


def test_whether_a_connection_is_admitted_is_unknown_if_the_security_rules_cannot_be_read():
    assert outcome(problem="denied") == "perhaps"


def test_the_operators_of_connection_set_agree_with_those_of_python_sets():
    draw = random.Random(1)

    def drawn():
        boxes = [
            tuple(tuple(sorted(draw.choices(range(5), k=2))) for _axis in range(3)) for _ in range(draw.randrange(5))
        ]
        return ConnectionSet(tuple(boxes))

    def points(connections):
        return {p for box in connections.boxes for p in itertools.product(*(range(a, b + 1) for a, b in box))}

    for one, two in ((drawn(), drawn()) for _ in range(300)):
        assert points(one - two) == points(one) - points(two)
        assert points(one & two) == points(one) & points(two)
        assert points(one | two) == points(one) | points(two)
        assert bool(one - two) == bool(points(one) - points(two))
