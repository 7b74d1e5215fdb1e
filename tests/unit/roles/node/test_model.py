# SPDX-License-Identifier: GPL-3.0-or-later
"""The role `node`, entry points `fit` and `model`, played for two clusters: no node is connected to."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._agent.site import program

from tests.unit.playing import Played, play

SUBNETS = {"a": "192.0.2.0/28", "A": "192.0.2.0/28", "b": "192.0.2.0/28", "c": "192.0.2.16/28"}
POD = {"name": "pod", "address": "10.0.0.4", "prefix": 28, "subnet_id": "ocid1.subnet.x", "group": "pod"}


def cluster(
    name: str, engine: str, first: int, ids: dict[str, int], pods: list[dict[str, Any]] | None = None
) -> dict[str, Any]:
    """Two nodes that know their VNICs already, and a VIP."""
    vnics = {
        f"{name}{i}": {
            "instance_id": f"ocid1.instance.{name}{i}",
            "tenancy_id": "ocid1.tenancy.x",
            "region": "eu-frankfurt-1",
            "vnics": [
                {
                    "vnic_id": f"ocid1.vnic.{name}{i}",
                    "mac": f"02:00:17:00:00:{first + i:02}",
                    "private_ip": f"192.0.2.{first + i}",
                    "subnet_cidr": SUBNETS[name],
                    "virtual_router_ip": f"192.0.2.{first}",
                    "interface": "ens3",
                }
            ],
        }
        for i in (1, 2)
    }
    return {
        "hosts": {node: {"test_vnic": fact} for node, fact in vnics.items()},
        "vars": {
            "cloudvip_cluster": name,
            "cloudvip_nodes": list(vnics),
            "cloudvip_engine": engine,
            "cloudvip_vips": [{"name": "x", "address": f"192.0.2.{first + 5}", "prefix": 28}],
            "cloudvip_pods": pods or [],
            "cloudvip_virtual_router_ids": ids,
        },
    }


def play_role(
    folder: Path,
    *clusters: dict[str, Any],
    any_errors_fatal: bool = True,
    entries: tuple[str, ...] = ("fit", "model"),
) -> Played:
    children = {c["vars"]["cloudvip_cluster"]: c for c in clusters}
    fact = {"ansible.builtin.set_fact": {"cloudvip_vnic": "{{ test_vnic }}", "cacheable": True}}
    roles = [{"ansible.builtin.include_role": {"name": "cloudvip.ha.node", "tasks_from": entry}} for entry in entries]
    options = {"hosts": "cloudvip", "gather_facts": False, "any_errors_fatal": any_errors_fatal}
    playbook = [{**options, "tasks": [fact, *roles]}]
    return play(folder, playbook, {"cloudvip": {"children": children}})


@pytest.mark.parametrize(
    ("group", "pods"), [("main", []), ("pod", [POD])], ids=["of a VIP", "of a POD whose VNICs are to come"]
)
def test_clusters_of_a_subnet_do_not_share_a_virtual_router_id(
    tmp_path: Path, group: str, pods: list[dict[str, Any]]
) -> None:
    played = play_role(
        tmp_path, cluster("a", "keepalived", 1, {group: 51}, pods), cluster("b", "Keepalived", 8, {"main": 51})
    )

    assert not played.good
    assert "Model |" not in played.output
    assert "The inventory cannot be used; nothing was touched." in played.output
    expected = f"cloudvip_virtual_router_ids.{group} of cluster 'a' = 51: expected an id of its own in the subnet"
    assert f"{expected} 192.0.2.0/28: group 'main' of cluster 'b' has this one" in played.output


@pytest.mark.parametrize(
    "other",
    [
        cluster("b", "keepalived", 8, {"main": 52}),
        # Its group would have the same id.
        cluster("b", "pacemaker", 8, {}),
        cluster("c", "keepalived", 17, {"main": 110}),
    ],
)
def test_clusters_that_do_not_meet_are_built(tmp_path: Path, other: dict[str, Any]) -> None:
    played = play_role(tmp_path, cluster("a", "keepalived", 1, {"main": 110}), other)

    assert played.good, played.output
    assert "Model |" in played.output


def test_clusters_that_would_take_something_from_each_other_are_refused(tmp_path: Path) -> None:
    web, other = cluster("a", "pacemaker", 1, {}), cluster("b", "pacemaker", 8, {})
    route = {"route_table_id": "ocid1.routetable.x", "destination": "198.51.100.0/24"}
    for one in (web, other):
        one["vars"]["cloudvip_vips"] = [
            {
                "name": "x",
                "address": "192.0.2.6",
                "prefix": 28,
                "public_ip": True,
                "display_name": "x",
                "routes": [route],
            }
        ]

    output = play_role(tmp_path, web, other).output

    assert "display_name of VIP 'x' of cluster 'b' = 'x'" in output
    assert "routes of VIP 'x' of cluster 'b' = '198.51.100.0/24 in ocid1.routetable.x'" in output
    assert "Model |" not in output


def test_clusters_of_different_networks_may_have_the_same_address(tmp_path: Path) -> None:
    blue, green = cluster("a", "pacemaker", 1, {}), cluster("b", "pacemaker", 8, {})
    green["vars"]["cloudvip_vips"] = blue["vars"]["cloudvip_vips"]

    played = play_role(tmp_path, blue, green)

    assert played.good, played.output


@pytest.mark.parametrize("second", ["a2", "b1"], ids=["in one cluster", "in two"])
def test_one_machine_under_two_names_is_refused(tmp_path: Path, second: str) -> None:
    clusters = [cluster("a", "pacemaker", 1, {}), cluster("b", "pacemaker", 8, {})]
    hosts = {name: host for one in clusters for name, host in one["hosts"].items()}
    hosts[second]["test_vnic"]["instance_id"] = "ocid1.instance.a1"

    output = play_role(tmp_path, *clusters).output

    assert (
        f"instance of {second} = 'ocid1.instance.a1': expected a machine of its own; it is the same instance as a1"
        in output
    )
    assert "Model |" not in output


def test_machines_that_do_not_know_their_id_are_told_apart(tmp_path: Path) -> None:
    """Such as OpenStack servers without a metadata service."""
    clusters = [cluster("a", "pacemaker", 1, {}), cluster("b", "pacemaker", 8, {})]
    for one in clusters:
        for host in one["hosts"].values():
            host["test_vnic"]["instance_id"] = ""

    played = play_role(tmp_path, *clusters)

    assert played.good, played.output


def test_names_of_clusters_differ_in_more_than_their_case(tmp_path: Path) -> None:
    output = play_role(tmp_path, cluster("a", "pacemaker", 1, {}), cluster("A", "pacemaker", 8, {})).output

    assert "name of a cluster = 'A': expected a name that differs from 'a' in more than its case" in output


def test_a_node_that_does_not_answer_stops_its_own_cluster_only(tmp_path: Path) -> None:
    web, other = cluster("a", "pacemaker", 1, {}), cluster("b", "pacemaker", 8, {})
    web["hosts"]["a2"]["__node_asked"] = {"unreachable": True, "msg": "timed out"}

    played = play_role(tmp_path, web, other, any_errors_fatal=False)

    assert not played.good
    assert "a2 does not answer: timed out" in played.output
    assert (played.ok["a1"], played.ok["a2"]) < (played.ok["b1"], played.ok["b2"])
    assert "TASK [cloudvip.ha.node : Model | Store the model]" in played.output


def test_more_than_vips_is_refused_before_pods_get_interfaces(tmp_path: Path) -> None:
    web = cluster("a", "pacemaker", 1, {})
    site = {"cluster": "a", "cloud": "oci", "engine": "pacemaker", "profile": "fast", "fencing": "none"}
    site |= {"router": False, "linger": True, "give_way": True, "sync_connections": False, "forwarding": "routed"}
    addresses = {name: node["test_vnic"]["vnics"][0]["private_ip"] for name, node in web["hosts"].items()}
    for node in web["hosts"].values():
        node["test_vnic"] |= {"site": {**site, "program": program(), "addresses": addresses, "interfaces": ["ens3"]}}

    refused = play_role(tmp_path, web, entries=("fit", "only_vips"))
    web["vars"]["cloudvip_profile"] = "fast"
    allowed = play_role(tmp_path, web, entries=("fit", "only_vips"))

    assert not refused.good
    for node in ("a1", "a2"):
        assert f"\n- cloudvip_profile = 'balanced': on {node}, the cluster runs with 'fast'\n" in refused.output
    assert allowed.good, allowed.output


def test_a_conflict_between_later_clusters_stops_all_of_them(tmp_path: Path) -> None:
    clusters = [cluster(name, "pacemaker", first, {}) for name, first in (("a", 1), ("b", 8), ("c", 17))]
    clusters[2]["hosts"]["c2"]["test_vnic"]["instance_id"] = "ocid1.instance.b1"

    played = play_role(tmp_path, *clusters, any_errors_fatal=False)

    assert not played.good
    assert played.output.count("it is the same instance as b1") == 1
    assert "Model |" not in played.output


@pytest.mark.parametrize("engine", ["pacemaker", "keepalived"])
@pytest.mark.parametrize("silent", ["a1", "a2"])
def test_a_silent_node_stops_its_own_cluster_with_the_way_out(tmp_path: Path, engine: str, silent: str) -> None:
    broken = cluster("a", engine, 1, {})
    broken["hosts"][silent] = {"test_vnic": {}, "__node_asked": {"unreachable": True, "msg": "No route to host"}}

    played = play_role(tmp_path, broken, cluster("c", engine, 17, {}), any_errors_fatal=False)

    assert f"-e cloudvip_absent_nodes={silent}" in played.output
    stored = played.output.partition("Model | Store the model")[2]
    assert "ok: [c1]" in stored
    assert "ok: [a" not in stored
