# SPDX-License-Identifier: GPL-3.0-or-later
"""The emulated OCI with the topology's initial VNICs, accessed through the real SDK as the controller's user."""

from __future__ import annotations

from dataclasses import replace
from ipaddress import IPv4Network
from typing import Any

import oci
from ansible.module_utils.basic import AnsibleModule
from ansible_collections.cloudvip.ha.plugins.module_utils._oci.session import OciSession

from lab.cloud.names import TENANCY_ID
from lab.cloud.state import Cloud, RouteRule
from lab.cloud.testing import Running
from lab.topology import Topology, ocid
from tests.unit.omissions import instant_patience


def amend(cloud: Cloud, key: str, **changes: Any) -> None:
    """Replace fields of a VNIC or an address that the emulated API cannot set."""
    tables: tuple[Any, ...] = (cloud.vnics, cloud.private_ips, cloud.ipv6s)
    (records,) = (each for each in tables if key in each)
    records[key] = replace(records[key], **changes)


class World:
    """A session with the emulated OCI that retries without pauses, and helpers that change the cloud directly."""

    def __init__(self, lab: Running, topology: Topology) -> None:
        self.lab = lab
        self.topology = topology
        self.params: dict[str, Any] = {
            "config_file_location": str(lab.sdk_config_file),
            "config_profile_name": None,
            "auth_type": "api_key",
            "region": None,
            "endpoint": lab.url,
            "identity_endpoint": None,
            "ca_bundle": None,
        }
        self.cloud: OciSession = self.session()

    def session(self, **params: Any) -> OciSession:
        """Return a new session in which `params` override the default options."""
        return OciSession(oci, {**self.params, **params}, instant_patience(120))

    def connect(self, _module: AnsibleModule) -> OciSession:
        """Return the session. Tests pass this method to a module's main() in place of the real connect function."""
        return self.cloud

    def vnic(self, node: str, interface: str) -> str:
        """The OCID of a VNIC."""
        return next(v.id for v in self.topology.instance(node).vnics if v.interface == interface)

    def add(self, address: str, vnic_id: str, lifetime: Any = "EPHEMERAL") -> str:
        """Create a private IP as someone else would, and return its OCID."""
        create = self.lab.cloud.create_ipv6 if ":" in address else self.lab.cloud.create_private_ip
        return self.lab.do(create(vnic_id=vnic_id, address=address, lifetime=lifetime)).id

    def move(self, private_ip_id: str, vnic_id: str) -> None:
        """Move a private IP as the cluster would."""
        update = self.lab.cloud.update_ipv6 if ".ipv6." in private_ip_id else self.lab.cloud.update_private_ip
        self.lab.do(update(private_ip_id, {"vnic_id": vnic_id}))

    def forward(self, vnic_id: str) -> None:
        """Switch the source/destination check of a VNIC off."""
        self.lab.do(self.lab.cloud.update_vnic(vnic_id, {"skip_source_dest_check": True}))

    def route(self, private_ip_id: str) -> None:
        """Route 198.51.100.0/24 to a private IP in the route table of the subnet `transit`."""
        rule = RouteRule(IPv4Network("198.51.100.0/24"), private_ip_id)
        self.lab.do(self.lab.cloud.update_route_table(ocid("routetable", "transit"), [rule]))

    def publish(self, display_name: str, private_ip_id: str | None = None, lifetime: Any = "RESERVED") -> str:
        """Create a public IP as someone else would, and return its OCID."""
        return self.lab.do(self.lab.cloud.create_public_ip(private_ip_id, display_name, lifetime=lifetime)).id

    def dynamic_group(self, domain: str | None = None) -> str:
        """Create the dynamic group `nodes`, and return its OCID."""
        fields = {"description": "Nodes", "matching_rule": "ANY {instance.id = 'a'}"}
        return self.cloud.identity.dynamic_groups(TENANCY_ID, domain).create("nodes", fields).id

    def change_subnet(self, name: str, **changes: Any) -> None:
        """Replace fields of the named subnet in the emulated cloud."""
        subnets, key = self.lab.cloud.subnets, self.topology.subnet(name).id
        subnets[key] = replace(subnets[key], **changes)

    def reserve_nothing(self) -> None:
        """Make the emulated region one that does not support reserved private IPs."""
        self.lab.cloud.reserved_private_ips = False

    def calls(self) -> list[tuple[str, str]]:
        """Return the HTTP method and resource type of each API call since the last call of this method.

        A non-empty listing of addresses or IAM objects takes two calls, because its last page is empty.
        """
        events = self.lab.call(self.lab.events.copy)
        self.lab.call(self.lab.events.clear)
        return [(e["method"], e["path"].split("/")[2]) for e in events]
