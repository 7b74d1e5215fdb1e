# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Find conflicts between the clusters of an inventory."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from .._base.problems import Problems
from .._model import present_vips
from .._model.vips import VipEntry
from .clusters import nodes_of


@dataclass(frozen=True)
class ClusterResources:
    """A cluster's name, VIPs and machines, which no other cluster may use.

    :param facts: the ``cloudvip_vnic`` fact of each node that has one
    """

    name: str
    vips: Sequence[VipEntry]
    facts: Mapping[str, Mapping[str, Any]]

    @classmethod
    def of(cls, name: str, nodes: Sequence[str], hostvars: Mapping[str, Mapping[str, Any]]) -> ClusterResources:
        """Read a cluster's resources from its nodes' variables. The VIPs are taken from the first node."""
        variables = {node: hostvars[node] for node in nodes}
        vips = present_vips(variables[nodes[0]], name, nodes)
        facts = {node: (own.get("ansible_facts") or {}).get("cloudvip_vnic") for node, own in variables.items()}
        return cls(name, vips, {node: fact for node, fact in facts.items() if fact})


def between_clusters(
    nodes: Sequence[str],
    hostvars: Mapping[str, Mapping[str, Any]],
    groups: Mapping[str, Sequence[str]],
    hosts: Sequence[str],
) -> list[str]:
    """Return the conflicts between the clusters of `nodes` and earlier clusters, so each pair is compared once.

    :param hosts: the hosts of all clusters, in a fixed order
    """
    problems: list[str] = []
    earlier: list[ClusterResources] = []
    seen: set[str] = set()
    for host in hosts:
        if host in seen:
            continue
        name, members = nodes_of(host, hostvars, groups)
        # remove_node.yml leaves its node in the play, but not among the cluster's nodes.
        if host not in members and seen.issuperset(members):
            continue
        seen.update([host, *members])
        cluster = ClusterResources.of(name, members, hostvars)
        if any(member in nodes for member in (host, *members)):
            problems += conflicts_with(cluster, earlier)
        earlier.append(cluster)
    return problems


def conflicts_with(own: ClusterResources, earlier: Sequence[ClusterResources]) -> list[str]:
    """Return a message for each machine, name, address or route of `own` that is already in use elsewhere."""
    problems = Problems()
    instances = {_machine(fact): node for other in earlier for node, fact in other.facts.items()}
    for node, fact in own.facts.items():
        first_node = instances.setdefault(_machine(fact), node)
        if first_node != node:
            expectation = f"a machine of its own; it is the same instance as {first_node}: check ansible_host of both"
            problems.add(f"instance of {node}", _machine(fact), expectation)
    for other in earlier:
        if other.name != own.name and other.name.lower() == own.name.lower():
            expectation = f"a name that differs from '{other.name}' in more than its case, which the cloud ignores"
            problems.add("name of a cluster", own.name, expectation)
        for vip in own.vips:
            for other_vip in other.vips:
                _compare(own, vip, other, other_vip, problems)
    return problems.messages


def _machine(fact: Mapping[str, Any]) -> str:
    """Return a machine's unique ID: that of a cloud's instance, or else all its MAC addresses.

    One MAC address is not enough: under Vagrant, all machines of a box have the same on their NAT interface.
    """
    macs = [interface["mac"] for interface in fact.get("vnics", ())]
    return ", ".join(dict.fromkeys(macs)) if fact["instance_id"] in (None, "", *macs) else str(fact["instance_id"])


def _compare(
    own: ClusterResources, vip: VipEntry, other: ClusterResources, other_vip: VipEntry, problems: Problems
) -> None:
    label, owner = f"VIP '{vip.name}' of cluster '{own.name}'", f"'{other_vip.name}' of cluster '{other.name}'"
    # Compare addresses only for PODs, which have a subnet ID. For other VIPs only the cloud knows whether the subnets
    # are the same, because two VCNs may use the same CIDR.
    if vip.address == other_vip.address and vip.subnet_id and vip.subnet_id == other_vip.subnet_id:
        expectation = f"an address of its own; {owner} has it too, and each would take it from the other"
        problems.add(f"address of {label}", str(vip.address), expectation)
    if vip.public_ip and other_vip.public_ip and vip.display_name == other_vip.display_name:
        expectation = f"a name of its own, by which its public IP is found; {owner} has it too"
        problems.add(f"display_name of {label}", vip.display_name, expectation)
    for route in set(vip.routes) & set(other_vip.routes):
        expectation = f"one VIP per table and destination; {owner} has it too"
        problems.add(f"routes of {label}", f"{route.destination} in {route.route_table_id}", expectation)
