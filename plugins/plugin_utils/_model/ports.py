# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Find the interface that serves a VIP on each node: the one whose network contains the address, or a named one."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from ipaddress import IPv4Address, IPv4Interface, IPv6Interface, IPv6Network, ip_address, ip_interface, ip_network
from typing import TYPE_CHECKING, Any, NamedTuple

from .._base.problems import Problems
from .._clouds import CLOUDS
from .._clouds.record import CloudRecord
from .._engines import engine_named
from .addresses import Address, Network, octal
from .interfaces import own_interfaces

if TYPE_CHECKING:
    from .._base.settings import Settings
    from .vips import VipEntry


@dataclass(frozen=True)
class Port:
    """A node's network interface, with its cloud ID, its addresses and its Linux name.

    :param id: the interface's ID in the cloud
    :param others: on a host outside of a cloud, the interface's addresses in further subnets
    :param routed: for an interface with only a /32, the networks around it, which it reaches through a gateway
    :param further: the other blocks of a cloud's subnet, in which the node has no address and to which it has no route
    """

    id: str
    mac: str
    address: Address
    subnet: Network
    gateway: IPv4Address | None
    interface: str | None
    ipv6_subnet: IPv6Network | None = None
    others: tuple[IPv4Interface | IPv6Interface, ...] = ()
    routed: tuple[Network, ...] = ()
    further: tuple[Network, ...] = ()

    def networks(self, version: int) -> list[Network]:
        """Return the port's subnets of one IP version (4 or 6)."""
        every = dict.fromkeys([self.subnet, self.ipv6_subnet, *(own.network for own in self.others), *self.further])
        return [network for network in every if network and network.version == version]

    def network_of(self, address: Address) -> Network | None:
        """Return the port's smallest network that contains the address, if there is one."""
        containing = (network for network in self.networks(address.version) if address in network)
        return max(containing, key=lambda network: network.prefixlen, default=None)

    def reaches(self, address: Address) -> bool:
        """Return whether an address is in one of the port's subnets, or in a network around its /32."""
        return self.network_of(address) is not None or any(address in network for network in self.routed)

    @classmethod
    def from_fact(cls, fact: Mapping[str, Any]) -> Port:
        """Read one entry of the ``vnics`` list of the ``cloudvip_vnic`` fact."""
        return cls(
            id=str(fact["vnic_id"]),
            mac=str(fact["mac"]),
            address=ip_address(str(fact["private_ip"])),
            subnet=ip_network(str(fact["subnet_cidr"])),
            gateway=IPv4Address(str(fact["virtual_router_ip"])) if fact["virtual_router_ip"] else None,
            interface=None if fact["interface"] is None else str(fact["interface"]),
            ipv6_subnet=IPv6Network(fact["ipv6_subnet_cidr"]) if fact.get("ipv6_subnet_cidr") else None,
            others=tuple(ip_interface(str(own)) for own in fact.get("other_addresses") or ()),
            routed=tuple(ip_network(str(network)) for network in fact.get("routed_networks") or ()),
            further=tuple(ip_network(str(block)) for block in fact.get("further_cidrs") or ()),
        )


def read_ports(settings: Settings, problems: Problems) -> dict[str, list[Port]]:
    """Return each node's ports from its ``cloudvip_vnic`` fact, and report nodes without a usable fact."""
    if settings.facts is None:
        return {}
    found: dict[str, list[Port]] = {}
    for node in settings.nodes:
        fact = settings.facts.get(node)
        if not fact or not fact["vnics"]:
            problems.add_message(
                f"The node {node} was not asked for its interfaces: run without --limit, with all nodes up"
            )
            continue
        try:
            found[node] = [Port.from_fact(entry) for entry in fact["vnics"]]
        except ValueError as error:
            problems.add_message(f"The node {node} has reported an interface that is not understood: {error}")
            continue
        if engine_named(settings.engine).has_virtual_routers:
            _check_interface(node, found[node][0], "keepalived, which talks to the other nodes there", problems)
    return found


def is_unattached(vip: VipEntry, ports: Mapping[str, Sequence[Port]], predicted: bool) -> bool:
    """Return whether to leave a POD out of the model, because check mode has not attached its interfaces.

    An absent POD is never left out, because its address may still exist in the cloud.
    """
    attached = any(port.network_of(vip.address) for own in ports.values() for port in own)
    return vip.state == "present" and _may_lack_ports(vip, predicted) and not attached


def only_of_absent_pods(
    vips: Sequence[VipEntry], bindings: Mapping[str, Mapping[str, Port]], ports: Mapping[str, Sequence[Port]]
) -> set[str]:
    """Return the cloud IDs of the secondary interfaces that only absent PODs use, and that may be detached."""
    needed = {port.id for vip in vips if vip.state == "present" for port in bindings[vip.name].values()}
    of_pods = {port.id for vip in vips if vip.subnet_id for port in bindings[vip.name].values()}
    return of_pods - needed - {own[0].id for own in ports.values()}


def _may_lack_ports(vip: VipEntry, predicted: bool) -> bool:
    """Return whether a POD's interfaces may be missing: an absent POD loses them, and check mode attaches none.

    Only IPv4 PODs can get new ports, see `check_ipv6`.
    """
    return vip.subnet_id is not None and (vip.state == "absent" or (predicted and vip.address.version == 4))


def is_routed(vip: VipEntry, bindings: Mapping[str, Port]) -> bool:
    """Return whether a VIP lies outside of its interface's subnets, so that the network has to route it to the node."""
    return any(port.network_of(vip.address) is None for port in bindings.values())


class _PortMismatch(NamedTuple):
    """Why a node has no port for a VIP.

    :param key: the VIP's key to blame
    :param expectation: the expected value, with {} for the names of the nodes
    """

    key: str
    expectation: str


def bind(
    vip: VipEntry, ports: Mapping[str, Sequence[Port]], predicted: bool, cloud: CloudRecord, problems: Problems
) -> dict[str, Port]:
    """Return the port that serves a VIP on each node: the one whose subnet contains the address.

    A VIP outside of all subnets uses the port that its key `interface` names. In a cloud that can route such addresses,
    the default is the port with a route to it, or else the first one.
    """
    # Nothing has to be found to remove this VIP, so it can go even if the nodes have lost its subnet.
    if vip.state == "absent" and not cloud.has_ports:
        return {}
    bindings: dict[str, Port] = {}
    # Report the same problem on several nodes only once.
    nodes_of: dict[_PortMismatch, list[str]] = {}
    # A VIP counts as routed only if no node is in its subnet. If some are, the others are on the wrong link.
    may_be_outside = cloud.routes_addresses or not cloud.has_ports
    is_outside = may_be_outside and not any(port.network_of(vip.address) for own in ports.values() for port in own)
    for node, own in ports.items():
        choice = _port_outside_subnets(vip, own, cloud) if is_outside else _port_in_subnet(vip, own)
        if isinstance(choice, Port):
            _check_address(vip, node, choice, problems)
            bindings[node] = choice
        elif choice.key != "address" or not _may_lack_subnet(vip, predicted):
            nodes_of.setdefault(choice, []).append(node)
    for (key, template), nodes in nodes_of.items():
        expectation = template.format(", ".join(nodes))
        if key == "address":
            expectation += _address_hints(vip, bindings, ports[nodes[0]][0], is_outside)
        problems.add(f"{vip.label}.{key}", vip.raw.get(key), expectation)
    _check_no_node_has_address(vip, ports, problems)
    return bindings


def _port_outside_subnets(vip: VipEntry, own: Sequence[Port], cloud: CloudRecord) -> Port | _PortMismatch:
    """Choose among one node's ports for a VIP that is in no node's subnet."""
    if vip.interface is not None:
        if named := _named(own, vip.interface):
            return named[0]
        return _PortMismatch("interface", f"an interface of {{}} that has an address: {_names(own)}")
    if not cloud.routes_addresses:
        return _PortMismatch("address", _subnets(own, vip.address.version))
    with_route = (port for port in own if any(vip.address in network for network in port.routed))
    return next(with_route, own[0])


def _port_in_subnet(vip: VipEntry, own: Sequence[Port]) -> Port | _PortMismatch:
    """Choose among one node's ports the one whose subnet contains the VIP."""
    candidates = [port for port in own if port.network_of(vip.address)]
    if not candidates:
        return _PortMismatch("address", _subnets(own, vip.address.version))
    names = _names(candidates)
    if vip.interface is not None:
        if named := _named(candidates, vip.interface):
            return named[0]
        return _PortMismatch("interface", f"{names}, the interface of {{}} in the subnet of {vip.address}")
    # The cloud finds an absent VIP by its address, whichever interfaces the nodes still have in its subnet.
    if len(candidates) > 1 and vip.state != "absent":
        return _PortMismatch("interface", f"{names}, as several interfaces of {{}} are in the subnet of {vip.address}")
    return candidates[0]


def _named(ports: Sequence[Port], interface: str) -> list[Port]:
    return [port for port in ports if str(port.interface).lower() == interface.lower()]


def _names(ports: Sequence[Port]) -> str:
    return " or ".join(str(port.interface) for port in ports)


def _may_lack_subnet(vip: VipEntry, predicted: bool) -> bool:
    """Return whether it is no error that a node has no port in the VIP's subnet.

    An earlier removal may have stopped half-way, and a new node may lack a port that the others have.
    """
    return vip.state == "absent" or _may_lack_ports(vip, predicted)


def _address_hints(vip: VipEntry, bindings: Mapping[str, Port], example: Port, is_outside: bool) -> str:
    """Return the end of the message about a VIP that is in none of a node's subnets."""
    hints = ""
    if bindings:
        hints += f"; only {', '.join(bindings)} can serve this one"
    if is_outside:
        hints += ". If your network routes this address to the nodes, name its interface, as in interface: "
        hints += str(example.interface)
    if vip.subnet_id is not None and vip.address.version == 6:
        hints += "; cloudvip attaches and configures interfaces for IPv4 only"
    return hints


def _check_no_node_has_address(vip: VipEntry, ports: Mapping[str, Sequence[Port]], problems: Problems) -> None:
    for node, own in ports.items():
        further = [other.ip for port in own for other in port.others if other.version == 4]
        if vip.address in (*(port.address for port in own), *further):
            expectation = f"an address that no node has for itself: this one is {node}'s"
            problems.add(f"{vip.label}.address", vip.raw["address"], expectation)


def _subnets(own: Sequence[Port], version: int) -> str:
    subnets = ", ".join(str(network) for port in own for network in port.networks(version))
    return f"an address in a subnet of {{}}: {subnets or 'none has one for this version of IP'}"


def _check_interface(node: str, port: Port, user: str, problems: Problems) -> None:
    if port.interface is None:
        problems.add_message(
            f"The node {node} has no interface with the MAC address {port.mac} of {port.id}: expected one for {user}"
        )


def _check_address(vip: VipEntry, node: str, port: Port, problems: Problems) -> None:
    subnet = port.network_of(vip.address)
    if subnet is None:
        return
    right = subnet.prefixlen
    if vip.prefix != right and "prefix" in vip.raw:
        expectation = f"{right}, the prefix length of {subnet}{octal(vip.prefix, right)}; write prefix: {right}"
        problems.add(f"{vip.label}.prefix", vip.raw["prefix"], expectation)
    elif vip.prefix != right:
        expectation = f"the prefix length of its subnet {subnet}; write address: {vip.address}/{right}"
        problems.add(f"{vip.label}.address", vip.raw["address"], expectation)
    reserved: dict[Address | None, str] = {port.gateway: "the gateway", subnet.network_address: "the network address"}
    if subnet.version == 4:
        reserved[subnet.broadcast_address] = "the broadcast address"
    if subnet in port.further:
        reserved[subnet.network_address + 1] = "the gateway"
    if vip.address in reserved:
        expectation = f"a free host address of {subnet}: this one is {reserved[vip.address]}"
        problems.add(f"{vip.label}.address", vip.raw["address"], expectation)
    _check_interface(node, port, vip.label, problems)


def check_capacity(
    vips: Sequence[VipEntry], bindings: Mapping[str, Mapping[str, Port]], settings: Settings, problems: Problems
) -> None:
    """Refuse more VIPs on an interface than the cloud allows."""
    cloud = CLOUDS.get(settings.cloud)
    held: dict[tuple[str, Port, int], int] = {}
    for vip in vips:
        if vip.state == "present":
            for node, port in bindings[vip.name].items():
                key = node, port, vip.address.version
                held[key] = held.get(key, 0) + 1
    for (_node, port, version), count in held.items():
        limit = cloud.most_vips.get(version, count) if cloud else count
        if count > limit:
            subnet = port.subnet if version == 4 else port.ipv6_subnet
            problems.add_message(
                f"The cluster has {count} VIPs in {subnet}: expected at most {limit}, all that one interface can hold"
            )


def check_ipv6(
    vips: Sequence[VipEntry], bindings: Mapping[str, Mapping[str, Port]], settings: Settings, problems: Problems
) -> None:
    """Refuse IPv6 VIPs on interfaces that only cloudvip configures."""
    for vip in vips:
        if vip.state == "absent" or vip.address.version == 4:
            continue
        ours: dict[str, list[str]] = {}
        for node, port in bindings[vip.name].items():
            fact = (settings.facts or {})[node]
            if fact and port.id in [own["vnic_id"] for own in own_interfaces(fact["vnics"])]:
                ours.setdefault(port.interface or port.mac, []).append(node)
        for interface, nodes in ours.items():
            expectation = (
                f"an interface that something else configures: cloudvip configures {interface} of {', '.join(nodes)} "
                "itself, which it can for IPv4 only"
            )
            problems.add(f"{vip.label}.address", vip.raw["address"], expectation)
