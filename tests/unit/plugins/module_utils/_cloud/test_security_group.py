# SPDX-License-Identifier: GPL-3.0-or-later
"""The plan for security groups, and the rules that a cluster gets."""

from __future__ import annotations

from dataclasses import replace
from typing import Any
from unittest.mock import call

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._cloud.ownership import Mark
from ansible_collections.cloudvip.ha.plugins.module_utils._cloud.security_group import (
    SecurityGroupRequest,
    SecurityGroupState,
    choose,
    plan_group,
)
from ansible_collections.cloudvip.ha.plugins.module_utils._cloud_errors import PlanError
from ansible_collections.cloudvip.ha.plugins.module_utils._peers import peer_rules
from ansible_collections.cloudvip.ha.plugins.module_utils._security_rules import SecurityRule
from ansible_collections.cloudvip.ha.plugins.module_utils._security_rules import parse as read_rules
from ansible_collections.cloudvip.ha.plugins.plugin_utils._engines import ENGINES

from tests.unit.plugins.planning import planned

SSH = SecurityRule("ingress", "6", "0.0.0.0/0", (22, 22))
VRRP = SecurityRule("ingress", "112", "self", None, "VRRP")
WANTED = SecurityGroupRequest("web", "web", True, [VRRP], ["a", "b"])
UNWANTED = replace(WANTED, is_wanted=False)


def mark(*members: str, is_made: bool = True) -> Mark:
    return Mark("web", is_made, ("members", *members))


THERE = SecurityGroupState("group-1", "web", {"1": SSH, "2": VRRP}, ["b", "a"], mark("a", "b"))


def calls(request: SecurityGroupRequest, *found: SecurityGroupState, obstacle: str = "") -> list[Any]:
    """Return the planned API calls, without the group among their arguments."""
    made = planned(plan_group, request, found, obstacle=obstacle).calls
    return [each and getattr(call, each[0])(*(a for a in each.args if a not in found)) for each in made]


def parse(params: list[dict[str, Any]]) -> tuple[SecurityRule, ...]:
    return read_rules(params, 120)


def option(**changes: Any) -> dict[str, Any]:
    """An entry of the option `rules`."""
    return {"direction": "ingress", "protocol": "tcp", "peer": "self", "ports": None, "description": None, **changes}


# ---- the plan ----


@pytest.mark.parametrize(
    ("request_", "found", "expected"),
    [
        pytest.param(WANTED, [], [call.create("web", mark("a", "b")), None, None, None], id="the rest needs the group"),
        pytest.param(WANTED, [THERE], [], id="a colleague's rule stays"),
        pytest.param(replace(WANTED, is_unwanted=bool), [THERE], [call.remove_rules(["1"])], id="unless it is purged"),
        pytest.param(
            replace(WANTED, rules=[SSH]),
            [replace(THERE, rules={"2": VRRP})],
            [call.add_rules([SSH]), call.remove_rules(["2"])],
            id="the rules of another engine go last",
        ),
        pytest.param(WANTED, [replace(THERE, rules={"1": VRRP, "2": VRRP})], [call.remove_rules(["1"])], id="twice"),
        pytest.param(
            replace(WANTED, members=["b", "c", "c"]),
            [THERE],
            [call.set_mark(mark("a", "b", "c")), call.join("c"), call.leave("a"), call.set_mark(mark("b", "c"))],
            id="the mark names a member for as long as it may be one",
        ),
        pytest.param(WANTED, [replace(THERE, members=["a", "b", "z"])], [], id="a stranger stays"),
        pytest.param(
            WANTED,
            [replace(THERE, members=["a", "b", "z"], mark=Mark("web", True))],
            [call.set_mark(mark("a", "b", "z")), call.leave("z"), call.set_mark(mark("a", "b"))],
            id="an older version had no strangers in it",
        ),
        pytest.param(replace(WANTED, members=None), [THERE], [], id="members that are not given stay"),
        pytest.param(UNWANTED, [], [], id="gone already"),
        pytest.param(UNWANTED, [THERE], [call.leave("b"), call.leave("a"), call.delete()], id="delete"),
        pytest.param(
            UNWANTED,
            [replace(THERE, mark=mark("b", is_made=False))],
            [call.leave("b"), call.remove_rules(["2"]), call.set_mark(None)],
            id="give back",
        ),
        pytest.param(UNWANTED, [replace(THERE, mark=Mark("db", True))], [], id="another cluster's"),
    ],
)
def test_the_right_api_calls_are_planned_for_each_existing_state_of_a_security_group(
    request_: SecurityGroupRequest, found: list[SecurityGroupState], expected: list[Any]
) -> None:
    assert calls(request_, *found) == expected


def test_a_security_group_that_belongs_to_another_cluster_is_refused() -> None:
    with pytest.raises(PlanError, match="group-1 belongs to the cluster 'db'"):
        calls(WANTED, replace(THERE, mark=Mark("db", True)))


def test_a_clusters_security_group_is_found_by_its_owner_tag_in_preference_to_its_name() -> None:
    renamed, theirs = replace(THERE, name="other"), SecurityGroupState("group-2", "web", {}, ["z"])

    assert choose(WANTED, [theirs, renamed]) == [renamed]
    # A marked group with no members has lost its nodes. One with only other members belongs to a second cluster of the
    # same name.
    assert choose(WANTED, [theirs, replace(renamed, members=[])]) == [replace(renamed, members=[])]
    assert choose(replace(WANTED, members=["c"]), [renamed]) == []


# ---- the option ----


@pytest.mark.parametrize(
    ("given", "rule"),
    [
        (option(ports="2224"), SecurityRule("ingress", "6", "self", (2224, 2224))),
        (option(protocol="UDP", ports="5405-5412"), SecurityRule("ingress", "17", "self", (5405, 5412))),
        (option(protocol="vrrp", direction="egress"), SecurityRule("egress", "112", "self")),
        (option(protocol="112", peer="10.0.0.0/8"), SecurityRule("ingress", "112", "10.0.0.0/8")),
        (option(protocol="all", peer="2001:db8::/32"), SecurityRule("ingress", "all", "2001:db8::/32")),
        (option(description="web"), SecurityRule("ingress", "6", "self", None, "web")),
    ],
)
def test_a_security_rule_is_parsed_into_the_api_form_and_its_output_parses_to_the_same_rule(
    given: dict[str, Any], rule: SecurityRule
) -> None:
    assert parse([given]) == (rule,)
    assert parse([{key: rule.shown()[key] for key in given}]) == (rule,)


def test_every_problem_of_every_rule_is_reported_at_once() -> None:
    with pytest.raises(PlanError) as caught:
        parse(
            [
                option(),
                option(protocol="carp", peer="everyone", ports="22-21"),
                option(protocol="icmp", ports="8"),
                option(peer="10.0.0.1/8"),
                option(ports="65536"),
                option(protocol="256"),
                option(),
            ]
        )

    assert caught.value.problems == [
        "rules[1].protocol = 'carp': expected all, icmp, tcp, udp, vrrp or a protocol's number",
        "rules[1].peer = 'everyone': expected 'self' or a network such as 192.0.2.0/24",
        "rules[1].ports = '22-21': expected a port or a range such as 5405-5412",
        "rules[1].ports = '22-21': expected none with the protocol 'carp'",
        "rules[2].ports = '8': expected none with the protocol 'icmp'",
        "rules[3].peer = '10.0.0.1/8': expected 'self' or a network such as 192.0.2.0/24",
        "rules[4].ports = '65536': expected a port or a range such as 5405-5412",
        "rules[5].protocol = '256': expected all, icmp, tcp, udp, vrrp or a protocol's number",
        "rules[6]: expected once, rules[0] is the same",
    ]


def test_more_than_120_rules_are_refused() -> None:
    assert len(parse([option(ports=str(n)) for n in range(1, 121)])) == 120
    with pytest.raises(PlanError, match="expected at most 120, there are 121"):
        parse([option(ports=str(n)) for n in range(1, 122)])


# ---- the rules for a cluster's own traffic ----


@pytest.mark.parametrize(
    ("engine", "needed"),
    [
        ("pacemaker", {("17", (5405, 5412))}),
        ("keepalived", {("112", None)}),
    ],
)
def test_security_rules_for_corosync_or_vrrp_admit_only_members_of_the_same_security_group(
    engine: str, needed: set[tuple[str, tuple[int, int] | None]]
) -> None:
    rules = parse(peer_rules(ENGINES[engine].traffic))

    assert {rule.peer for rule in rules} == {"self"}
    for direction in ("ingress", "egress"):
        assert {(r.protocol, r.ports) for r in rules if r.direction == direction} == needed
