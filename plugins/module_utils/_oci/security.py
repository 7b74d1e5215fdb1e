# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Wrappers for the OCI API calls on network security groups and security lists."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial
from typing import Any

from .._cloud.ownership import Mark
from .._cloud.rule_sets import Rule, for_clients
from .._cloud.security_group import SecurityGroupState
from .._peers import SELF, is_peer_rule
from .._security_rules import Ports, SecurityRule, port_range
from .caller import Caller, none_if_not_found
from .errors import OciError
from .item import Item, is_known
from .marks import mark_of, marked

_AVAILABLE = "AVAILABLE"
_GONE = ("TERMINATING", "TERMINATED")
_AT_ONCE = 25
_ENDS = {"ingress": "source", "egress": "destination"}
_OPTIONS = {"6": "tcp_options", "17": "udp_options"}


@dataclass(frozen=True)
class VcnGroup(SecurityGroupState):
    """A network security group, with the OCIDs of its VCN and its compartment."""

    vcn_id: str = ""
    compartment_id: str = ""


def rule_of(
    rule: SecurityRule, is_stateless: bool = False, source_ports: Ports = None, icmp: str | None = None
) -> SecurityRule:
    """Return `rule` with the extra fields that distinguish rules in OCI. The modules only create the default values."""
    more = {"description": rule.description, "is_stateless": is_stateless, "source_ports": port_range(source_ports)}
    return SecurityRule(
        rule.direction, rule.protocol, rule.peer, rule.ports, rule.description, (*more.items(), ("icmp", icmp))
    )


def unconfirmed(wanted: Iterable[SecurityRule], existing: Collection[SecurityRule]) -> dict[SecurityRule, str]:
    """Return the wanted rules that exist except for a missing description or port range, with the missing field's name.

    Both fields are optional, so the response may have omitted them. Such a rule allows the traffic either way.
    """
    return {
        rule: field
        for rule in wanted
        for field, without in (
            ("description", replace(rule, description="")),
            ("udpOptions.destinationPortRange", replace(rule, ports=None)),
        )
        if rule not in existing and rule_of(without) in existing
    }


class SecurityApi(Caller):
    """Client for network security groups. Every method raises ApiError; `create_group` also raises ModuleError.

    :param client: the SDK's VirtualNetworkClient
    """

    def groups(
        self,
        compartment_id: str,
        vcn_id: str | None,
        name: str | None = None,
        cluster: str | None = None,
        joined: Collection[str] = (),
    ) -> list[VcnGroup]:
        """Return a compartment's network security groups, limited to one VCN if `vcn_id` is given.

        If `name` is given, return only the groups with that name or with the ownership tag of `cluster`.

        :param joined: groups that count in any compartment, if they have the ownership tag
        """
        found = self._list(
            "ListNetworkSecurityGroups",
            "list_network_security_groups",
            compartment_id=compartment_id,
            **({"vcn_id": vcn_id} if vcn_id else {}),
        )
        others = sorted(set(joined) - {each.get("id") for each in found})
        elsewhere = [item for key in others if (item := self._if_marked(key, cluster))]
        groups = []
        for listed in (each for each in [*found, *elsewhere] if each.get("lifecycle_state") not in _GONE):
            item = self._completed(listed, "GetNetworkSecurityGroup", "get_network_security_group")
            key = item.require("id")
            tags = item.get_or_unknown("freeform_tags")
            own_name = item.get_or_unknown("display_name")
            is_named = name is None or (is_known(own_name) and own_name == name)
            # If the tags are missing, skip the group only if it lacks cluster rules: it could be our group, renamed.
            if not (is_named or is_known(tags) or any(is_peer_rule(r.shown()) for r in self._rules(key).values())):
                continue
            mark = mark_of(tags)
            if is_named or (mark and mark.cluster == cluster):
                shown = own_name if is_known(own_name) else ""
                vcn = vcn_id or item.require("vcn_id")
                group = VcnGroup(key, shown, self._rules(key), self._vnic_ids(key), mark, vcn_id=vcn)
                groups.append(replace(group, compartment_id=listed.get("compartment_id") or ""))
        return groups

    def _if_marked(self, group_id: str, cluster: str | None) -> Item | None:
        item = none_if_not_found(lambda: self._get(group_id))
        mark = mark_of(item.get("freeform_tags") or {}) if item else None
        return item if mark and mark.cluster == cluster else None

    def vcn_of(self, group_id: str) -> str:
        """Return the OCID of a group's VCN."""
        return str(self._get(group_id).require("vcn_id"))

    def list_rules(self, list_id: str) -> tuple[str, list[Rule]]:
        """Return the name and the rules of a security list."""
        item = self._item("GetSecurityList", "get_security_list", list_id)
        rules = [_admitting(rule, side) for side in _ENDS for rule in item.parts(f"{side}_security_rules")]
        return item.get("display_name") or "", rules

    def group_rules(self, group_id: str, nodes: Collection[str]) -> tuple[str, list[Rule]]:
        """Return the name of a group, and its rules for others than the VNICs in `nodes`."""
        # A rule that names a deleted group is not valid.
        valid = (rule for rule in self._listed_rules(group_id) if rule.get("is_valid") is not False)
        rules = [_admitting(rule, rule.require("direction").lower()) for rule in valid]
        members = self._vnic_ids(group_id) if any(rule.peer == group_id for rule in rules) else ()
        return self._get(group_id).get("display_name") or "", for_clients(rules, group_id, members, nodes)

    def set_mark(self, group_id: str, mark: Mark | None) -> None:
        """Replace the group's ownership tag, or remove it if `mark` is None."""
        now = self._get(group_id)
        details = self._oci.core.models.UpdateNetworkSecurityGroupDetails(
            freeform_tags=marked(now.require("freeform_tags"), mark)
        )
        self._call("UpdateNetworkSecurityGroup", "update_network_security_group", group_id, details, if_match=now.etag)

    def create_group(self, compartment_id: str, vcn_id: str, name: str, mark: Mark | None = None) -> str:
        """Create a group without rules, wait until it is available, and return its OCID."""
        details = self._oci.core.models.CreateNetworkSecurityGroupDetails(
            compartment_id=compartment_id, vcn_id=vcn_id, display_name=name, freeform_tags=marked({}, mark) or None
        )
        key: str = self._create("CreateNetworkSecurityGroup", "create_network_security_group", details).require("id")
        self._retry.poll(
            f"network security group {name} to become {_AVAILABLE}",
            lambda: self._get(key),
            lambda group: group.require("lifecycle_state") == _AVAILABLE,
        )
        return key

    def add_rules(self, group_id: str, rules: Sequence[SecurityRule]) -> None:
        """Add the rules that the group lacks. The peer SELF means the group itself."""

        def details(existing: Mapping[str, SecurityRule], some: Sequence[SecurityRule]) -> Any:
            missing = [_details(self._oci, r, group_id) for r in some if r not in existing.values()]
            return missing and self._oci.core.models.AddNetworkSecurityGroupSecurityRulesDetails(security_rules=missing)

        self._change_rules("Add", group_id, rules, details)

    def remove_rules(self, group_id: str, rule_ids: Sequence[str]) -> None:
        """Remove rules by ID, skipping any that are already gone."""

        def details(existing: Mapping[str, SecurityRule], some: Sequence[str]) -> Any:
            left = [key for key in some if key in existing]
            return left and self._oci.core.models.RemoveNetworkSecurityGroupSecurityRulesDetails(security_rule_ids=left)

        self._change_rules("Remove", group_id, rule_ids, details)

    def _change_rules(
        self,
        verb: str,
        group_id: str,
        items: Sequence[Any],
        details: Callable[[Mapping[str, SecurityRule], Sequence[Any]], Any],
    ) -> None:
        """Add or remove rules in batches.

        These operations have no retry token and a response may be lost, so each attempt reads the rules again and sends
        only the changes that are still missing.
        """

        def once(some: Sequence[Any]) -> None:
            todo = details(self._rules(group_id), some)
            if todo:
                self._call(
                    f"{verb}NetworkSecurityGroupSecurityRules",
                    f"{verb.lower()}_network_security_group_security_rules",
                    group_id,
                    todo,
                    should_retry=lambda _: False,
                )

        for start in range(0, len(items), _AT_ONCE):
            some = items[start : start + _AT_ONCE]
            self._retry.call(partial(once, some), lambda error: error.kind == "retryable")

    def delete_group(self, group_id: str) -> None:
        """Delete a group. Succeeds if it is already gone."""
        self._delete(
            "DeleteNetworkSecurityGroup",
            "delete_network_security_group",
            group_id,
            self._get,
            should_retry=_may_be_deleted,
        )

    def _get(self, group_id: str) -> Item:
        return self._item("GetNetworkSecurityGroup", "get_network_security_group", group_id)

    def _rules(self, group_id: str) -> dict[str, SecurityRule]:
        return {rule.require("id"): _rule(rule, group_id) for rule in self._listed_rules(group_id)}

    def _listed_rules(self, group_id: str) -> list[Item]:
        return self._list(
            "ListNetworkSecurityGroupSecurityRules", "list_network_security_group_security_rules", group_id
        )

    def _vnic_ids(self, group_id: str) -> tuple[str, ...]:
        found = self._list("ListNetworkSecurityGroupVnics", "list_network_security_group_vnics", group_id)
        return tuple(vnic.require("vnic_id") for vnic in found)


def _may_be_deleted(error: OciError) -> bool:
    # Retry PreconditionFailed: OCI may still count VNICs as members for a while after they were removed.
    return error.kind == "retryable" or error.code == "PreconditionFailed"


def _details(oci: Any, rule: SecurityRule, group_id: str) -> Any:
    end = _ENDS[rule.direction]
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
        direction=rule.direction.upper(), protocol=rule.protocol, description=rule.description or None, **fields
    )


def _rule(item: Item, group_id: str) -> SecurityRule:
    # Use `get` first, so that a direction unknown to the SDK is no error: the rule just matches none of ours.
    direction = item.get("direction") or item.require("direction")
    end = _ENDS.get(direction.lower())
    peer = item.require(end) if end else ""
    ports, source_ports = _port_ranges(item)
    icmp = item.part("icmp_options")
    protocol = item.require("protocol")
    description = item.get("description") or ""
    return rule_of(
        SecurityRule(direction.lower(), protocol, SELF if peer == group_id else peer, ports, description),
        bool(item.get("is_stateless")),
        source_ports,
        "/".join(str(number) for number in map(icmp.get, ("type", "code")) if number is not None) if icmp else None,
    )


def _admitting(item: Item, direction: str) -> Rule:
    """Parse a rule of a security list or a group for the verdict."""
    peer = item.require(_ENDS[direction])
    return Rule(direction, item.require("protocol"), peer, *_port_ranges(item), bool(item.get("is_stateless")))


def _port_ranges(item: Item) -> tuple[Ports, Ports]:
    """Return the destination ports and the source ports of a rule."""
    options = item.part("tcp_options") or item.part("udp_options")
    ports, source_ports = (_range(options and options.part(f"{each}_port_range")) for each in ("destination", "source"))
    return ports, source_ports


def _range(ports: Item | None) -> Ports:
    return (ports.require("min"), ports.require("max")) if ports else None
