# SPDX-License-Identifier: GPL-3.0-or-later
"""The objections to a node taking over a group: the node's own, and those that only the controller can see."""

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._reports import takeover
from ansible_collections.cloudvip.ha.plugins.plugin_utils._reports.takeover import Occasion, objections, refusals
from ansible_collections.cloudvip.ha.plugins.plugin_utils._reports.verdict import judge

from tests.unit.plugins.plugin_utils._reports.test_verdict import HOLDER, cluster, node


def with_revision(status, revision):
    return {**status, "groups": {"a": {**status["groups"]["a"], "revision": revision}}}


def of_first_release(**values):
    return {key: value for key, value in node(**values).items() if key not in ("reasons", "would_take_over")}


@pytest.mark.parametrize(
    ("target", "kind"),
    [
        (None, takeover.NO_ANSWER),
        (node(kind="a cause of a later version"), "a cause of a later version"),
        (node(engine="", would_take_over=None), takeover.NO_ENGINE),
        (node(would_take_over=None), ""),
        (node(unheard=["n1"]), takeover.NO_HEARTBEAT),
        (with_revision(node(), "r0"), takeover.OUT_OF_DATE),
        (of_first_release(), ""),
    ],
)
def test_a_node_that_is_refused_as_the_target_of_a_vip_move_is_not_counted_as_a_failover_target(target, kind):
    pair = cluster(HOLDER, target)

    assert [objection.kind for objection in objections(pair, "n2", "a")] == [kind]
    assert "would fail over" not in judge(pair).result
    assert judge(pair).is_critical


@pytest.mark.parametrize(
    ("values", "refused"),
    [
        ({}, []),
        ({"connections": {"problem": "not yet", "catching_up": True}}, []),
        ({"connections": {"problem": "none", "catching_up": False}}, [Occasion.MOVE, Occasion.DEPARTURE]),
        ({"quorum_problem": "no spare vote"}, [Occasion.DEPARTURE]),
    ],
)
def test_unsynced_conntrack_blocks_planned_vip_moves_but_no_spare_quorum_vote_blocks_only_node_stops(values, refused):
    pair = cluster(HOLDER, node(**values))

    assert [occasion for occasion in Occasion if objections(pair, "n2", occasion=occasion)] == refused


def test_a_node_that_cannot_take_over_one_vip_group_may_still_take_the_others():
    sick = node(kind="unserved")
    sick["reasons"][0]["groups"] = ["b"]
    pair = cluster(HOLDER, sick)

    assert [bool(objections(pair, "n2", group)) for group in ("a", "b", "")] == [False, True, True]


def test_a_vip_group_may_be_moved_away_from_a_node_that_has_missed_a_config_change():
    older, newer = ({"number": number, "digest": str(number)} for number in (1, 2))
    pair = cluster(with_revision(node(holds=True, generation=older), "r0"), node(generation=newer))

    assert objections(pair, "n2", "a") == []


def test_a_refusal_has_the_node_the_cause_and_the_remedy():
    three = cluster(HOLDER, node(kind=""), node())

    assert refusals(three, ["n2", "n3"]) == ["n2 would not take over: why (how)"]
