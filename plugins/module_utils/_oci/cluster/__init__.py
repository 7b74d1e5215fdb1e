# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Plan all of a cluster's objects in Oracle Cloud, by combining the planners in this package."""

from __future__ import annotations

import re
from collections.abc import Collection
from typing import Any

from ..._cloud.cluster import ClusterSpec
from ..._cloud.names import described
from ..._cloud.steps import Plan
from ..dynamic_group import instances_of
from ..item import is_known
from ..session import OciSession
from . import addresses, iam, interfaces, public_ips, routes, security
from .snapshot import TenancySnapshot

_GONE = ("TERMINATING", "TERMINATED")


class OciProvider:
    """The implementation of `Provider` for Oracle Cloud."""

    def __init__(self, cloud: OciSession, cluster: ClusterSpec) -> None:
        self.retry = cloud.retry
        self._snapshot = self._planned = TenancySnapshot(cloud, cluster)

    @property
    def unreadable_warnings(self) -> list[str]:
        """A warning that lists the instances that the controller could not read.

        Refusals include it, because the missing read permission may be their only cause.
        """
        if not self._snapshot.unread:
            return []
        return [
            f"The controller cannot read {', '.join(sorted(self._snapshot.unread))}. Such an instance counts as "
            "existing, addresses on its VNICs count as somebody else's, and a source/destination check that the "
            "cluster has switched off there stays off. A policy grants INSTANCE_READ and INSTANCE_INSPECT with "
            "`read instances`."
        ]

    def members(self) -> Collection[str]:
        """Return the IDs of the instances that dynamic groups and security groups record as the cluster's nodes.

        `membership_problems` compares them with the inventory, to refuse a name that another cluster already has.
        Another cluster with the same name may have named its dynamic group differently, so the policies are searched
        too.
        """
        snapshot = self._snapshot
        instances = set(snapshot.group_instances)
        for policy in snapshot.policies_in(snapshot.settings["compartment_id"]):
            named = set(re.findall(r"dynamic-group id (\S+)", " ".join(policy.statements)))
            if snapshot.is_own(policy) and named - {snapshot.group.id if snapshot.group else ""}:
                found = (snapshot.groups.find(name) for key, name in snapshot.groups.names().items() if key in named)
                groups = [group for group in found if group and snapshot.is_own(group)]
                instances.update(key for group in groups for key in instances_of(group.matching_rule))
        own = {interface.id: node.instance_id for node in snapshot.cluster.nodes for interface in node.interfaces}
        joined = [
            vnic_id for group in snapshot.security_groups if snapshot.has_mark(group.mark) for vnic_id in group.joined
        ]
        instances.update(own[vnic_id] for vnic_id in joined if vnic_id in own)
        if not instances:
            # If the controller may not read the VNIC's attachment, use the VNIC's ID in place of the instance's.
            instances.update(snapshot.cloud.compute.instance_of(vnic_id) or vnic_id for vnic_id in joined)
        return instances

    def existing(self, instances: Collection[str]) -> Collection[str]:
        """Return the instances that may still exist.

        OCI returns the same 404 for a deleted and a forbidden instance.
        """
        snapshot = self._snapshot
        own = self._snapshot.cluster.nodes[0].instance_id
        states = {key: snapshot.cloud.compute.instance_state(key) for key in instances}
        if None in states.values() and self._can_read_members(own):
            # A 404 means "deleted" here, except for an instance in another region, which this region's API cannot see.
            return [key for key, state in states.items() if _region(key) != _region(own) or state not in (None, *_GONE)]
        snapshot.unread.update(key for key, state in states.items() if state is None)
        return [key for key, state in states.items() if state not in _GONE]

    def _can_read_members(self, own: str) -> bool:
        """Return whether the controller can read the cluster's members, so that a 404 for one means it was deleted.

        That holds if the members were in the current nodes' compartment, and the node instance `own` is readable.
        """
        snapshot = self._snapshot
        is_here = own in snapshot.group_instances or any(
            map(snapshot.is_own, snapshot.policies_in(snapshot.settings["compartment_id"]))
        )
        return (is_here or not snapshot.group_instances) and snapshot.cloud.compute.instance_state(own) is not None

    def plan(self) -> Plan:
        snapshot = self._planned = self._snapshot
        self._snapshot = snapshot.refreshed()
        plan = Plan()
        permissions = plan.include(iam.plan(snapshot))
        plan.include(interfaces.plan(snapshot))
        vips = plan.include(addresses.plan(snapshot))
        public = plan.include(public_ips.plan(snapshot))
        plan.include(routes.plan(snapshot))
        plan.notes += self.unreadable_warnings
        plan.names |= _names(snapshot)
        unlisted = [
            snapshot.with_prefix(*location) for location in dict.fromkeys([*snapshot.unlisted, *public["unlisted"]])
        ]
        plan.result = {"vips": vips, "public": public["addresses"], "unlisted": list(filter(None, unlisted))}
        plan.result |= permissions
        return plan

    def security(self) -> dict[str, Any]:
        return security.view(self._planned)


def _names(snapshot: TenancySnapshot) -> dict[str, str]:
    names = {key: described("subnet", key, subnet.name) for key, subnet in snapshot.subnets.items()}
    for key, vnic in snapshot.vnics.items():
        details = (each if is_known(each) else None for each in (vnic.display_name, vnic.private_ip))
        names[key] = described("VNIC", key, *details)
    return names


def _region(ocid: str) -> list[str]:
    return ocid.split(".")[1:4]
