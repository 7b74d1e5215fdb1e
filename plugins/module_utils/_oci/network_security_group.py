# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Adapter between OCI's network security groups and the cloud-neutral security group planner."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from functools import partial

from .._cloud.ownership import Mark
from .._cloud.security_group import SecurityGroupState
from .._security_rules import SecurityRule
from .caller import none_if_not_found
from .records import GROUPS_PER_VNIC
from .session import OciSession

MAX_RULES = 120


@dataclass(frozen=True)
class OciSecurityGroups:
    """Implements `SecurityGroupApi` for one VCN in one compartment. Members are VNIC OCIDs."""

    cloud: OciSession
    compartment_id: str
    vcn_id: str

    def create(self, name: str, mark: Mark | None) -> None:
        self.cloud.security.create_group(self.compartment_id, self.vcn_id, name, mark)

    def set_mark(self, group: SecurityGroupState, mark: Mark | None) -> None:
        self.cloud.security.set_mark(group.id, mark)

    def add_rules(self, group: SecurityGroupState, rules: Sequence[SecurityRule]) -> None:
        self.cloud.security.add_rules(group.id, rules)

    def remove_rules(self, group: SecurityGroupState, rule_ids: Sequence[str]) -> None:
        self.cloud.security.remove_rules(group.id, rule_ids)

    def join(self, group: SecurityGroupState, member: str) -> None:
        vnic = self.cloud.network.vnic(member)
        self.cloud.network.update_vnic(vnic, {"nsg_ids": [*vnic.group_ids, group.id]})

    def leave(self, group: SecurityGroupState, member: str) -> None:
        vnic = self.cloud.network.vnic(member)
        self.cloud.network.update_vnic(vnic, {"nsg_ids": [key for key in vnic.group_ids if key != group.id]})

    def delete(self, group: SecurityGroupState) -> None:
        self.cloud.security.delete_group(group.id)

    def obstacle(self, member: str, joins: int) -> str:
        """Return an error if a joining VNIC would be in too many groups; otherwise ""."""
        return too_many_groups(member, len(self.cloud.network.vnic(member).group_ids), joins) if joins else ""


def too_many_groups(vnic_id: str, count: int, joins: int) -> str:
    """Return an error if a VNIC that is in `count` groups has no room for `joins` more; otherwise ""."""
    expected = f"expected each VNIC in at most {GROUPS_PER_VNIC} network security groups"
    more = f", and needs room for {joins}" if joins > 1 else ""
    return f"vnic_ids: {expected}; {vnic_id} is in {count} others{more}" if count + joins > GROUPS_PER_VNIC else ""


def foreign_groups(cloud: OciSession, label: str, group_ids: Iterable[str], subnet_id: str) -> Iterator[str]:
    """Yield an error for each group that a VNIC in this subnet cannot join. `label` names the entry with `nsg_ids`."""
    for key in group_ids:
        vcn_id = none_if_not_found(partial(cloud.security.vcn_of, key))
        expected = cloud.network.subnet(subnet_id).vcn_id
        if vcn_id != expected:
            found = (
                f"this one is in {vcn_id}" if vcn_id else "this one does not exist, or the controller may not read it"
            )
            yield f"{label}.nsg_ids = {key!r}: expected a network security group of the VCN {expected}; {found}"
