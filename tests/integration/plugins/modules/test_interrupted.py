# SPDX-License-Identifier: GPL-3.0-or-later
"""A run that fails at any API call is finished by the next run, without duplicate objects."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, NamedTuple, TypeVar

import oci
import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._oci.errors import OciError
from ansible_collections.cloudvip.ha.plugins.module_utils._oci.permissions import statements
from ansible_collections.cloudvip.ha.plugins.module_utils._oci.session import OciSession
from ansible_collections.cloudvip.ha.plugins.module_utils._peers import peer_rules
from ansible_collections.cloudvip.ha.plugins.module_utils._retry import RetryPolicy
from ansible_collections.cloudvip.ha.plugins.modules import (
    oci_dynamic_group,
    oci_network_security_group,
    oci_policy,
    oci_private_ip,
    oci_public_ip,
    oci_route_rule,
    oci_vnic,
    oci_vnic_attachment,
)
from ansible_collections.cloudvip.ha.plugins.plugin_utils._engines import ENGINES

from lab.cloud.names import COMPARTMENT_ID, TENANCY_ID
from lab.cloud.state import Ipv6, PrivateIp
from lab.topology import ocid
from tests.unit.plugins.modules.conftest import Run
from tests.unit.plugins.world import World

T = TypeVar("T")
NODES = ("vr1", "vr2")
VIP, VIP6 = "10.0.0.9", "2001:db8:0:a02::9"
TABLE = ocid("routetable", "transit")
State = dict[str, Any]


class _NoRetries(RetryPolicy):
    """A retry policy that gives up at the first error, and polls for pending operations without sleeping."""

    def __init__(self) -> None:
        super().__init__(60, clock=lambda: 0.0, sleep=lambda _seconds: None)

    def call(self, function: Callable[[], T], worth_it: Callable[[OciError], bool]) -> T:
        del worth_it
        return function()


class InterruptedRunError(Exception):
    """A module has failed."""


class Step(NamedTuple):
    """A module call of a successful run, its API calls, and a function that restores the cloud's prior state."""

    module: Any
    options: dict[str, Any]
    calls: list[tuple[str, str]]
    restore: Callable[[], None]


class Cluster:
    """Calls the modules in the order in which the role `oci` does for a cluster, without retries."""

    def __init__(self, world: World, run: Run) -> None:
        self.world = world
        self._run = run
        self._session = OciSession(oci, world.params, _NoRetries())
        self.vnics = [world.vnic(node, "ens5") for node in NODES]
        self.steps: list[Step] = []

    def do(self, module: Any, **options: Any) -> dict[str, Any]:
        restore = self.world.lab.remember()
        answer = self._run(module.main, lambda _module: self._session, **options)
        self.steps.append(Step(module, options, self.world.calls(), restore))
        if answer.get("failed"):
            raise InterruptedRunError(answer["msg"])
        return answer

    def make(self) -> None:
        topology = self.world.topology
        instances = [topology.instance(node).id for node in NODES]
        group = self.do(oci_dynamic_group, name="nodes", compartment_id=TENANCY_ID, instance_ids=instances)
        group_id = group["dynamic_group"]["id"]
        texts = statements(group_id, COMPARTMENT_ID, {"move", "ipv6"})
        self.do(oci_policy, name="move", compartment_id=COMPARTMENT_ID, statements=texts)
        found = self.do(oci_private_ip, private_ips=self._addresses("present"))["private_ips"]
        self.do(oci_network_security_group, **self._group("present"), rules=peer_rules(ENGINES["pacemaker"].traffic))
        public = {"display_name": "web", "private_ip_id": found[VIP]["id"]}
        self.do(oci_public_ip, compartment_id=COMPARTMENT_ID, public_ips=[public])
        self.do(oci_vnic, vnic_ids=self.vnics, skip_source_dest_check=True)
        self.do(
            oci_route_rule,
            route_table_id=TABLE,
            rules=[{"destination": "192.0.2.0/24", "private_ip_id": found[VIP]["id"]}],
        )
        self.do(oci_vnic_attachment, compartment_id=COMPARTMENT_ID, attachments=self._attachments("present"))

    def remove(self) -> None:
        self.do(oci_vnic_attachment, compartment_id=COMPARTMENT_ID, attachments=self._attachments("absent"))
        self.do(oci_route_rule, route_table_id=TABLE, rules=[{"destination": "192.0.2.0/24", "state": "absent"}])
        object_ids = [p.id for p in self.world.lab.cloud.private_ips.values() if str(p.address) == VIP]
        public = [{"display_name": "web", "private_ip_id": key, "state": "absent"} for key in object_ids]
        self.do(oci_public_ip, compartment_id=COMPARTMENT_ID, public_ips=public)
        self.do(oci_vnic, vnic_ids=self.vnics, skip_source_dest_check=False)
        self.do(oci_network_security_group, **self._group("absent"))
        self.do(oci_private_ip, private_ips=self._addresses("absent"))
        self.do(oci_policy, name="move", compartment_id=COMPARTMENT_ID, state="absent")
        self.do(oci_dynamic_group, name="nodes", compartment_id=TENANCY_ID, state="absent")

    def _addresses(self, state: str) -> list[dict[str, Any]]:
        return [{"address": a, "vnic_ids": self.vnics, "display_name": "web", "state": state} for a in (VIP, VIP6)]

    def _group(self, state: str) -> dict[str, Any]:
        subnet_id = self.world.topology.subnet("pod1").id
        return {
            "name": "nodes",
            "compartment_id": COMPARTMENT_ID,
            "subnet_id": subnet_id,
            "vnic_ids": self.vnics,
            "state": state,
        }

    def _attachments(self, state: str) -> list[dict[str, Any]]:
        topology = self.world.topology
        return [
            {
                "instance_id": topology.instance(node).id,
                "subnet_id": topology.subnet("pod3").id,
                "display_name": "pod3",
                "state": state,
            }
            for node in NODES
        ]

    def state(self) -> State:
        """Return the cloud's objects without their OCIDs, which differ between runs."""
        cloud = self.world.lab.cloud
        ips: list[PrivateIp | Ipv6] = [*cloud.private_ips.values(), *cloud.ipv6s.values()]
        group_ids = {g.id: g.name for g in cloud.iam.dynamic_groups.values()}
        addresses = {p.id: str(p.address) for p in ips}

        def named(text: str) -> str:
            for key, name in group_ids.items():
                text = text.replace(key, name)
            return text

        return {
            "groups": sorted((g.name, g.matching_rule) for g in cloud.iam.dynamic_groups.values()),
            "policies": sorted((p.name, [named(s) for s in p.statements]) for p in cloud.iam.policies.values()),
            "addresses": sorted(
                (str(p.address), p.lifetime, str(p.vnic_id)) for p in ips if str(p.address) in (VIP, VIP6)
            ),
            "security": sorted(
                (g.name, sorted((r.direction, r.protocol, str(r.ports)) for r in g.rules))
                for g in cloud.network_security_groups.values()
            ),
            "public": sorted((p.display_name, addresses.get(str(p.private_ip_id))) for p in cloud.public_ips.values()),
            "routes": sorted(
                (str(r.destination), addresses.get(r.network_entity_id)) for r in cloud.route_tables[TABLE].rules
            ),
            "vnics": sorted(
                (v.instance, v.subnet_id, v.skip_source_dest_check, len(v.nsg_ids)) for v in cloud.vnics.values()
            ),
        }


class NthRequest:
    """Replaces the faults' random source, so that a fault hits only the request number `left`, counted from 1."""

    def __init__(self) -> None:
        self.left = 0

    def __call__(self) -> float:
        self.left -= 1
        return 0.0 if self.left == 0 else 1.0


@pytest.fixture
def chance(world: World, monkeypatch: pytest.MonkeyPatch) -> NthRequest:
    chance = NthRequest()
    monkeypatch.setattr(world.lab.faults, "_chance", chance)
    return chance


@pytest.mark.parametrize("fault", [{"effect": "status", "status": 500}, {"effect": "apply_then_fail"}])
@pytest.mark.parametrize("what", ["make", "remove"])
@pytest.mark.slow
def test_a_run_that_fails_at_any_api_call_is_finished_by_the_next_run(
    world: World, run: Run, chance: NthRequest, what: str, fault: dict[str, Any]
) -> None:
    lab = world.lab
    if what == "remove":
        Cluster(world, run).make()
    whole = Cluster(world, run)
    getattr(whole, what)()
    expected = whole.state()
    broken = 0
    for step in whole.steps:
        for number, call in enumerate(step.calls, 1):
            # For a GET, a lost response is the same as the error 500, which the other case tests.
            if call[0] == "GET" and fault["effect"] == "apply_then_fail":
                continue
            step.restore()
            cluster = Cluster(world, run)
            chance.left = number
            lab.fault(**fault, probability=0.5)
            try:
                cluster.do(step.module, **step.options)
            except InterruptedRunError:
                broken += 1
            lab.call(lab.faults.clear)
            # A module that has only read leaves the same cloud as one that broke off at its first call.
            if number > 1 and all(method == "GET" for method, _ in cluster.steps[0].calls):
                continue

            getattr(cluster, what)()

            assert cluster.state() == expected, f"{step.module.__name__} broke off at call {number}, {call}"
    # Not every fault fails its module, because a few calls are polls, which are repeated anyway.
    assert broken > 10
