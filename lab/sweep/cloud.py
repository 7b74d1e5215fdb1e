# SPDX-License-Identifier: GPL-3.0-or-later
"""List the Oracle Cloud objects that cloudvip has created or changed, so that a test can delete or revert each."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from functools import partial
from typing import Any

import oci

from lab.cloud.admin import client
from lab.control import Status
from lab.sweep.items import Item
from lab.topology import ocid

# A function that lists the cloud objects of one type. It maps each object's name to a function that deletes or reverts
# the object. Names are used because an OCID changes when the object is recreated.
_Listing = Callable[[], dict[str, Callable[[], object]]]


class Tenancy:
    """The emulated OCI tenancy, accessed as its administrator.

    Any object that the lab's topology file does not define is assumed to have been created by cloudvip.
    """

    def __init__(self, status: Status) -> None:
        self._network = client(oci.core.VirtualNetworkClient)
        self._identity = client(oci.identity.IdentityClient)
        self._compartment = ocid("compartment", "cloudvip")
        self._vnics = {f"{node.name} {vnic.interface}": vnic.vnic_id for node in status.nodes for vnic in node.vnics}

    def items(self) -> Iterator[Item]:
        """Yield each cloud object or attribute that cloudvip has created or changed, with a function to revert it."""
        for listing in (self._addresses, self._routes, self._interfaces, self._security_rules, self._permissions):
            yield from (_item(listing, name) for name in listing())

    def _addresses(self) -> dict[str, Any]:
        network = self._network
        private = [each for vnic in self._vnics.values() for each in network.list_private_ips(vnic_id=vnic).data]
        public = network.list_public_ips("REGION", self._compartment).data
        unassign = partial(network.update_public_ip, update_public_ip_details={"privateIpId": ""})
        return {
            **{
                f"private IP {p.ip_address}": partial(network.delete_private_ip, p.id)
                for p in private
                if not p.is_primary
            },
            **{f"public IP {p.ip_address}": partial(unassign, p.id) for p in public if p.private_ip_id},
        }

    def _routes(self) -> dict[str, Any]:
        return {
            f"route to {rule.destination} in {table.display_name}": partial(
                self._network.update_route_table,
                table.id,
                oci.core.models.UpdateRouteTableDetails(route_rules=[r for r in table.route_rules if r is not rule]),
            )
            for table in self._network.list_route_tables(self._compartment).data
            for rule in table.route_rules
            if "cloudvip" in (rule.description or "")
        }

    def _interfaces(self) -> dict[str, Any]:
        found = {}
        for name, vnic_id in self._vnics.items():
            vnic = self._network.get_vnic(vnic_id).data
            update = partial(self._network.update_vnic, vnic_id)
            if vnic.skip_source_dest_check:
                found[f"source check of {name}"] = partial(update, {"skipSourceDestCheck": False})
            if vnic.nsg_ids:
                found[f"security group of {name}"] = partial(update, {"nsgIds": []})
        return found

    def _security_rules(self) -> dict[str, Any]:
        network = self._network
        return {
            f"{rule.direction.lower()} rule for {rule.description}": partial(
                network.remove_network_security_group_security_rules, group.id, {"securityRuleIds": [rule.id]}
            )
            for group in network.list_network_security_groups(compartment_id=self._compartment).data
            for rule in network.list_network_security_group_security_rules(group.id).data
        }

    def _permissions(self) -> dict[str, Any]:
        identity = self._identity
        tenancy = identity.base_client.config["tenancy"]
        policies = [each for place in (tenancy, self._compartment) for each in identity.list_policies(place).data]
        groups = identity.list_dynamic_groups(tenancy).data
        return {
            **{f"policy {p.name}": partial(identity.delete_policy, p.id) for p in policies if "cloudvip" in p.name},
            **{f"dynamic group {g.name}": partial(identity.delete_dynamic_group, g.id) for g in groups},
        }


def _item(listing: _Listing, name: str) -> Item:
    return Item("cloud object", name, "", lambda: listing()[name](), lambda: name in listing())
