# SPDX-License-Identifier: GPL-3.0-or-later
"""The entry points `fit` and `model` of the role `node` with several clusters. They connect to no node."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest

from tests.integration.playing import Played, play
from tests.unit.plugins.models import installed, vip_model

pytestmark = pytest.mark.ansible
SUBNETS = {"a": "192.0.2.0/28", "A": "192.0.2.0/28", "b": "192.0.2.0/28", "c": "192.0.2.16/28"}
POD = {"name": "pod", "address": "10.0.0.4", "prefix": 28, "subnet_id": "ocid1.subnet.x", "group": "pod"}


def cluster(
    name: str, engine: str, first: int, ids: dict[str, int], pods: list[dict[str, Any]] | None = None
) -> dict[str, Any]:
    """Return the inventory group of a cluster with one VIP, whose two nodes already have their VNIC facts."""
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


def apply(group: dict[str, Any], **settings: Any) -> None:
    """Give a cluster's nodes the facts that they have after a run with these settings."""
    facts, variables = {node: host["test_vnic"] for node, host in group["hosts"].items()}, group["vars"]
    settings |= {"cluster": variables["cloudvip_cluster"], "engine": variables["cloudvip_engine"]}
    model = vip_model(variables["cloudvip_vips"], nodes=list(facts), vnics=facts, **settings)
    for node, fact in facts.items():
        fact |= installed(model, node)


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


def test_clusters_of_a_subnet_do_not_share_a_virtual_router_id_also_for_a_new_pod(tmp_path: Path) -> None:
    played = play_role(
        tmp_path, cluster("a", "keepalived", 1, {"pod": 51}, [POD]), cluster("b", "Keepalived", 8, {"main": 51})
    )

    assert not played.good
    assert "Model |" not in played.output
    assert "cloudvip_virtual_router_ids.pod of cluster 'a' = 51: expected an id of its own" in played.output


@pytest.mark.parametrize(
    ("variables", "is_refused"),
    [
        ({}, True),
        ({"cloudvip_pods": [POD]}, False),
        ({"cloudvip_pods": [{**POD, "state": "absent"}]}, True),
        ({"node_tears_down": True}, False),
    ],
)
def test_vips_in_two_subnets_do_not_make_routers_by_themselves(
    tmp_path: Path, variables: dict[str, Any], is_refused: bool
) -> None:
    proxy = cluster("a", "pacemaker", 1, {})
    for number, host in enumerate(proxy["hosts"].values()):
        inner = {"private_ip": f"10.9.0.1{number}", "subnet_cidr": "10.9.0.0/24", "virtual_router_ip": "10.9.0.1"}
        identity = {"vnic_id": f"ocid1.vnic.inner{number}", "mac": f"02:00:17:00:01:0{number}", "interface": "ens5"}
        host["test_vnic"]["vnics"].append(inner | identity)
    proxy["vars"]["cloudvip_vips"].append({"name": "inner", "address": "10.9.0.50/24"})
    proxy["vars"] |= variables

    played = play_role(tmp_path, proxy, entries=("fit",))

    assert played.good is not is_refused, played.output
    assert ("write `cloudvip_forwarding: none`" in played.output) is is_refused


@pytest.mark.parametrize(
    ("address", "variables", "is_refused"),
    [("192.0.2.6", {}, True), ("192.0.2.7", {}, False), ("192.0.2.6", {"node_tears_down": True}, False)],
)
def test_a_vip_in_a_nodes_network_configuration_is_refused(
    tmp_path: Path, address: str, variables: dict[str, Any], is_refused: bool
) -> None:
    pair = cluster("a", "pacemaker", 1, {})
    pair["hosts"]["a2"]["test_vnic"]["boot_addresses"] = {address: "/etc/systemd/network/a.network"}
    pair["vars"] |= variables

    played = play_role(tmp_path, pair, entries=("fit",))

    assert played.good is not is_refused, played.output
    assert ("a2 has it in /etc/systemd/network/a.network" in played.output) is is_refused


@pytest.mark.parametrize("written", [{}, {"cloudvip_engine": "pacemaker"}])
def test_the_default_engine_replaces_another_one_only_if_it_is_written(tmp_path: Path, written: dict[str, str]) -> None:
    web = cluster("a", "keepalived", 1, {})
    apply(web)
    del web["vars"]["cloudvip_engine"]
    web["vars"] |= written

    played = play_role(tmp_path, web, entries=("fit",))

    assert played.good is bool(written), played.output
    assert ("cloudvip_engine keepalived → pacemaker (cloudvip_engine is not set)" in played.output) is not bool(written)


def test_two_clusters_with_the_same_vip_and_empty_instance_ids_are_no_conflict(tmp_path: Path) -> None:
    # With keepalived, the second cluster would get the ID 110 too. Two networks may have the same address.
    blue, green = cluster("a", "keepalived", 1, {"main": 110}), cluster("b", "pacemaker", 8, {})
    green["vars"]["cloudvip_vips"] = blue["vars"]["cloudvip_vips"]
    # An OpenStack server without a metadata service does not know its ID.
    for host in (*blue["hosts"].values(), *green["hosts"].values()):
        host["test_vnic"]["instance_id"] = ""

    played = play_role(tmp_path, blue, green)

    assert played.good, played.output
    assert "Model |" in played.output


def test_a_conflict_between_two_clusters_of_an_inventory_is_reported_once_and_stops_all_clusters(
    tmp_path: Path,
) -> None:
    first, web, other = (cluster(name, "pacemaker", start, {}) for name, start in (("c", 17), ("a", 1), ("A", 8)))
    route = {"route_table_id": "ocid1.routetable.x", "destination": "198.51.100.0/24"}
    for each in (web, other):
        each["vars"]["cloudvip_vips"][0] |= {"public_ip": True, "display_name": "x", "routes": [route]}
    for twin in (web["hosts"]["a2"], other["hosts"]["A1"]):
        twin["test_vnic"]["instance_id"] = "ocid1.instance.a1"

    played = play_role(tmp_path, first, web, other, any_errors_fatal=False)

    assert not played.good
    assert "Model |" not in played.output
    for problem in (
        "display_name of VIP 'x' of cluster 'A' = 'x'",
        "routes of VIP 'x' of cluster 'A' = '198.51.100.0/24 in ocid1.routetable.x'",
        "instance of a2 = 'ocid1.instance.a1'",
        "instance of A1 = 'ocid1.instance.a1'",
        "name of a cluster = 'A'",
    ):
        assert played.output.count(problem) == 1, played.output


def test_a_run_that_changes_only_vips_is_refused_if_another_cluster_setting_has_changed(tmp_path: Path) -> None:
    web = cluster("a", "pacemaker", 1, {})
    apply(web, profile="fast")
    web["vars"]["cloudvip_profile"] = "balanced"

    refused = play_role(tmp_path, web, entries=("fit", "only_vips"))
    web["vars"]["cloudvip_profile"] = "fast"
    allowed = play_role(tmp_path, web, entries=("fit", "only_vips"))

    assert not refused.good
    assert "\n- cloudvip_profile fast → balanced\n" in refused.output
    assert allowed.good, allowed.output


@pytest.mark.parametrize(("engine", "silent"), [("keepalived", "a1"), ("pacemaker", "a2")])
def test_an_unreachable_node_stops_only_its_own_cluster_and_the_error_names_the_remedy(
    tmp_path: Path, engine: str, silent: str
) -> None:
    broken = cluster("a", engine, 1, {})
    broken["hosts"][silent] = {"test_vnic": {}, "__node_identity": {"unreachable": True, "msg": "No route to host"}}

    played = play_role(tmp_path, broken, cluster("c", engine, 17, {}), any_errors_fatal=False)

    assert f"{silent} does not answer: No route to host" in played.output
    assert f"-e cloudvip_absent_nodes={silent}" in played.output
    stored = played.output.partition("Model | Store the model")[2]
    assert "ok: [c1]" in stored
    assert "ok: [a" not in stored


def test_the_model_has_no_argument_of_a_check_or_a_test(tmp_path: Path) -> None:
    web, script = cluster("a", "pacemaker", 1, {}), {"type": "script", "command": "/usr/bin/ask -pcanary"}
    web["vars"] |= {
        "cloudvip_checks": [{"name": "db", **script}],
        "cloudvip_services": [{"name": "web", "unit": "web", "check": script, "test": "ask -pcanary"}],
    }
    tasks = [
        {"ansible.builtin.set_fact": {"cloudvip_vnic": "{{ test_vnic }}", "cacheable": True}},
        {"ansible.builtin.include_role": {"name": "cloudvip.ha.node", "tasks_from": "fit"}},
    ]
    playbook = [{"hosts": "cloudvip", "gather_facts": False, "tasks": tasks}]

    played = play(tmp_path, playbook, {"cloudvip": {"children": {"a": web}}}, "-vvv")

    assert played.good, played.output
    assert ("/usr/bin/ask" in played.output, "canary" in played.output) == (True, False)
