# SPDX-License-Identifier: GPL-3.0-or-later
"""Create a topology's objects in Neutron: networks, a router, security groups, and the ports of all instances."""

from __future__ import annotations

import uuid
from ipaddress import IPv4Interface

from openstack.network.v2.network import Network

from lab.openstack.instances import launch
from lab.openstack.metadata import Nic, Server
from lab.openstack.plane import Plane
from lab.topology import Instance, Subnet, Topology

_EXTERNAL = "203.0.113.0/24"


def provision(plane: Plane, shape: Topology) -> dict[str, Server]:
    """Create the topology's objects in Neutron. Return the nodes and clients, by each of their addresses."""
    networks = {subnet.name: _network(plane, subnet) for subnet in shape.subnets}
    _connect(plane, [networks[subnet.name] for subnet in shape.subnets if not subnet.provider])
    groups = {subnet.name: _group(plane, subnet) for subnet in shape.subnets}
    servers = (_server(plane, shape, instance, networks, groups) for instance in shape.instances)
    return {str(nic.address.ip): server for server in servers for nic in server.nics}


def _network(plane: Plane, subnet: Subnet) -> Network:
    """Create a subnet's network: a project network, or a provider network that is shared with all projects."""
    owner = plane.connect("admin" if subnet.provider else "member").network
    shared = {"is_shared": True, **_physical(subnet.name)} if subnet.provider else {}
    network = owner.create_network(name=subnet.name, **shared)
    owner.create_subnet(
        name=subnet.name, network_id=network.id, ip_version=4, cidr=str(subnet.cidr), gateway_ip=str(subnet.gateway),
        dns_nameservers=[str(subnet.gateway)], is_dhcp_enabled=False,
    )  # fmt: skip
    return network


def _physical(name: str) -> dict[str, str]:
    return {"provider_network_type": "flat", "provider_physical_network": name}


def _connect(plane: Plane, networks: list[Network]) -> None:
    """Create a router between the project's networks, with an external network for floating IPs."""
    admin = plane.connect("admin").network
    member = plane.connect("member").network
    public = admin.create_network(name="public", is_router_external=True, **_physical("public"))
    admin.create_subnet(name="public", network_id=public.id, ip_version=4, cidr=_EXTERNAL, is_dhcp_enabled=False)
    router = member.create_router(name="gateway", external_gateway_info={"network_id": public.id})
    for network in networks:
        for subnet in member.subnets(network_id=network.id):
            member.add_interface_to_router(router, subnet=subnet.id)


def _group(plane: Plane, subnet: Subnet) -> str:
    """Create the security group for all ports of a subnet, with the topology's ingress rules. Return its ID."""
    member = plane.connect("member").network
    group = member.create_security_group(name=subnet.name)
    for rule in subnet.group_rules:
        low, high = rule.ports or (None, None)
        member.create_security_group_rule(
            security_group_id=group.id, direction="ingress", ether_type="IPv4", remote_ip_prefix=str(rule.peer),
            protocol=None if rule.protocol == "all" else rule.protocol, port_range_min=low, port_range_max=high,
        )  # fmt: skip
    return str(group.id)


def _server(
    plane: Plane, shape: Topology, instance: Instance, networks: dict[str, Network], groups: dict[str, str]
) -> Server:
    # Derive the server's ID from names rather than at random, so that it stays the same when the lab is rebuilt.
    device_id = str(uuid.uuid5(uuid.NAMESPACE_DNS, f"{instance.name}.{shape.name}"))
    nics = []
    for vnic in instance.vnics:
        subnet = shape.subnet(vnic.subnet)
        network = networks[vnic.subnet]
        port = launch(
            plane, network, str(vnic.address), device_id=device_id, mac_address=vnic.mac,
            security_group_ids=[groups[vnic.subnet]],
        )  # fmt: skip
        address = IPv4Interface((vnic.address, subnet.cidr.prefixlen))
        nics.append(Nic(port.id, network.id, vnic.mac, address, str(subnet.gateway)))
    project = plane.connect("member").current_project_id
    assert project
    return Server(device_id, instance.name, project, nics)
