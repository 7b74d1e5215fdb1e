# SPDX-License-Identifier: GPL-3.0-or-later
"""Reloads that change keepalived's groups keep each VIP on its node, simulated for every order of the nodes."""

from __future__ import annotations

from functools import partial
from itertools import permutations
from typing import Any

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._engines.keepalived.instances import keepalived_instances
from ansible_collections.cloudvip.ha.plugins.plugin_utils._engines.keepalived.transition import (
    RunningKeepalived,
    plan_transition,
)

from tests.unit.roles.keepalived.test_keepalived_conf import CHECK, MACS, NODES, model, template, written

# Each group's virtual router ID and VIPs. A letter is an address.
Groups = dict[str, tuple[int, str]]
BEFORE: Groups = {"main": (1, "ab"), "edge": (2, "c"), "near": (3, "d")}
CHANGES: dict[str, Groups] = {
    "renamed on two nodes": {"web": (4, "ab"), "rim": (5, "c"), "near": (3, "d")},
    "renamed with the same ID": {"web": (1, "ab"), "edge": (2, "c"), "near": (3, "d")},
    "another ID": {"main": (4, "ab"), "edge": (5, "c"), "near": (3, "d")},
    "split": {**BEFORE, "main": (1, "a"), "apart": (4, "b")},
    "merged": {"main": (1, "dab"), "edge": (2, "c")},
    "a new group from two": {"main": (1, "a"), "both": (4, "bd"), "edge": (2, "c")},
}


def cluster_model(groups: Groups) -> Any:
    bindings = {node: {"interface": "ens5", "mac": MACS["ens5"]} for node in NODES}
    return model() | {
        "groups": [
            {
                "name": name,
                "preferred_node": None,
                "virtual_router_id": number,
                "vips": [{"address": address, "bindings": bindings} for address in addresses],
            }
            for name, (number, addresses) in groups.items()
        ]
    }


def instances(node: str, wanted: Any) -> list[dict[str, Any]]:
    return keepalived_instances(wanted, node, 0.1, 12)


class Vrrp:
    """The nodes' instances and each ID's master. An ID without a master goes to the first node that has it."""

    def __init__(self, holders: dict[str, str], after: Groups) -> None:
        self.holders, self.after = holders, after
        self.loaded = {node: instances(node, cluster_model(BEFORE)) for node in NODES}
        self.masters = {number: holders[addresses[0]] for number, addresses in BEFORE.values()}

    def ids(self, node: str) -> set[int]:
        return {instance["virtual_router_id"] for instance in self.loaded[node]}

    def plan(self, node: str) -> dict[str, Any]:
        variables = {"inventory_hostname": node, "keepalived_startup_delay": 2, "keepalived_model": model()}
        running = RunningKeepalived(
            template("keepalived.conf.j2", __keepalived_instances=self.loaded[node], **variables),
            [f"192.0.2.{number}/32" for number, master in self.masters.items() if master == node],
            [name for name, (_, addresses) in self.after.items() if self.holders.get(addresses[0]) == node],
        )
        return plan_transition(cluster_model(self.after), running, partial(instances, node))

    def run(self, order: tuple[str, ...], steps: int = 3) -> None:
        plans = {node: self.plan(node) | {"last": instances(node, cluster_model(self.after))} for node in NODES}
        needs_steps = any(plan["needs_steps"] for plan in plans.values())
        for step in ("first", "second", "last")[0 if needs_steps else 2 : steps]:
            for node in order:
                self.reload(node, plans[node][step])

    def reload(self, node: str, loaded: list[dict[str, Any]]) -> None:
        assert len({instance["name"] for instance in loaded}) == len(loaded)
        self.loaded[node] = loaded
        candidates = {number: each for each in reversed(NODES) for number in self.ids(each)}
        self.masters = candidates | {number: each for number, each in self.masters.items() if number in self.ids(each)}
        for address, holder in self.holders.items():
            ids = {number for number, vips in (*BEFORE.values(), *self.after.values()) if address in vips}
            assert {self.masters[number] for number in ids & self.masters.keys()} == {holder}
            assert all(ids & self.ids(each) for each in NODES)


@pytest.mark.parametrize("change", CHANGES)
@pytest.mark.parametrize("interrupted_after", [0, 1, 2])
def test_every_vip_keeps_its_master_and_backups_while_vrrp_instances_are_reconfigured_node_by_node(
    change: str, interrupted_after: int
) -> None:
    for order in permutations(NODES):
        vrrp = Vrrp({"a": order[0], "b": order[0], "c": order[2], "d": order[0]}, CHANGES[change])

        vrrp.run(order, interrupted_after)
        vrrp.run(order)

        assert not any(vrrp.plan(node)["needs_steps"] for node in NODES)


@pytest.mark.parametrize("after", [BEFORE, {**BEFORE, "new": (4, "z")}, CHANGES["renamed with the same ID"]])
def test_one_keepalived_reload_is_enough_if_no_served_vip_moves_to_another_vrrp_instance(after: Groups) -> None:
    vrrp = Vrrp(dict.fromkeys("abcd", "vr2"), after)

    assert not any(vrrp.plan(node)["needs_steps"] for node in NODES)


@pytest.mark.parametrize(
    ("change", "asking"), [("split", ["vr2"]), ("merged", list(NODES))], ids=["a new instance", "an old instance"]
)
def test_steps_are_asked_for_by_the_holder_of_a_new_instance_and_by_all_nodes_with_an_old_one(change, asking):
    vrrp = Vrrp(dict.fromkeys("abcd", "vr2"), CHANGES[change])

    assert [node for node in NODES if vrrp.plan(node)["needs_steps"]] == asking


def test_an_old_instance_keeps_its_health_checks_while_their_group_is_renamed():
    def checked(groups: Groups, *names: str) -> Any:
        checks = [{**CHECK, "name": f"check{number}", "group": name} for number, name in enumerate(names)]
        return cluster_model(groups) | {"checks": checks}

    running = RunningKeepalived(written(checked(BEFORE, "main", "edge")), [], [])
    after = checked(CHANGES["renamed on two nodes"], "web", "rim")

    first = plan_transition(after, running, partial(instances, "vr1"))["first"]

    assert {each["name"]: each["checks"] for each in first} == {"near": [], "main": ["check0"], "edge": ["check1"]}
