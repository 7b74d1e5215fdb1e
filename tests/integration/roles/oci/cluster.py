# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster in the lab's cloud. Its nodes have no machines: the role `oci` works on the controller only."""

from __future__ import annotations

from dataclasses import dataclass, field, replace
from typing import Any

from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.problems import RefusalError
from ansible_collections.cloudvip.ha.plugins.plugin_utils._provisioning.objects import CloudObjects, CloudRequest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._provisioning.preview import succeeded

from lab.cloud.names import FURTHER_COMPARTMENT_ID, TENANCY_ID
from lab.cloud.testing import Running
from lab.topology import REGION, Topology, ocid
from tests.unit.plugins.plugin_utils._provisioning.running import STEPS, run_module

NODES = ("vr1", "vr2", "vr3")
NAME = "cloudvip-vrouters"
# No route of the topology leads to the last two.
POD1, POD2, WEB = "10.0.0.4", "10.0.0.40", "10.0.0.9"
TABLE, DESTINATION = ocid("routetable", "isv"), "192.0.2.0/24"
ROUTES = [{"route_table_id": TABLE, "destination": DESTINATION}]


@dataclass
class Cluster:
    """Makes models and plans, and creates objects without Ansible."""

    lab: Running
    topology: Topology
    # The configuration that an earlier run has left on the nodes.
    site: dict[str, Any] | None = field(default=None, kw_only=True)

    def vip(self, name: str, address: str, interface: str, state: str = "present") -> dict[str, Any]:
        bindings = {
            node: {"vnic_id": v.id, "interface": v.interface, "mac": v.mac, "primary": str(v.address)}
            for node in NODES
            for v in self.topology.instance(node).vnics
            if v.interface == interface
        }
        return {
            "name": name,
            "address": address,
            "prefix": 28,
            "state": state,
            "display_name": f"vrouters-{name}",
            "tags": {},
            "public_ip": None,
            "routes": [],
            "subnet_id": None,
            "group": "main",
            "bindings": bindings,
        }

    def model(self, *vips: dict[str, Any]) -> dict[str, Any]:
        present = [v for v in vips if v["state"] == "present"]
        return {
            "cluster": "vrouters",
            "engine": "pacemaker",
            "router": True,
            "nodes": list(NODES),
            "groups": [{"name": "main", "preferred_node": None, "vips": present}],
            "absent": [v for v in vips if v["state"] == "absent"],
        }

    def facts(self, node: str) -> dict[str, Any]:
        instance = self.topology.instance(node)
        vnics = [
            {
                "vnic_id": v.id,
                "mac": v.mac,
                "private_ip": str(v.address),
                "subnet_cidr": str(self.topology.subnet(v.subnet).cidr),
                "virtual_router_ip": str(self.topology.subnet(v.subnet).gateway),
                "interface": v.interface,
            }
            for v in instance.vnics
        ]
        compartment_id = self.lab.cloud.instances[instance.id].compartment_id
        place = {"tenancy_id": TENANCY_ID, "compartment_id": compartment_id, "region": REGION}
        return {"instance_id": instance.id, "vnics": vnics, **place, **({"site": self.site} if self.site else {})}

    def addresses(self) -> dict[str, Any]:
        """The secondary private IPs of the cloud, by address."""
        return {str(p.address): p for p in self.lab.cloud.private_ips.values() if not p.is_primary}

    def move_to_another_compartment(self, subnet: str) -> None:
        subnets, subnet_id = self.lab.cloud.subnets, self.topology.subnet(subnet).id
        subnets[subnet_id] = replace(subnets[subnet_id], compartment_id=FURTHER_COMPARTMENT_ID)

    def run(self, module: str, options: dict[str, Any], check: bool = True) -> dict[str, Any]:
        connection = {
            "config_file_location": str(self.lab.sdk_config_file),
            "endpoint": self.lab.url,
            "ca_bundle": str(self.lab.pki.ca_file),
        }
        return run_module(module, {**connection, **options}, check)

    def step(self, model: dict[str, Any], step: str = "plan", check: bool = False, **settings: Any) -> dict[str, Any]:
        """Run a step with the role's default inputs. The result's `refusal` has its problems, or is empty."""
        facts = {node: self.facts(node) for node in NODES}
        defaults = {
            "tenancy_id": TENANCY_ID,
            "compartment_id": facts[NODES[0]]["compartment_id"],
            "instance_ids": [fact["instance_id"] for fact in facts.values()],
            "domain": None,
            "whole_verbs": False,
            "security": True,
            **dict.fromkeys(("dynamic_group", "policy", "network_security_group"), f"cloudvip-{model['cluster']}"),
        }
        request = CloudRequest("oci", model, facts, {**defaults, **settings})
        objects = CloudObjects(request, lambda name, options, reads: succeeded(self.run(name, options, check or reads)))
        try:
            done = STEPS[step](objects)
        except RefusalError as refusal:
            return {"refusal": str(refusal)}
        return {**done, "refusal": ""}

    def build(self, model: dict[str, Any], **settings: Any) -> list[str]:
        """Do the steps of a run, and return what they change."""
        done = [self.step(model, step, **settings) for step in ("main", "references", "absent")]
        assert not any(each["refusal"] for each in done), done
        return [change for each in done for change in each["cloud_changes"]]
