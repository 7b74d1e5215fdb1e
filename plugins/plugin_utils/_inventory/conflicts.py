# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Find conflicts between the clusters of an inventory."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import cache, partial
from typing import Any, NamedTuple

from .._base.problems import Problems
from .._model import present_vips
from .._model.vips import VipEntry
from .clusters import nodes_of


class _UniqueValue(NamedTuple):
    """A value of a VIP's key that no other cluster may have. `expectation` has a placeholder for the other VIP."""

    key: str
    value: str
    expectation: str
    subnet_id: str = ""


@dataclass(frozen=True)
class ClusterResources:
    """A cluster's name, VIPs and machines, which no other cluster may use.

    :param read_vips: is called only if there is another cluster, because thousands of networks take a second
    :param facts: the ``cloudvip_vnic`` fact of each node that has one
    """

    name: str
    read_vips: Callable[[], Sequence[VipEntry]]
    facts: Mapping[str, Mapping[str, Any]]

    @classmethod
    def of(cls, name: str, nodes: Sequence[str], hostvars: Mapping[str, Mapping[str, Any]]) -> ClusterResources:
        """Read a cluster's resources from its nodes' variables. The VIPs are taken from the first node."""
        variables = {node: hostvars[node] for node in nodes}
        read_vips = cache(partial(present_vips, variables[nodes[0]], name, nodes))
        facts = {node: (own.get("ansible_facts") or {}).get("cloudvip_vnic") for node, own in variables.items()}
        return cls(name, read_vips, {node: fact for node, fact in facts.items() if fact})


def between_clusters(
    nodes: Sequence[str],
    hostvars: Mapping[str, Mapping[str, Any]],
    groups: Mapping[str, Sequence[str]],
    hosts: Sequence[str],
) -> list[str]:
    """Return the conflicts between the clusters of `nodes` and earlier clusters, so each pair is compared once.

    :param nodes: the hosts that are still in the play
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
        owners = {unique: vip.name for vip in other.read_vips() for unique in _unique_values(vip)}
        for vip in own.read_vips():
            for unique in (each for each in _unique_values(vip) if each in owners):
                expectation = unique.expectation.format(f"'{owners[unique]}' of cluster '{other.name}'")
                problems.add(f"{unique.key} of VIP '{vip.name}' of cluster '{own.name}'", unique.value, expectation)
    return problems.messages


def _machine(fact: Mapping[str, Any]) -> str:
    """Return a machine's unique ID: that of a cloud's instance, or else all its MAC addresses.

    One MAC address is not enough: under Vagrant, all machines of a box have the same on their NAT interface.
    """
    macs = [interface["mac"] for interface in fact.get("vnics", ())]
    return ", ".join(dict.fromkeys(macs)) if fact["instance_id"] in (None, "", *macs) else str(fact["instance_id"])


def _unique_values(vip: VipEntry) -> Iterator[_UniqueValue]:
    # Compare addresses only for PODs, which have a subnet ID. For other VIPs only the cloud knows whether the subnets
    # are the same, because two VCNs may use the same CIDR.
    if vip.subnet_id:
        expectation = "an address of its own; {} has it too, and each would take it from the other"
        yield _UniqueValue("address", str(vip.address), expectation, vip.subnet_id)
    if vip.public_ip:
        expectation = "a name of its own, by which its public IP is found; {} has it too"
        yield _UniqueValue("display_name", vip.display_name, expectation)
    for route in vip.routes:
        expectation = "one VIP per table and destination; {} has it too"
        yield _UniqueValue("routes", f"{route.destination} in {route.route_table_id}", expectation)
