# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster is changed while some of its nodes are down."""

from __future__ import annotations

from ipaddress import ip_address
from typing import Any

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._inventory.clusters import unreachable_nodes
from ansible_collections.cloudvip.ha.plugins.plugin_utils._model.absence import (
    dropped_peers,
    list_problems,
    member_facts,
    stored_facts,
)

NODES = ["n1", "n2", "n3"]
APPLIED = '{"groups": []}'


def fact(number: int, **more: Any) -> dict[str, Any]:
    """Return a node's fact. Its fields `addressed` and `table` can change between runs."""
    vnic = {
        "vnic_id": f"vnic{number}",
        "mac": f"02:00:00:00:00:0{number}",
        "private_ip": f"192.0.2.{number}",
        "subnet_cidr": "192.0.2.0/24",
        "virtual_router_ip": "192.0.2.254",
        "interface": "ens3",
    }
    return {
        "instance_id": f"vm{number}",
        "region": "here",
        "vnics": [{**vnic, "addressed": False, "table": 7000}],
        **more,
    }


def cluster(**others: dict[str, Any]) -> dict[str, Any]:
    """Return the host variables of three configured nodes. n2 is unreachable unless `others` overrides it."""
    members = member_facts({node: fact(number) for number, node in enumerate(NODES, 1)})
    site = {"engine": "keepalived", "members": members}
    found: dict[str, Any] = {
        node: {"ansible_facts": {"cloudvip_vnic": fact(number, site=site, applied_model=APPLIED)}}
        for number, node in enumerate(NODES, 1)
    }
    return {**found, "n2": {"__node_identity": {"unreachable": True}}, **others}


def test_the_facts_of_a_node_listed_as_down_are_taken_from_the_other_nodes_config_json() -> None:
    facts, problems = stored_facts(NODES, ["n2"], cluster(), [], "keepalived")

    assert problems == []
    assert list(facts) == ["n2"]
    assert facts["n2"]["instance_id"] == "vm2"
    assert facts["n2"]["vnics"][0]["private_ip"] == "192.0.2.2"
    assert facts["n2"]["applied_model"] == APPLIED
    # The stored facts equal the live ones, so the node's absence changes no file.
    assert member_facts(facts)["n2"] == member_facts({"n2": fact(2)})["n2"]


@pytest.mark.parametrize(
    ("absent", "expected"),
    [
        (["n4"], "cloudvip_absent_nodes = 'n4': expected one of n1, n2, n3, other"),
        (NODES, "cloudvip_absent_nodes = 'n1, n2, n3': expected at least one node that is up"),
    ],
)
def test_cloudvip_absent_nodes_is_refused_if_it_names_an_unknown_node_or_all_nodes(
    absent: list[str], expected: str
) -> None:
    (found,) = list_problems(NODES, absent, [*NODES, "other"])

    assert found.startswith(expected)


def test_cloudvip_absent_nodes_may_name_nodes_of_another_cluster() -> None:
    assert list_problems(NODES, ["n2", "other"], [*NODES, "other"]) == []


@pytest.mark.parametrize("unit", ["keepalived", "cloudvip-elector"])
def test_a_node_that_is_listed_as_absent_but_runs_its_engine_is_refused(unit: str) -> None:
    alive = {"__node_identity": {"engines": f"{unit}.service loaded active running What it is\n"}}

    _, (found,) = stored_facts(NODES, ["n2"], cluster(n2=alive), [], "keepalived")

    assert f"n2 answers and runs {unit}," in found
    assert f"systemctl disable --now {unit}" in found


def test_an_absent_node_without_stored_facts_on_the_other_nodes_is_refused() -> None:
    hosts = {node: {"ansible_facts": {"cloudvip_vnic": fact(1, site={})}} for node in NODES}

    _, (found,) = stored_facts(NODES, ["n2"], hosts, [], "keepalived")

    assert "take it out of hosts.yml until it is up" in found


def test_a_new_customer_subnet_or_a_change_of_cluster_engine_is_refused_while_a_node_is_down() -> None:
    pods = [("old", ip_address("192.0.2.50")), ("new", ip_address("198.51.100.5"))]

    _, (pod, engine) = stored_facts(NODES, ["n2"], cluster(), pods, "pacemaker")

    assert pod.startswith("cloudvip_pods (new) = '198.51.100.5': expected no new POD while n2 is absent")
    assert engine.startswith("cloudvip_engine = 'pacemaker': expected 'keepalived', as the cluster has")


def test_the_error_for_an_unreachable_node_suggests_cloudvip_absent_nodes() -> None:
    hosts = cluster(n2={"__node_identity": {"unreachable": True, "msg": "timed out"}})

    assert unreachable_nodes(NODES, hosts) == [
        "n2 does not answer: timed out",
        "To change the cluster without n2, add -e cloudvip_absent_nodes=n2",
    ]
    assert "nothing can be changed" in unreachable_nodes(["n2"], hosts)[-1]


def test_keepalived_peers_that_were_dropped_from_the_inventory_are_found_by_their_old_addresses() -> None:
    def known(engine: str) -> dict[str, Any]:
        site = {"engine": engine, "addresses": {node: f"192.0.2.{number}" for number, node in enumerate(NODES, 1)}}
        # n2 has been replaced by another machine.
        facts = {"n1": fact(1, site=site), "n2": fact(9, site={})}
        return {node: {"ansible_facts": {"cloudvip_vnic": found}} for node, found in facts.items()}

    assert dropped_peers(["n1", "n2"], known("keepalived"), []) == {"n2": "192.0.2.2", "n3": "192.0.2.3"}
    assert dropped_peers(["n1", "n2"], known("keepalived"), ["n3"]) == {"n2": "192.0.2.2"}
    # Pacemaker tracks its members itself.
    assert dropped_peers(["n1", "n2"], known("pacemaker"), []) == {}


@pytest.mark.parametrize(
    "answer",
    [
        {"msg": "Task failed: Missing sudo password"},
        {"msg": "Incorrect sudo password"},
        {"msg": "MODULE FAILURE", "module_stderr": "sudo: a password is required"},
    ],
)
def test_a_sudo_failure_suggests_ask_become_pass_and_not_cloudvip_absent_nodes(answer) -> None:
    advice = unreachable_nodes(NODES, cluster(n2={"__node_identity": {"failed": True, **answer}}))[-1]

    assert "--ask-become-pass" in advice
    assert "cloudvip_absent_nodes" not in advice
