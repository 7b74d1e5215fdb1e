# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""Calls about network security groups: one small method for each, which uses our models."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from functools import partial
from typing import Any

from .._cloud.ownership import Mark
from .._cloud.security_group import Group
from .._peers import SELF
from .._security_rules import Ports, Rule, port_range
from .caller import Caller
from .errors import CloudError
from .marks import mark_of, marked

_AVAILABLE = "AVAILABLE"
_AT_ONCE = 25
_OPTIONS = {"6": "tcp_options", "17": "udp_options"}


@dataclass(frozen=True)
class VcnGroup(Group):
    """A group, and its VCN."""

    vcn_id: str = ""


def rule_of(rule: Rule, is_stateless: bool = False, source_ports: Ports = None, icmp: str | None = None) -> Rule:
    """Return a rule with what else tells rules apart here. The modules make only rules with the defaults."""
    more = {"description": rule.description, "is_stateless": is_stateless, "source_ports": port_range(source_ports)}
    return Rule(rule.direction, rule.protocol, rule.peer, rule.ports, rule.description, (*more.items(), ("icmp", icmp)))


class Security(Caller):
    """Network security groups. Every method raises CloudError; one that waits also raises ModuleError.

    :param oci: the SDK
    :param client: its VirtualNetworkClient
    """

    def groups(
        self, compartment_id: str, vcn_id: str | None, name: str | None = None, cluster: str | None = None
    ) -> list[VcnGroup]:
        """Return the groups of a compartment, optionally only those of a VCN, and with a name or a cluster's mark."""
        found = self._list(
            "ListNetworkSecurityGroups",
            "list_network_security_groups",
            compartment_id=compartment_id,
            lifecycle_state=_AVAILABLE,
            **({"vcn_id": vcn_id} if vcn_id else {}),
        )
        marks = {group.id: mark_of(group.freeform_tags or {}) for group in found}
        return [
            VcnGroup(g.id, g.display_name, self._rules(g.id), self._vnic_ids(g.id), marks[g.id], vcn_id=g.vcn_id)
            for g in found
            if name in (None, g.display_name) or ((mark := marks[g.id]) and mark.cluster == cluster)
        ]

    def set_mark(self, group_id: str, mark: Mark | None) -> None:
        """Replace or remove the mark of a group."""
        now = self._call("GetNetworkSecurityGroup", "get_network_security_group", group_id)
        tags = marked(now.data.freeform_tags or {}, mark)
        details = self._oci.core.models.UpdateNetworkSecurityGroupDetails(freeform_tags=tags)
        etag = now.headers.get("etag")
        self._call("UpdateNetworkSecurityGroup", "update_network_security_group", group_id, details, if_match=etag)

    def create_group(self, compartment_id: str, vcn_id: str, name: str, mark: Mark | None = None) -> str:
        """Create a group without rules, wait until it is available, and return its OCID."""
        details = self._oci.core.models.CreateNetworkSecurityGroupDetails(
            compartment_id=compartment_id, vcn_id=vcn_id, display_name=name, freeform_tags=marked({}, mark) or None
        )
        created = self._create("CreateNetworkSecurityGroup", "create_network_security_group", details).data
        seen = self._patience.until(
            f"network security group {name} to become {_AVAILABLE}",
            lambda: self._get(created.id),
            lambda group: group.lifecycle_state == _AVAILABLE,
        )
        return str(seen.id)

    def add_rules(self, group_id: str, rules: Sequence[Rule]) -> None:
        """Add new rules. The peer SELF stands for the group."""

        def details(there: Mapping[str, Rule], some: Sequence[Rule]) -> Any:
            missing = [_details(self._oci, r, group_id) for r in some if r not in there.values()]
            return missing and self._oci.core.models.AddNetworkSecurityGroupSecurityRulesDetails(security_rules=missing)

        self._change_rules("Add", group_id, rules, details)

    def remove_rules(self, group_id: str, rule_ids: Sequence[str]) -> None:
        """Remove rules. Succeeds if one of them is already gone."""

        def details(there: Mapping[str, Rule], some: Sequence[str]) -> Any:
            left = [key for key in some if key in there]
            return left and self._oci.core.models.RemoveNetworkSecurityGroupSecurityRulesDetails(security_rule_ids=left)

        self._change_rules("Remove", group_id, rule_ids, details)

    def _change_rules(
        self,
        verb: str,
        group_id: str,
        items: Sequence[Any],
        details: Callable[[Mapping[str, Rule], Sequence[Any]], Any],
    ) -> None:
        """Repeat only missing changes: an answer may be lost, and these operations have no retry token."""

        def once(some: Sequence[Any]) -> None:
            todo = details(self._rules(group_id), some)
            if todo:
                self._call(
                    f"{verb}NetworkSecurityGroupSecurityRules",
                    f"{verb.lower()}_network_security_group_security_rules",
                    group_id,
                    todo,
                    worth_it=lambda _: False,
                )

        for start in range(0, len(items), _AT_ONCE):
            some = items[start : start + _AT_ONCE]
            self._patience.call(partial(once, some), lambda error: error.kind == "retryable")

    def delete_group(self, group_id: str) -> None:
        """Delete a group. Succeeds if it is already gone."""
        self._delete(
            "DeleteNetworkSecurityGroup", "delete_network_security_group", group_id, self._get, worth_it=_may_be_deleted
        )

    def _get(self, group_id: str) -> Any:
        return self._call("GetNetworkSecurityGroup", "get_network_security_group", group_id).data

    def _rules(self, group_id: str) -> dict[str, Rule]:
        found = self._list(
            "ListNetworkSecurityGroupSecurityRules", "list_network_security_group_security_rules", group_id
        )
        return {rule.id: _rule(rule, group_id) for rule in found}

    def _vnic_ids(self, group_id: str) -> tuple[str, ...]:
        found = self._list("ListNetworkSecurityGroupVnics", "list_network_security_group_vnics", group_id)
        return tuple(vnic.vnic_id for vnic in found)


def _may_be_deleted(error: CloudError) -> bool:
    # The cloud may report VNICs in a group for a while after they were removed.
    return error.kind == "retryable" or error.code == "PreconditionFailed"


def _details(oci: Any, rule: Rule, group_id: str) -> Any:
    end = "source" if rule.direction == "ingress" else "destination"
    fields: dict[str, Any] = {
        end: group_id if rule.peer == SELF else rule.peer,
        f"{end}_type": "NETWORK_SECURITY_GROUP" if rule.peer == SELF else "CIDR_BLOCK",
    }
    if rule.ports:
        models = oci.core.models
        ports = models.PortRange(min=rule.ports[0], max=rule.ports[1])
        options = models.TcpOptions if rule.protocol == "6" else models.UdpOptions
        fields[_OPTIONS[rule.protocol]] = options(destination_port_range=ports)
    return oci.core.models.AddSecurityRuleDetails(
        direction=rule.direction.upper(), protocol=rule.protocol, description=rule.description, **fields
    )


def _rule(data: Any, group_id: str) -> Rule:
    peer = data.source if data.direction == "INGRESS" else data.destination
    options = data.tcp_options or data.udp_options
    ports, icmp = _range(options and options.destination_port_range), data.icmp_options
    return rule_of(
        Rule(data.direction.lower(), data.protocol, SELF if peer == group_id else peer, ports, data.description or ""),
        bool(data.is_stateless),
        _range(options and options.source_port_range),
        "/".join(str(number) for number in (icmp.type, icmp.code) if number is not None) if icmp else None,
    )


def _range(ports: Any) -> tuple[int, int] | None:
    return (ports.min, ports.max) if ports else None
