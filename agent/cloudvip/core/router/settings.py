# SPDX-License-Identifier: GPL-3.0-or-later
"""Parse the `routing` section of the node's configuration."""

import functools
import ipaddress
import re
from typing import Callable, List, NamedTuple, Optional, Sequence, Tuple

from cloudvip.base.config import Config, Reader, is_group_name
from cloudvip.base.interfaces import vip_interfaces
from cloudvip.base.model import Vip
from cloudvip.base.netdev import LOOPBACK, Interface, find, name_of

ANYWHERE = "0.0.0.0/0"
_PORTS = re.compile(r"([0-9]{1,5}(-[0-9]{1,5})?)?")


class Permit(NamedTuple):
    """Connections that may be opened. ports: one, a range, or empty for all. peer: the network at their other end."""

    protocol: str
    ports: str
    peer: str


class RoutedNetwork(NamedTuple):
    """A network that is reached through a VIP's subnet.

    destination: its own addresses. known_as: those by which the router and everybody else knows it; no other network
    has them. via: the next hop in that subnet. inbound, outbound: what may be opened to and by it; None if all may.
    """

    name: str
    destination: str
    known_as: str
    via: str
    inbound: Optional[Tuple[Permit, ...]]
    outbound: Optional[Tuple[Permit, ...]]

    @property
    def is_mapped(self) -> bool:
        return self.known_as != self.destination

    @property
    def is_filtered(self) -> bool:
        return self.inbound is not None or self.outbound is not None


class RoutedSubnet(NamedTuple):
    """The routing settings of one VIP's subnet: SNAT, isolation, and the networks behind it."""

    vip: Vip
    snat: bool
    isolated: bool
    networks: Tuple[RoutedNetwork, ...]


class SyncSettings(NamedTuple):
    """The settings for synchronizing tracked connections with the other nodes.

    group: the VIP group whose holder routes the connections. address: this node's. peers: each peer's name and address.
    port: the UDP port of the holder's heartbeat. last_port: conntrackd uses the ports from `port` + 1 to this one.
    """

    group: str
    address: str
    peers: Tuple[Tuple[str, str], ...]
    port: int
    last_port: int


class Alias(NamedTuple):
    """The node-specific address that replaces a VIP in internet traffic. inside: the networks that keep the VIP."""

    vip: Vip
    address: str
    inside: Tuple[str, ...]


class LocalPort(NamedTuple):
    """Traffic that the cloud admits on a VIP's interface only for the VIPs' own ports."""

    vip: Vip
    protocol: str
    ports: str
    sources: Tuple[str, ...]


class ClusterTraffic(NamedTuple):
    """The engine's traffic between the nodes. traffic: pairs of a protocol and its ports, if it has ports."""

    interface: str
    addresses: Tuple[str, ...]
    traffic: Tuple[Tuple[str, Optional[str]], ...]


class Routing(NamedTuple):
    """The router's configuration.

    vips: the VIPs of all groups. own_address: this node's address in the cluster. attached: the subnets between which
    it routes, except the one with that address.
    """

    subnets: Tuple[RoutedSubnet, ...] = ()
    sync: Optional[SyncSettings] = None
    vips: Tuple[Vip, ...] = ()
    aliases: Tuple[Alias, ...] = ()
    own_address: Optional[str] = None
    cluster: Optional[ClusterTraffic] = None
    attached: Tuple[str, ...] = ()
    local_ports: Tuple[LocalPort, ...] = ()
    logs_drops: bool = False

    @property
    def translated(self) -> List[Vip]:
        """The VIPs with SNAT."""
        return [subnet.vip for subnet in self.subnets if subnet.snat]

    @property
    def isolated(self) -> List[Vip]:
        return [subnet.vip for subnet in self.subnets if subnet.isolated]

    @property
    def mapped_or_filtered(self) -> List[Vip]:
        """The VIPs behind which a network is mapped or filtered."""
        return [each.vip for each in self.subnets if any(n.is_mapped or n.is_filtered for n in each.networks)]

    @property
    def networks(self) -> List[RoutedNetwork]:
        return [network for subnet in self.subnets for network in subnet.networks]

    @property
    def is_gated(self) -> bool:
        """True if the router translates, isolates or filters, and so must not forward without its nftables table."""
        return bool(self.translated or self.isolated or self.local_ports or self.mapped_or_filtered)

    @property
    def snat_addresses(self) -> List[str]:
        """The addresses at which the replies to translated connections arrive."""
        aliases = [alias.address for alias in self.aliases if alias.vip in self.translated]
        return [vip.address for vip in self.translated] + aliases

    def interface_names(self, interfaces: Sequence[Interface]) -> List[str]:
        """Return the names of the interfaces that have IPv4 VIPs. Routers forward only IPv4."""
        return sorted({name_of(interfaces, vip) for vip in self.vips if not vip.ipv6})

    def local_networks(self, interfaces: Sequence[Interface]) -> List[ipaddress.IPv4Network]:
        """Return loopback, the node's addresses and other_networks(), whose connections do not fail over."""
        own = [
            ipaddress.IPv4Network(address) for each in interfaces for address in each.addresses if ":" not in address
        ]
        return [ipaddress.IPv4Network("127.0.0.0/8"), *self.other_networks(interfaces), *own]

    def other_networks(self, interfaces: Sequence[Interface]) -> List[ipaddress.IPv4Network]:
        """Return the IPv4 networks of the interfaces without VIPs, such as container bridges. They do not fail over."""
        ours = {interface.name for interface in (find(interfaces, vip) for vip in self.vips) if interface}
        networks = (
            ipaddress.IPv4Network((address, prefix), strict=False)
            for interface in interfaces
            for address, prefixes in interface.addresses.items()
            for prefix in prefixes
            if interface.name not in (*ours, LOOPBACK) and ":" not in address
        )
        return list(ipaddress.collapse_addresses(networks))


@functools.lru_cache(maxsize=None)
def _is(kind: Callable[[str], object]) -> Callable[[str], bool]:
    """Return a validator that accepts only the canonical text of an address or network of the class `kind`."""

    # Cached, because thousands of networks have the same next hop and the same peers.
    @functools.lru_cache(maxsize=64)
    def check(text: str) -> bool:
        try:
            return str(kind(text)) == text
        except ValueError:
            return False

    return check


def _address(reader: Reader, key: str) -> str:
    return reader.text(key, _is(ipaddress.IPv4Address), "an IPv4 address")


def _prefix(reader: Reader, key: str) -> str:
    return reader.text(key, _is(ipaddress.IPv4Network), "an IPv4 network")


def _network(reader: Reader) -> RoutedNetwork:
    destination = _prefix(reader, "destination")
    known_as = _prefix(reader, "mapped_to") if "mapped_to" in reader.names() else destination
    if known_as.partition("/")[2] != destination.partition("/")[2]:
        raise reader.error("mapped_to", f"a network of the size of {destination}")
    inbound, outbound = (
        tuple(map(_permit, reader.objects(key))) if key in reader.names() else None for key in ("inbound", "outbound")
    )
    # Rules, logs and reports could not encode a stored name with a byte that is not UTF-8.
    name = reader.text("name", bool, "a name").encode("utf-8", "replace").decode("utf-8")
    return RoutedNetwork(name, destination, known_as, _address(reader, "via"), inbound, outbound)


def _permit(reader: Reader) -> Permit:
    return Permit(*_service(reader), _prefix(reader, "peer"))


def _service(reader: Reader) -> Tuple[str, str]:
    return (
        reader.text("protocol", ("tcp", "udp", "icmp").__contains__, "tcp, udp or icmp"),
        reader.text("ports", lambda text: bool(_PORTS.fullmatch(text)), "a port, a range of ports, or an empty text"),
    )


def _sync(reader: Reader) -> SyncSettings:
    peers = tuple(
        (peer.text("name", is_group_name, "a name"), _address(peer, "address")) for peer in reader.objects("peers")
    )
    ports = reader.number("port", 1, 65535), reader.number("last_port", 1, 65535)
    return SyncSettings(reader.text("group", is_group_name, "a group"), _address(reader, "address"), peers, *ports)


def _cluster(reader: Reader) -> ClusterTraffic:
    return ClusterTraffic(
        reader.text("interface", bool, "the name of an interface"),
        reader.texts("addresses", _is(ipaddress.IPv4Address), "IPv4 addresses"),
        tuple(
            (each.text("protocol", str.isalnum, "a protocol"), each.optional_text("ports"))
            for each in reader.objects("traffic")
        ),
    )


# The latest result of routing_of(). The services ask in every round, and validating addresses is slow.
_latest: List[Tuple[Config, Routing]] = []


def routing_of(config: Config) -> Routing:
    """Return the configuration's `routing` section; an empty Routing if there is none. Raises ConfigError."""
    routing = next((known for parsed, known in _latest[:] if parsed is config), None) or _parse(config)
    _latest[:] = [(config, routing)]
    return routing


def _optional_objects(reader: Reader, name: str) -> Sequence[Reader]:
    return reader.objects(name) if name in reader.names() else ()


def _parse(config: Config) -> Routing:
    if "routing" not in config.file.names():
        return Routing()
    top = config.file.object("routing")
    vips = {vip.address: vip for group in config.groups.values() for vip in group.vips}

    def vip_of(reader: Reader) -> Vip:
        return vips[reader.text("vip", vips.__contains__, "the address of a VIP")]

    subnets = tuple(
        RoutedSubnet(
            vip_of(reader),
            reader.values().get("snat") is True,
            reader.values().get("isolated") is True,
            tuple(map(_network, reader.objects("networks"))),
        )
        for reader in top.objects("subnets")
    )
    aliases = tuple(
        Alias(vip_of(each), _address(each, "address"), each.texts("inside", _is(ipaddress.IPv4Network), "networks"))
        for each in _optional_objects(top, "aliases")
    )
    local_ports = tuple(
        LocalPort(vip_of(each), *_service(each), each.texts("sources", _is(ipaddress.IPv4Network), "networks"))
        for each in _optional_objects(top, "local_ports")
    )
    sync = _sync(top.object("sync")) if "sync" in top.names() else None
    own = (
        _address(config.file.object("site").object("addresses"), config.node) if "site" in config.file.names() else None
    )
    cluster = _cluster(top.object("cluster")) if "cluster" in top.names() else None
    routed = {vip.address for name in config.routed for vip in config.groups[name].vips}
    attached = tuple(
        str(ipaddress.IPv4Network((each.address, each.prefix), strict=False))
        for each in vip_interfaces(config.file)
        if each.address != own and routed.intersection(each.vips)
    )
    logs_drops = top.values().get("log_drops") is True
    return Routing(subnets, sync, tuple(vips.values()), aliases, own, cluster, attached, local_ports, logs_drops)
