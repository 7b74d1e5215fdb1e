# SPDX-License-Identifier: GPL-3.0-or-later
"""Network security groups and security lists, and the traffic that their rules allow a VNIC. No side effects."""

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
    """A security rule. `peer` is its source (ingress) or destination (egress): a CIDR, or a group's OCID.

    `protocol` is `all` or a number. `ports` are the destination ports, or None for all. `icmp` is a type, or a type and
    a code. As in OCI, `is_stateless` stays None if the request for a group's rule has left it out.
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
    """A network security group. Its ETag does not cover the rules, whose operations accept no ETag."""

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
"""The security groups of a VNIC: maps each group's OCID to the time at which the VNIC joined."""


@dataclass(frozen=True)
class SecurityList:
    id: str
    subnet: str
    rules: tuple[SecurityRule, ...]
    time_created: str
    etag: str = field(default_factory=new_etag)


def listed(subnet: Subnet) -> tuple[SecurityRule, ...]:
    """Return the rules of a subnet's security list, as the topology defines them."""
    return tuple(
        SecurityRule(
            direction, r.protocol, str(r.peer), "CIDR_BLOCK", r.ports, r.stateless, None, r.source_ports, r.icmp
        )
        for direction, rules in zip(DIRECTIONS, (subnet.ingress, subnet.egress), strict=True)
        for r in rules
    )


def with_rules(group: NetworkSecurityGroup, rules: Iterable[SecurityRule], groups: Groups) -> NetworkSecurityGroup:
    """Return the group with these rules. Raises ApiError: 400 for too many, 404 if one names an unknown group."""
    rules = tuple(rules)
    if len(rules) > RULES_PER_GROUP:
        raise invalid(f"Total security rules count {len(rules)} cannot be greater than {RULES_PER_GROUP}.")
    for rule in rules:
        # An existing rule may refer to a deleted group.
        if rule.peer_type == "NETWORK_SECURITY_GROUP" and rule not in group.rules:
            find(groups, rule.peer)
    return replace(group, rules=rules)


def joined(current: Memberships, group_ids: Iterable[str], groups: Groups) -> Memberships:
    """Return a VNIC's security group memberships after setting them to `group_ids`. Existing ones keep their join time.

    Raises ApiError: 400 for too many groups, 404 for an unknown group.
    """
    wanted = {find(groups, group_id).id: now() for group_id in group_ids}
    if len(wanted) > GROUPS_PER_VNIC:
        # Oracle documents neither the code nor the message of this error.
        raise invalid(f"A VNIC cannot be in more than {GROUPS_PER_VNIC} network security groups.")
    return {**wanted, **{group_id: since for group_id, since in current.items() if group_id in wanted}}


def admissions(
    rules: Iterable[SecurityRule], direction: Direction, memberships: Mapping[str, Memberships]
) -> tuple[Admission, ...]:
    """Convert the ingress or egress security rules to the format of the lab's emulated network.

    `memberships` resolves a rule that names a security group to that group's VNICs.
    """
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
