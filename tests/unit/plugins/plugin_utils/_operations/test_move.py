# SPDX-License-Identifier: GPL-3.0-or-later
"""What the playbook move does, and what it refuses."""

import json

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.problems import RefusalError
from ansible_collections.cloudvip.ha.plugins.plugin_utils._operations.move import plan

from tests.unit.plugins.plugin_utils._reports.test_verdict import readiness

DEAD = {"msg": "No route to host", "unreachable": True}


def node(*holds, engine="pacemaker", obstacle="", new=True):
    status = {"engine": engine, "groups": {name: {"claimed": name in holds, "vips": []} for name in "xy"}}
    status |= {key: value for key, value in readiness(obstacle).items() if new or key != "maintenance"}
    return {"rc": 0, "stdout": json.dumps(status)}


def commands(answers, group="", target=""):
    moves = plan(answers, group, target)["moves"]
    return [(move["aside"], f"{move['holder']}: {' '.join(move['argv'][1:])}") for move in moves]


def test_without_a_target_a_vip_group_moves_to_the_first_node_that_can_take_over():
    answers = {"a": DEAD, "b": node("x"), "c": node(obstacle="in standby"), "d": node("y")}

    assert commands(answers, "x") == [([], "b: move x --to d")]


def test_a_move_with_only_a_target_node_moves_all_vip_groups_that_it_does_not_hold_yet():
    answers = {"a": node("x"), "b": node("y")}

    assert commands(answers, target="b") == [([], "a: move x --to b")]
    assert plan(answers, "", "b")["summary"] == ["x moves from a to b", "y is on b already"]


def test_with_keepalived_the_other_standbys_are_held_back_so_that_the_vips_move_to_the_target_node():
    answers = {name: node(*holds, engine="keepalived") for name, holds in (("a", "xy"), ("b", ""), ("c", ""))}

    assert commands(answers, "x", "c") == [(["b"], "a: move x")]


@pytest.mark.parametrize(
    ("other", "group", "target", "said"),
    [
        (node(), "", "", "has the groups x, y: set move_group, move_to or both"),
        (node(), "z", "", "move_group = 'z'"),
        (node(), "x", "c", "move_to = 'c': expected a node of the cluster: a, b"),
        (node(obstacle="in standby"), "x", "b", "b would not take over: .*in standby"),
        (DEAD, "x", "", "b would not take over: .*No route to host"),
        (node("x"), "x", "", "Group x is held by a and b"),
        (node(new=False), "x", "", "too old on b. Run site.yml first"),
    ],
)
def test_moving_a_vip_group_is_refused_if_it_is_unknown_held_twice_or_the_target_cannot_take_over(
    other, group, target, said
):
    with pytest.raises(RefusalError, match=said):
        plan({"a": node("x", "y"), "b": other}, group, target)
