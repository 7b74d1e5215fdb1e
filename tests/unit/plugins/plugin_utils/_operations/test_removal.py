# SPDX-License-Identifier: GPL-3.0-or-later
"""The plans and summaries of a cluster's teardown and of a node's removal."""

from __future__ import annotations

import json
from typing import Any

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._operations.removal import (
    belongings,
    removal_plan,
    removal_summary,
    teardown_plan,
    teardown_summary,
    without_vips,
)

from tests.unit.plugins.plugin_utils._model.test_model import POD1, TRANSIT, model
from tests.unit.plugins.plugin_utils._reports.test_verdict import readiness


def test_a_cluster_teardown_sets_all_vips_to_state_absent() -> None:
    left = without_vips(model({**TRANSIT, "state": "absent"}, POD1))

    assert left["groups"] == []
    assert {vip["name"]: vip["state"] for vip in left["absent"]} == {"transit": "absent", "pod1": "absent"}


def test_the_teardown_confirmation_lists_each_cluster_once_with_the_objects_to_delete() -> None:
    web: dict[str, Any] = {"cloudvip_cluster": "web", "cloudvip_nodes": ["a", "b"], "cloudvip_vips": [TRANSIT, POD1]}
    shop: dict[str, Any] = {"cloudvip_cluster": "shop", "cloudvip_nodes": ["c"], "cloudvip_cloud": "none"}

    told = belongings(["a", "b", "c"], {"a": web, "b": web, "c": shop})

    assert told.count("Cluster web:") == 1
    assert "VIPs: transit 172.20.136.140, pod1 10.0.0.4" in told
    assert "'cloudvip-web'" in told
    assert told.endswith("on c: the cluster, its configuration and firewall rules, cloudvip and its history")


def says(claimed: bool = False, obstacle: str = "", engine: str = "pacemaker") -> dict[str, Any]:
    """Return the result of the status command on a cluster member."""
    said = {"engine": engine, "groups": {"main": {"claimed": claimed}}, **readiness(obstacle)}
    return {"rc": 0, "stdout": json.dumps(said)}


DEAD: dict[str, Any] = {"unreachable": True}
BLANK: dict[str, Any] = {"rc": 2, "stdout": ""}


@pytest.mark.parametrize(
    ("answers", "plan"),
    [
        pytest.param({"a": says(True), "b": says(), "c": says()}, (True, True, ["b", "c"]), id="it serves"),
        pytest.param({"a": DEAD, "b": says(True), "c": says()}, (False, False, ["b", "c"]), id="it is dead"),
        pytest.param({"a": BLANK, "b": says(True), "c": says()}, (True, False, ["b", "c"]), id="it is empty"),
        pytest.param({"a": says(True), "b": says(), "c": BLANK}, (True, True, ["b"]), id="the next one is yet to come"),
    ],
)
def test_a_node_may_leave_a_cluster_that_can_do_without_it(
    answers: dict[str, dict[str, Any]], plan: tuple[bool, bool, list[str]]
) -> None:
    found = removal_plan(list(answers), "a", list(answers), {n: {"said": answers[n]} for n in answers}, "said")

    assert found["problems"] == []
    assert (found["answers"], found["serves"], found["others"]) == plan


@pytest.mark.parametrize(
    ("answers", "problem"),
    [
        ({"a": says(), "b": says()}, "expected a node of a cluster that has 2 without it"),
        ({"a": says(), "b": DEAD, "c": says()}, "b: expected all other nodes of the cluster to answer. Bring it back"),
        ({"a": DEAD, "b": DEAD, "c": says()}, "If they are dead as a is, delete them all from hosts.yml"),
        ({"a": says(), "b": says(), "away": says()}, "away: expected all other nodes"),
        ({"a": says(), "b": says(obstacle="no quorum"), "c": says()}, "b would not take over: no quorum"),
        ({"a": says(), "b": BLANK, "c": BLANK}, "expected another node that serves"),
        ({"a": says(True, engine="external"), "b": says(), "c": says()}, "have whoever elects the leader choose"),
    ],
)
def test_removing_a_node_is_refused_if_the_others_are_too_few_unreachable_or_cannot_take_over(
    answers: dict[str, dict[str, Any]], problem: str
) -> None:
    present = [node for node in answers if node != "away"]

    (found,) = removal_plan(list(answers), "a", present, {n: {"said": answers[n]} for n in answers}, "said")["problems"]

    assert problem in found


@pytest.mark.parametrize(("gone", "problems"), [("a", 0), ("c", 1)])
def test_a_node_may_leave_although_its_instance_is_gone_and_cannot_be_fenced(gone: str, problems: int) -> None:
    reason = {"kind": "", "text": f"GetInstance: fencing of {gone}: 404", "remedy": "", "temporary": False}
    status = json.loads(says(True)["stdout"]) | {"would_take_over": False, "reasons": [reason]}
    answers = {"a": DEAD, "b": {"rc": 0, "stdout": json.dumps(status)}, "c": says()}

    found = removal_plan(list(answers), "a", list(answers), {n: {"said": answers[n]} for n in answers}, "said")

    assert len(found["problems"]) == problems


def test_the_teardown_summary_lists_the_leftovers_of_each_node_including_absent_ones() -> None:
    left = {"a": ["a setting"], "b": ["/etc/x", "a setting"], "c": None, "d": []}

    lines = teardown_summary("web", {"quorum_device": "q"}, left, check_mode=False)

    assert [line.partition(", which")[0].partition(", because")[0] for line in lines] == [
        "Cluster 'web' is removed. These stay:",
        "- the packages",
        "- the quorum device on q",
        "- a, b: a setting",
        "- b: /etc/x",
        "- c: everything",
    ]


def test_the_removal_summary_names_the_remaining_manual_steps() -> None:
    said = removal_summary("web", "a", ["b", "c"], answers=False, check_mode=False)

    assert "keep it switched off. Delete a from hosts.yml now" in said
    assert removal_summary("web", "a", ["b", "c"], answers=True, check_mode=True).endswith("goes on with b, c.")


def test_the_question_of_a_teardown_names_what_the_inventory_lacks() -> None:
    empty = without_vips(model(TRANSIT))
    fact = {"vips": [empty["absent"][0]["address"], "192.0.2.99"], "site": {"units": ["nginx"]}}

    text = teardown_plan(empty, [fact, fact, {}], ["remove the public IP 203.0.113.7"])

    assert f"  VIPs: transit {fact['vips'][0]}, 192.0.2.99 (not in the inventory)\n" in text
    assert text.endswith("services that stop: nginx\n  in the cloud:\n  - remove the public IP 203.0.113.7")
