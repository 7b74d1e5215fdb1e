# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Identify a cluster's instances from the Neutron ports of their project.

Nova is not queried, because the documented credential has no access to it. Ports are enough, since a deleted server has
no attached port.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace

from .._cloud.cluster import ClusterSpec, InterfaceSpec, NodeSpec
from .._cloud_errors import PlanError
from .address_pair import allowed
from .neutron import Neutron
from .nodes import added_pairs, node_of
from .port import NodePort
from .resources import NeutronPort


def node_port(node: NodeSpec, interface: InterfaceSpec) -> NodePort:
    """Return the lookup key for the Neutron port of a node's interface."""
    return NodePort(interface.address, node.instance_id.lower(), interface.mac.lower())


def identify(neutron: Neutron, cluster: ClusterSpec) -> tuple[ClusterSpec, list[str]]:
    """Return the cluster with each node's instance ID filled in from its port, and the ports' project IDs.

    Raises PlanError if no port is found.
    """
    lookups = [node_port(node, node.interfaces[0]) for node in cluster.nodes]
    visible = neutron.node_ports(lookups)
    found = visible.find(lookups)
    if not found:
        raise PlanError(visible.problems)
    nodes = [
        replace(node, instance_id=next((port.device_id for port in found if own.matches(port)), own.instance_id))
        for node, own in zip(cluster.nodes, lookups, strict=True)
    ]
    # Callers filter by these projects: an administrator sees all projects, where clusters may have the same name.
    return replace(cluster, nodes=nodes), list(dict.fromkeys(port.project_id for port in found))


def tagged_ports(cluster: ClusterSpec, ports: Iterable[NeutronPort]) -> dict[str, NeutronPort]:
    """Return the ports that the cluster has tagged as its nodes' ports, by ID.

    The ports of another cluster with the same name in the project are excluded by their different network or VIPs.
    """
    ports, instances = list(ports), {*cluster.former, *(node.instance_id for node in cluster.nodes), ""}
    networks = {port.network_id for port in ports if port.device_id and port.device_id in instances}
    addresses = {vip.address for vip in cluster.vips}

    def is_near(port: NeutronPort) -> bool:
        pairs = added_pairs(port, cluster.name)
        return port.network_id in networks and (not pairs or not addresses.isdisjoint(allowed(port)))

    return {p.id: p for p in ports if node_of(p, cluster.name) and (p.device_id in instances or is_near(p))}


def with_history(cluster: ClusterSpec, ports: Iterable[NeutronPort]) -> ClusterSpec:
    """Return the cluster with `former` and `omitted` extended by the instances that only port tags record.

    The nodes' own records are not enough, because a node may not know its instance ID.
    """
    named = {p.device_id: node_of(p, cluster.name) or "" for p in tagged_ports(cluster, ports).values() if p.device_id}
    own = {node.instance_id for node in cluster.nodes}
    names = {node.name for node in cluster.nodes}
    if own.isdisjoint(named):
        return cluster
    gone = {key: name for key, name in named.items() if key not in own and key not in cluster.former}
    former = [key for key, name in gone.items() if name in names or name in cluster.former]
    omitted = {key: name for key, name in gone.items() if key not in former}
    return replace(cluster, former=[*cluster.former, *former], omitted={**omitted, **cluster.omitted})
