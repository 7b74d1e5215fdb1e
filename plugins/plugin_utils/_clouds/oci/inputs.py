# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""What the role tells a plan."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any


@dataclass(frozen=True)
class Inputs:
    """The options of the action `oci_plan`, which documents them. Each step gets only those that it needs.

    :param node: the node on whose behalf the controller works
    :param vnics: the fact ``cloudvip_vnic`` of each node
    :param failures: what `cloudvip doctor` has found on the nodes
    """

    node: str
    vnics: Mapping[str, Mapping[str, Any]]
    check_mode: bool = False
    failures: Sequence[Mapping[str, Any]] = ()
    model: Mapping[str, Any] = field(default_factory=dict)
    cluster: str = ""
    engine: str = ""
    pods: object = None
    tenancy_id: str = ""
    compartment_id: str = ""
    instance_ids: Sequence[str] = ()
    dynamic_group: str = ""
    domain: str | None = None
    policy: str = ""
    whole_verbs: bool = False
    security: bool = True
    security_group: str = ""
    dynamic_group_id: str | None = None
    compartments: Sequence[str] | None = None
    private_ips: Mapping[str, Mapping[str, Any]] = field(default_factory=dict)
    security_rules: Sequence[Mapping[str, Any]] = ()

    @property
    def own_vnics(self) -> Sequence[Mapping[str, Any]]:
        """The VNICs of `node`."""
        vnics: Sequence[Mapping[str, Any]] = self.vnics[self.node]["vnics"]
        return vnics

    @property
    def security_options(self) -> dict[str, Any]:
        """The options that name the network security group and its members, the nodes' primary VNICs."""
        members = [fact["vnics"][0]["vnic_id"] for fact in self.vnics.values()]
        return {"name": self.security_group, "compartment_id": self.compartment_id, "vnic_ids": members}
