# SPDX-License-Identifier: GPL-3.0-or-later
"""The records of network security groups and security lists, and what they mean for a VNIC. Pure."""

from __future__ import annotations

import secrets
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field, replace
from ipaddress import ip_network
from typing import Literal

from lab.cloud.errors import invalid
from lab.cloud.names import COMPARTMENT_ID
from lab.cloud.records import Tags, find, new_etag, now
from lab.fabric.view import Admission
from lab.topology import Subnet

RULES_PER_GROUP = 120
RULES_PER_REQUEST = 25
GROUPS_PER_VNIC = 5
LISTS_PER_SUBNET = 5

Direction = Literal["INGRESS", "EGRESS"]
DIRECTIONS: tuple[Direction, ...] = ("INGRESS", "EGRESS")
PeerType = Literal["CIDR_BLOCK", "NETWORK_SECURITY_GROUP"]


@dataclass(frozen=True)
class SecurityRule:
    """`peer` is the source of a rule for ingress and the destination of one for egress: a CIDR, or a group's OCID.

    `protocol` is `all` or a number, `ports` the destination's (None: all of them), and `icmp` a type, or a type and a
    code. As in OCI, `is_stateless` stays None if the author of a group's rule has left it out.
    """

    direction: Direction
    protocol: str
    peer: str
    peer_type: PeerType
    ports: tuple[int, int] | None = None
    is_stateless: bool | None = False
    description: str | None = None
    source_ports: tuple[int, int] | None = None
    icmp: tuple[int, ...] = ()
    id: str = field(default_factory=lambda: secrets.token_hex(3).upper())
    time_created: str = field(default_factory=now)


@dataclass(frozen=True)
class NetworkSecurityGroup:
    """Its ETag guards the group, not the rules: their operations take none."""

    id: str
    name: str
    time_created: str
    rules: tuple[SecurityRule, ...] = ()
    freeform_tags: Tags = field(default_factory=dict)
    defined_tags: Tags = field(default_factory=dict)
    compartment_id: str = COMPARTMENT_ID
    etag: str = field(default_factory=new_etag)


Groups = Mapping[str, NetworkSecurityGroup]
Memberships = Mapping[str, str]
"""The groups of a VNIC: for the OCID of each, since when."""


@dataclass(frozen=True)
class SecurityList:
    id: str
    subnet: str
    rules: tuple[SecurityRule, ...]
    time_created: str
    etag: str = field(default_factory=new_etag)


def listed(subnet: Subnet) -> tuple[SecurityRule, ...]:
    """The rules of a topology's security list."""
    return tuple(
        SecurityRule(
            direction, r.protocol, str(r.peer), "CIDR_BLOCK", r.ports, r.stateless, None, r.source_ports, r.icmp
        )
        for direction, rules in zip(DIRECTIONS, (subnet.ingress, subnet.egress), strict=True)
        for r in rules
    )


def with_rules(group: NetworkSecurityGroup, rules: Iterable[SecurityRule], groups: Groups) -> NetworkSecurityGroup:
    """The group with these rules. Raises ApiError: 400 for too many, 404 when one names a group that is not there."""
    rules = tuple(rules)
    if len(rules) > RULES_PER_GROUP:
        raise invalid(f"Total security rules count {len(rules)} cannot be greater than {RULES_PER_GROUP}.")
    for rule in rules:
        # A rule that is there already may name a group that is gone.
        if rule.peer_type == "NETWORK_SECURITY_GROUP" and rule not in group.rules:
            find(groups, rule.peer)
    return replace(group, rules=rules)


def joined(current: Memberships, group_ids: Iterable[str], groups: Groups) -> Memberships:
    """A VNIC's groups when it is to be in exactly these. Raises ApiError: 400 for too many, 404 for an unknown one."""
    wanted = {find(groups, group_id).id: now() for group_id in group_ids}
    if len(wanted) > GROUPS_PER_VNIC:
        # Neither the code nor the text of this refusal is documented.
        raise invalid(f"A VNIC cannot be in more than {GROUPS_PER_VNIC} network security groups.")
    return {**wanted, **{group_id: since for group_id, since in current.items() if group_id in wanted}}


def admissions(
    rules: Iterable[SecurityRule], direction: Direction, memberships: Mapping[str, Memberships]
) -> tuple[Admission, ...]:
    """What these rules let pass in one direction, given the groups of every VNIC."""
    return tuple(
        Admission(
            ip_network(rule.peer)
            if rule.peer_type == "CIDR_BLOCK"
            else frozenset(vnic_id for vnic_id, groups in memberships.items() if rule.peer in groups),
            None if rule.protocol == "all" else int(rule.protocol),
            rule.ports,
            rule.source_ports,
            rule.icmp,
            bool(rule.is_stateless),
        )
        for rule in rules
        if rule.direction == direction
    )
