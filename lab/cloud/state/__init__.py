# SPDX-License-Identifier: GPL-3.0-or-later
"""The state of the emulated OCI control plane, and the operations that change it.

A change is validated, stored, applied to the data plane through `Effects`, and only then acknowledged. If applying it
fails, the state and the data plane are rolled back.
"""

from __future__ import annotations

import copy
from collections.abc import Iterable, Mapping
from dataclasses import replace
from typing import Any

from lab.cloud.errors import incorrect_state, invalid
from lab.cloud.names import COMPARTMENT_ID
from lab.cloud.records import Tags, added, changed, find
from lab.cloud.security import Groups
from lab.cloud.state.addresses import IPV6, PRIVATE_IP, AddressKind
from lab.cloud.state.building import Building
from lab.cloud.state.network import Effects, NullEffects
from lab.cloud.state.objects import (
    ADDRESSES_PER_VNIC,
    IPV6_PER_VNIC,
    VNICS_PER_INSTANCE,
    Action,
    Instance,
    Ipv6,
    Lifetime,
    PrivateIp,
    PublicIp,
    RouteRule,
    RouteTable,
    Subnet,
    Vnic,
    VnicAttachment,
)

__all__ = [
    "ADDRESSES_PER_VNIC",
    "IPV6",
    "IPV6_PER_VNIC",
    "PRIVATE_IP",
    "VNICS_PER_INSTANCE",
    "Action",
    "AddressKind",
    "Cloud",
    "Effects",
    "Instance",
    "Ipv6",
    "Lifetime",
    "NullEffects",
    "PrivateIp",
    "PublicIp",
    "RouteRule",
    "RouteTable",
    "Subnet",
    "Vnic",
    "VnicAttachment",
]

_FROM_STATE: dict[Action, tuple[str, str]] = {
    "START": ("STOPPED", "STARTING"),
    "STOP": ("RUNNING", "STOPPING"),
    "SOFTSTOP": ("RUNNING", "STOPPING"),
    "RESET": ("RUNNING", "STOPPING"),
    "SOFTRESET": ("RUNNING", "STOPPING"),
}
# The attributes of Cloud that a snapshot copies, in addition to its State and Iam objects.
_EXPORTED = ("gateway_id", "given", "instances", "security_lists", "subnets", "vcn_etag", "vcn_id")


class Cloud(Building):
    """The emulated tenancy.

    Reads have no side effects. The coroutines change the state, and raise ApiError to reject a change. Use the object
    from one event loop only. `on_event` gets a dict for every request to the API, the federation endpoint or the
    metadata service (see lab.cloud.http). `reserved_private_ips` is whether the region supports reserved private IPs,
    which can exist without a VNIC; not every real region does.
    """

    async def set_network_security_groups(self, groups: Groups) -> None:
        """Replace all network security groups."""
        await self._commit(replace(self._state, network_security_groups=groups))

    async def update_route_table(
        self, table_id: str, rules: Iterable[RouteRule], if_match: str | None = None
    ) -> RouteTable:
        """Replace all of a route table's rules.

        This also drops the topology file's routes that still wait for their target.
        """
        table = find(self._state.route_tables, table_id, if_match)
        rules = tuple(rules)
        # Only validate new targets: an existing route rule may point at a private IP that has since been deleted.
        for target in {r.network_entity_id for r in rules} - {
            self.gateway_id,
            *(r.network_entity_id for r in table.rules),
        }:
            vnic_id = find(self._state.private_ips, target).vnic_id
            if vnic_id is not None and not self._state.vnics[vnic_id].skip_source_dest_check:
                reason = "{The Private IP is attached to a VNIC whose SRC/DST check is enabled.}"
                raise invalid(f"{target} is an invalid route target. {reason}")
        if len({r.destination for r in rules}) != len(rules):
            raise invalid("A route table cannot have two rules with the same destination.")
        table = changed(table, rules=rules, unbound=())
        await self._commit(replace(self._state, route_tables=added(self._state.route_tables, table)))
        return table

    # ---- instances ----

    async def instance_action(self, instance_id: str, action: Action, if_match: str | None = None) -> Instance:
        """Begin a power action, and return the instance in its transitional state."""
        instance = find(self.instances, instance_id, if_match)
        needed, next_state = _FROM_STATE[action]
        if instance.lifecycle_state != needed:
            raise incorrect_state(
                f"The action {action} needs the instance {instance.id} to be {needed}, not {instance.lifecycle_state}."
            )
        begun = self.set_instance_state(instance.name, next_state)
        try:
            await self.power.carry_out(instance.name, lambda: self.effects.power(instance.name, action))
        except BaseException:
            self.set_instance_state(instance.name, instance.lifecycle_state)
            raise
        return begun

    def set_instance_state(self, name: str, state: str) -> Instance:
        """Set an instance's lifecycle state: RUNNING, STOPPED, STARTING or STOPPING. Raises KeyError."""
        instance = changed(self.instance_named(name), lifecycle_state=state)
        self.instances[instance.id] = instance
        return instance

    def tag_instance(self, name: str, tags: Tags) -> None:
        """Give an instance these defined tags, and no others. Raises KeyError."""
        instance = changed(self.instance_named(name), defined_tags=tags)
        self.instances[instance.id] = instance

    async def reset(self) -> None:
        """Reset the cloud to its topology: no VIPs, groups or policies, source/destination checks on.

        Keeps power states.
        """
        self.iam.reset()
        self.power.forget()
        for instance in list(self.instances.values()):
            self.instances[instance.id] = changed(instance, defined_tags={}, compartment_id=COMPARTMENT_ID)
        self.reserved_private_ips = True
        self.subnets = self._fresh_subnets()
        self.security_lists |= self._fresh_lists()
        await self._commit(self._fresh())

    def export(self) -> dict[str, Any]:
        """Return a deep copy of all of the emulated cloud's objects, from which `load` can restore them."""
        kept = {name: getattr(self, name) for name in _EXPORTED}
        return copy.deepcopy({**kept, "state": self._state, "iam": self.iam.export()})

    async def load(self, exported: Mapping[str, Any]) -> None:
        """Replace all of the cloud's objects with a snapshot that `export` has taken of the same topology."""
        self.power.forget()
        self.iam.load(exported["iam"])
        for name in _EXPORTED:
            setattr(self, name, exported[name])
        await self._commit(exported["state"])
