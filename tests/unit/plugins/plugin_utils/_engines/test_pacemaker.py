# SPDX-License-Identifier: GPL-3.0-or-later
"""The Pacemaker resources planned for the VIP groups, and the assignment of Corosync node IDs."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.problems import RefusalError
from ansible_collections.cloudvip.ha.plugins.plugin_utils._engines.pacemaker.node_ids import corosync_ids
from ansible_collections.cloudvip.ha.plugins.plugin_utils._engines.pacemaker.resources import (
    no_quorum_policy,
    pacemaker_resources,
)


def model(*groups: str, absent: tuple[str, ...] = (), preferred: str | None = None) -> dict[str, Any]:
    return {
        "groups": [{"name": name, "preferred_node": preferred, "vips": []} for name in groups],
        "absent": [{"name": f"vip-of-{group}", "group": group} for group in absent],
    }


def test_each_vip_group_becomes_one_pacemaker_resource_with_a_hash_of_its_vips_as_a_parameter() -> None:
    (resource,) = pacemaker_resources(model("main"), {"main": "0f3c2a9b71de"})["resources"]

    assert (resource["id"], resource["state"], resource["agent"]) == ("cloudvip-main", "present", "ocf:cloudvip:vips")
    assert resource["params"] == {"group": "main", "revision": "0f3c2a9b71de"}


def test_the_operation_timeouts_allow_for_slow_cloud_api_calls() -> None:
    (resource,) = pacemaker_resources(model("main"), {"main": "r"})["resources"]

    timers = {
        (op["name"], op["interval"]): (op["attributes"]["timeout"], op["params"]) for op in resource["operations"]
    }
    assert timers == {
        ("start", "0s"): ("60s", {}),
        ("stop", "0s"): ("20s", {}),
        ("reload-agent", "0s"): ("60s", {}),
        ("monitor", "5s"): ("20s", {}),
        ("monitor", "60s"): ("30s", {"OCF_CHECK_LEVEL": "10"}),
    }


def test_every_operation_timeout_is_longer_than_the_corosync_token_timeout() -> None:
    (resource,) = pacemaker_resources(model("main"), {"main": "r"}, token=90_000)["resources"]

    assert min(int(op["attributes"]["timeout"][:-1]) for op in resource["operations"]) > 90


def test_a_vip_resource_moves_after_one_failure_and_the_failure_expires_after_five_seconds() -> None:
    (resource,) = pacemaker_resources(model("main"), {"main": "r"})["resources"]

    assert resource["meta"]["migration-threshold"] == "1"
    assert resource["meta"]["failure-timeout"] == "5s"


def test_a_vip_resource_that_is_active_on_several_nodes_is_stopped_and_started_again() -> None:
    (resource,) = pacemaker_resources(model("main"), {"main": "r"})["resources"]

    assert resource["meta"]["multiple-active"] == "stop_start"


def test_the_score_of_the_preferred_node_is_lower_than_the_stickiness() -> None:
    plan = pacemaker_resources(model("main", preferred="vr2"), {"main": "r"})

    (location,) = plan["locations"]
    assert (location["id"], location["state"], location["resource"], location["node"]) == (
        "cloudvip-main-prefers",
        "present",
        "cloudvip-main",
        "vr2",
    )
    assert 0 < int(location["score"]) < int(plan["resources"][0]["meta"]["resource-stickiness"])


def test_the_location_score_for_node_health_outweighs_the_preferred_node_but_not_the_stickiness() -> None:
    plan = pacemaker_resources(model("main", preferred="vr2"), {"main": "r"})

    (preference,), (health,), (resource,) = plan["locations"], plan["last_choices"], plan["resources"]
    stickiness = int(resource["meta"]["resource-stickiness"])
    assert int(preference["score"]) < int(health["score"]) < stickiness - int(preference["score"])


@pytest.mark.parametrize(
    ("change", "has_other_resources", "policy"),
    [
        ({}, False, "freeze"),
        ({"nodes": ["n1", "n2"], "quorum_device": "witness"}, False, "freeze"),
        ({"nodes": ["n1", "n2"]}, False, "stop"),
        ({"exclusive": False}, False, "stop"),
        ({"services": [{"name": "web"}]}, False, "stop"),
        ({}, True, "stop"),
    ],
)
def test_a_holder_without_quorum_stays_only_if_nothing_could_be_served_twice(
    change: dict[str, Any], has_other_resources: bool, policy: str
) -> None:
    assert no_quorum_policy({"nodes": ["n1", "n2", "n3"], "exclusive": True, **change}, has_other_resources) == policy


def test_vip_resources_whose_vip_group_is_no_longer_in_the_inventory_are_purged() -> None:
    plan = pacemaker_resources(model("main", absent=("main", "old")), {"main": "r"})

    assert [resource["id"] for resource in plan["resources"]] == ["cloudvip-main"]
    assert plan["purge_agent"] == "ocf:cloudvip:vips"


def test_without_services_or_notifications_no_resource_groups_colocations_orders_or_alerts_are_planned() -> None:
    plan = pacemaker_resources(model("main"), {"main": "r"})
    told = pacemaker_resources({**model("main"), "notify": ["url"]}, {"main": "r"})

    assert [plan[kind] for kind in ("groups", "colocations", "orders", "alerts")] == [[]] * 4
    assert [alert["events"] for alert in told["alerts"]] == [["nodes", "fencing"]]


def test_planning_a_vip_resource_fails_if_the_hash_of_its_vips_is_not_given() -> None:
    with pytest.raises(RefusalError, match=r"expected one for each group, \['other'\] have none"):
        pacemaker_resources(model("main", "other"), {"main": "r"})


def corosync_conf(**ids: int) -> str:
    node = "    node {{\n        name: {}\n        nodeid: {}\n        ring0_addr: 192.0.2.1{}\n    }}\n"
    return "nodelist {\n" + "".join(node.format(name, number, number) for name, number in ids.items()) + "}\n"


# The default corosync.conf of Debian's package.
DEFAULT = (
    "totem {\n\tversion: 2\n}\nnodelist {\n\t# Change/uncomment/add node sections\n\n\tnode {\n"
    "\t\t# Hostname of the node\n\t\tname: node1\n\t\t# Cluster membership node identifier\n\t\tnodeid: 1\n"
    "\t\t# Address of first link\n\t\tring0_addr: 127.0.0.1\n\t}\n}\n"
)


@pytest.mark.parametrize("files", [{}, {"vr1": DEFAULT, "vr2": DEFAULT}])
def test_the_nodes_of_a_new_cluster_are_numbered_in_their_order(files: dict[str, str]) -> None:
    assert corosync_ids(["vr3", "vr1", "vr2"], files, {}) == {"vr3": 1, "vr1": 2, "vr2": 3}


@pytest.mark.parametrize(
    ("nodes", "ids"),
    [
        (["vr2", "vr1", "vr3"], {"vr2": 2, "vr1": 1, "vr3": 3}),
        (["vr2", "vr3"], {"vr2": 2, "vr3": 3}),
        (["vr0", "vr1", "vr2", "vr3", "vr9"], {"vr0": 4, "vr1": 1, "vr2": 2, "vr3": 3, "vr9": 5}),
        (["vr1", "vr4"], {"vr1": 1, "vr4": 4}),
    ],
)
def test_a_node_keeps_its_id_when_other_nodes_are_added_or_removed(nodes: list[str], ids: dict[str, int]) -> None:
    files = {name: corosync_conf(vr1=1, vr2=2, vr3=3) for name in nodes if name in ("vr1", "vr2", "vr3")}

    assert corosync_ids(nodes, files, {}) == ids


@pytest.mark.parametrize("told", [["vr1"], ["vr1", "vr2"]])
def test_a_machine_that_replaces_another_gets_an_id_of_its_own(told: list[str]) -> None:
    """The ID stays the same if the last run ended before all members had the new corosync.conf."""
    old = corosync_conf(vr1=1, vr2=2, vr3=3)
    files = {"vr1": old, "vr2": old}
    addresses = {"vr1": "192.0.2.11", "vr2": "192.0.2.12", "vr3": "192.0.2.30"}
    ids = {"vr1": 1, "vr2": 2, "vr3": 4}

    assert corosync_ids(list(ids), files, {}, addresses=addresses) == ids
    files.update(dict.fromkeys(told, old.replace("nodeid: 3", "nodeid: 4").replace("192.0.2.13", "192.0.2.30")))
    assert corosync_ids(list(ids), files, {}, addresses=addresses) == ids


@pytest.mark.parametrize(
    ("counted", "up", "nodes", "good"),
    [
        ("12", "12", "123", True),
        ("12", "12", "1234", False),
        ("12", "1", "12", True),
        ("12", "1", "123", False),
        ("123", "123", "12345", True),
        ("123", "123", "123456", False),
        ("123", "12", "1234", False),
        ("123", "12", "124", True),
        ("12", "1", "13", True),
        pytest.param("1234", "12", "1256", False, id="those that leave may run"),
        pytest.param("123", "1", "1234", True, id="there is none to lose"),
        pytest.param("12", "", "1234", True, id="it is not the engine, or not yet"),
    ],
)
def test_adding_nodes_is_refused_if_the_running_members_would_lose_quorum(
    counted: str, up: str, nodes: str, good: bool
) -> None:
    # An earlier run may have ended after it wrote the files, but before corosync reloaded them.
    files = dict.fromkeys(up, corosync_conf(**{name: int(name) for name in sorted({*counted, *nodes})}))
    nodelist = "".join(
        f"nodelist.node.{n}.name (str) = {name}\nnodelist.node.{n}.nodeid (u32) = {name}\n"
        for n, name in enumerate(counted)
    )
    running = {name: nodelist if name in up else "" for name in counted if name in nodes}

    if good:
        assert list(corosync_ids(nodes, files, running)) == list(nodes)
    else:
        with pytest.raises(RefusalError, match=r"corosync runs on .*: expected that to be more than half of"):
            corosync_ids(nodes, files, running)


@pytest.mark.parametrize(("up", "voting", "good"), [("12", False, True), ("1", False, False), ("1", True, True)])
def test_a_pair_needs_both_nodes_until_its_new_quorum_device_votes(up: str, voting: bool, good: bool) -> None:
    shown = (
        "nodelist.node.0.name (str) = 1\nnodelist.node.1.name (str) = 2\n" + voting * "quorum.device.model (str) = net"
    )
    files = dict.fromkeys("12", corosync_conf(**{"1": 1, "2": 2}))
    running = {name: shown if name in up else "" for name in "12"}

    if good:
        assert corosync_ids("12", files, running, device=True) == {"1": 1, "2": 2}
    else:
        with pytest.raises(RefusalError, match=r"corosync runs on \['1'\]: expected that to be more than half of"):
            corosync_ids("12", files, running, device=True)


def test_node_ids_are_merged_from_members_whose_node_lists_are_incomplete() -> None:
    files = {"vr1": corosync_conf(vr1=1, vr2=2), "vr3": corosync_conf(vr1=1, vr2=2, vr3=7), "vr2": DEFAULT}

    assert corosync_ids(["vr1", "vr2", "vr3", "vr4"], files, {}) == {"vr1": 1, "vr2": 2, "vr3": 7, "vr4": 8}


@pytest.mark.parametrize(
    ("files", "problem"),
    [
        (
            {"vr1": corosync_conf(vr1=1, vr2=2), "vr2": corosync_conf(vr1=2, vr2=3)},
            "corosync.conf of vr2 has nodeid 2 for vr1, that of another member 1 for vr1: expected the same",
        ),
        (
            {"vr1": corosync_conf(vr1=1, vr4=3), "vr3": corosync_conf(vr1=1, vr3=3)},
            "corosync.conf of vr3 has nodeid 3 for vr3, that of another member 3 for vr4: expected the same",
        ),
        ({"web": corosync_conf(vr1=1, vr2=2)}, r"corosync.conf of web has the nodes \['vr1', 'vr2'\]: expected web"),
    ],
)
def test_members_whose_node_ids_conflict_are_refused(files: dict[str, str], problem: str) -> None:
    with pytest.raises(RefusalError, match=problem):
        corosync_ids(["vr1", "vr2"], files, {})


REVISIONS = dict.fromkeys(["main", "web", "mail"], "r")


def fenced(*nodes: str) -> dict[str, Any]:
    instances = {node: f"ocid1.instance.{node}" for node in nodes}
    return {**model("main", "web", "mail"), "nodes": [*nodes], "fencing": "oci", "instances": instances}


def test_a_single_fence_device_covers_all_nodes() -> None:
    device = pacemaker_resources(fenced("vr1", "vr2"), REVISIONS)["resources"][0]

    assert (device["id"], device["agent"]) == ("cloudvip-fence", "stonith:fence_cloudvip")
    assert device["params"]["pcmk_host_map"] == "vr1:ocid1.instance.vr1;vr2:ocid1.instance.vr2"


def test_switching_fencing_off_removes_the_fence_device_and_changes_nothing_else() -> None:
    plan = pacemaker_resources({**model("main"), "fencing": "none"}, {"main": "r"})

    assert plan["resources"][0] == {"id": "cloudvip-fence", "state": "absent"}
    assert plan["resources"][1:] == pacemaker_resources(model("main"), {"main": "r"})["resources"]
    assert plan["properties"] == {}


def test_a_takeover_waits_neither_for_fencing_nor_for_the_load_on_a_node_to_drop() -> None:
    plan = pacemaker_resources(fenced("vr1", "vr2"), REVISIONS)

    assert {group["meta"]["requires"] for group in plan["resources"][1:]} == {"quorum"}
    assert plan["properties"]["load-threshold"] == "10000%"


def test_pacemakers_load_throttling_is_disabled_for_a_cluster_with_services() -> None:
    web = {"name": "web", "unit": "web", "agent": None, "group": "main", "essential": True}

    plan = pacemaker_resources({**model("main"), "services": [web]}, {"main": "r"})

    assert plan["properties"] == {"load-threshold": "10000%"}


def test_the_cluster_tries_to_fence_through_an_outage_of_the_api_of_four_hours() -> None:
    attempts = int(pacemaker_resources(fenced("vr1", "vr2"), REVISIONS)["properties"]["stonith-max-attempts"])

    assert attempts * 150 >= 4 * 3600


def test_in_a_two_node_cluster_the_holder_of_the_first_vip_group_always_wins_the_fence_race() -> None:
    plan = pacemaker_resources(fenced("vr1", "vr2"), REVISIONS)

    first, *others = (int(group["meta"]["priority"]) for group in plan["resources"][1:])
    assert first > sum(others)
    assert others[0] > others[1] > 0
    assert plan["properties"]["priority-fencing-delay"] == "10s"


def test_with_a_hundred_vip_groups_the_first_has_a_higher_resource_priority_than_all_others_together() -> None:
    names = [f"g{number}" for number in range(100)]
    plan = pacemaker_resources({**fenced("vr1", "vr2"), **model(*names)}, dict.fromkeys(names, "r"))

    first, *others = (int(group["meta"]["priority"]) for group in plan["resources"][1:])
    assert first > sum(others)
    assert min(others) > 0
    assert first + sum(others) < 1_000_000


def test_with_a_quorum_device_there_is_no_fencing_delay() -> None:
    plan = pacemaker_resources({**fenced("vr1", "vr2"), "quorum_device": "qd1"}, REVISIONS)

    assert plan["properties"]["priority-fencing-delay"] == "0s"
