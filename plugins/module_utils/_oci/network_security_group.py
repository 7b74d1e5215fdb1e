# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""Adapter between OCI's network security groups and the cloud-neutral security group planner."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from .._cloud.ownership import Mark
from .._cloud.security_group import SecurityGroupState
from .._security_rules import SecurityRule
from .session import OciSession

MAX_RULES = 120
_GROUPS_PER_VNIC = 5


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

    def obstacle(self, member: str, joins: bool) -> str:
        """Return an error if a joining VNIC is already in the maximum number of groups; otherwise ""."""
        count = len(self.cloud.network.vnic(member).group_ids) if joins else 0
        expected = f"expected each VNIC in at most {_GROUPS_PER_VNIC} network security groups"
        return f"vnic_ids: {expected}; {member} is in {count} others" if count >= _GROUPS_PER_VNIC else ""
