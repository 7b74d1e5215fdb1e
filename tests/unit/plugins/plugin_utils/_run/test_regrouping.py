# SPDX-License-Identifier: GPL-3.0-or-later
"""A run refuses the changes of groups that would move a served VIP, and no others."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._network import host
from ansible_collections.cloudvip.ha.plugins.plugin_utils._engines.pacemaker.resources import running_resources
from ansible_collections.cloudvip.ha.plugins.plugin_utils._run.regrouping import forced_moves

# Each letter is a VIP's name and address.
BEFORE = {"main": "ab", "edge": "c", "near": "d", "idle": "e"}
HELD = {"n1": ["main", "near"], "n2": ["edge"]}
IDS = {"main": 1, "edge": 2, "near": 3, "idle": 4, "new": 5, "other": 6}


def model(groups: dict[str, str], engine: str = "keepalived", **ids: int) -> Any:
    return {
        "engine": engine,
        "groups": [
            {"name": name, "virtual_router_id": (IDS | ids)[name], "vips": [{"name": v, "address": v} for v in vips]}
            for name, vips in groups.items()
        ],
    }


def facts(engine: str = "keepalived", configured: dict[str, str] = BEFORE) -> dict[str, Any]:
    site = {"engine": engine, "groups": {name: list(vips) for name, vips in configured.items()}}
    claims = {name: {"group": name, "addresses": list(BEFORE[name]), "virtual_router_id": IDS[name]} for name in BEFORE}
    return {node: {"site": site, "claims": [claims[name] for name in held]} for node, held in HELD.items()}


@pytest.mark.parametrize(
    "groups",
    [
        pytest.param(BEFORE, id="no change"),
        pytest.param({"new": "ab", "other": "c"}, id="renamed on both nodes"),
        pytest.param({"main": "a", "new": "b", "edge": "c"}, id="split"),
        pytest.param({"main": "dab", "edge": "c"}, id="merged on one node"),
        pytest.param({"main": "a", "new": "bd", "edge": "c"}, id="a new group from one node"),
        pytest.param({"main": "abz", "new": "cy"}, id="new VIPs"),
        pytest.param({"main": "ab", "edge": "ce"}, id="a VIP that nobody serves"),
    ],
)
def test_changes_of_vip_groups_that_move_no_vip_to_another_node_are_accepted(groups: dict[str, str]) -> None:
    assert list(forced_moves(model(groups), facts())) == []


@pytest.mark.parametrize(
    ("groups", "variable", "move"),
    [
        ({"main": "a", "edge": "bc"}, "cloudvip_vips (b).group = 'edge'", "move_group=main -e move_to=n2"),
        ({"main": "abc"}, "cloudvip_vips (c).group = 'main'", "move_group=edge -e move_to=n1"),
        ({"new": "abc"}, "cloudvip_vips (c).group = 'new'", "move_group=edge -e move_to=n1"),
        ({"edge": "ab"}, "cloudvip_vips (a, b).group = 'edge'", "move_group=main -e move_to=n2"),
    ],
)
@pytest.mark.parametrize("engine", ["keepalived", "pacemaker"])
def test_vips_held_by_different_nodes_cannot_be_merged_into_one_vip_group_until_they_are_moved(
    groups: dict[str, str], variable: str, move: str, engine: str
) -> None:
    (refusal,) = forced_moves(model(groups, engine), facts(engine))

    assert refusal.startswith(variable)
    assert refusal.endswith(move)


def test_with_external_leader_election_a_refused_vip_group_merge_says_to_change_the_leader_first() -> None:
    (refusal,) = forced_moves(model({"main": "abc"}, "external"), facts("external"))

    assert refusal.endswith("have your elector give group 'edge' to n1")


@pytest.mark.parametrize(
    ("engine", "taken_from", "refusals"),
    [("keepalived", "edge", 1), ("keepalived", "near", 0), ("pacemaker", "edge", 0)],
)
def test_a_vip_group_cannot_take_a_vrrp_router_id_whose_master_is_on_another_node(
    engine: str, taken_from: str, refusals: int
) -> None:
    assert len(list(forced_moves(model({"new": "ab"}, engine, new=IDS[taken_from]), facts(engine)))) == refusals


def test_an_interrupted_merge_of_two_vip_groups_can_be_finished_after_one_has_failed_over() -> None:
    assert list(forced_moves(model({"main": "abc"}), facts(configured={"main": "abc", "edge": "c"}))) == []


def test_any_grouping_of_vips_is_accepted_for_a_new_cluster() -> None:
    assert list(forced_moves(model(BEFORE), {"n1": {"site": {}}, "n2": {}})) == []


def test_a_renamed_vip_groups_pacemaker_resource_is_expected_on_the_node_that_holds_its_vips() -> None:
    found = running_resources(model({"new": "zc", "main": "ab", "other": "y"}), facts())

    assert found == {"cloudvip-new": "n2", "cloudvip-main": "n1"}


def test_a_node_reports_holding_only_the_vip_groups_that_it_has_completely_taken_over(tmp_path: Path) -> None:
    (tmp_path / "config.json").write_text(json.dumps({"vrrp": IDS}))
    (tmp_path / "claimed-broken.json").write_text("{")
    for name, complete in (("main", True), ("edge", False)):
        (tmp_path / f"claimed-{name}.json").write_text(json.dumps({"complete": complete, "vips": [{"address": "a"}]}))

    found = host.claims(str(tmp_path / "config.json"), str(tmp_path / "claimed-*.json"))

    assert found == [{"group": "main", "addresses": ["a"], "virtual_router_id": 1}]


def test_a_node_that_was_absent_during_a_split_does_not_hide_that_a_merge_would_move_a_vip() -> None:
    def with_generation(fact, number):
        return {**fact, "site": {**fact["site"], "generations": [{"number": number}]}}

    known = {node: with_generation(fact, 2) for node, fact in facts().items()}
    known["n3"] = with_generation({"site": {"groups": {"main": list("abc")}}}, 1)

    assert len(list(forced_moves(model({"main": "abc"}), known))) == 1
