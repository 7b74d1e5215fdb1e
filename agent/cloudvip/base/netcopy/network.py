# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the node's interfaces, addresses, routes and routing rules, and make them again in the copy.

Each interface becomes one end of a veth pair, with the original's name, address and MTU, and if possible its index.
Packets are sent and received at the far end. The numbers are those of the kernel's rtnetlink.h, if_link.h and
if_addr.h.
"""

import contextlib
import errno
import os
import socket
import struct
import time
from typing import Collection, Dict, Iterable, Iterator, List, Mapping, NamedTuple, Sequence, Tuple

from cloudvip.base.netcopy import messages, routes
from cloudvip.base.netcopy.messages import CREATE, ROUTE, CopyError, Request, attribute, only, values
from cloudvip.base.netcopy.packets import FAMILY_NAMES, family_of, packed
from cloudvip.base.netcopy.routes import LargeTable

_NEW_LINK = 16
_GET_LINK = 18
_NEW_ADDRESS = 20
_GET_ADDRESS = 22
_NEW_RULE = 32
_DELETE_RULE = 33
_GET_RULE = 34
# struct ifinfomsg: the index, the flags, and which flags to change.
_LINK = struct.Struct("=4xiII")
_UP = 0x1
_NO_ARP = 0x80
_MAC = 1
_NAME = 3
_MTU = 4
_MASTER = 10
_LINK_INFO = 18
_GROUP = 27
_LOOPBACK = 1
_USUAL_MTU = 1500
# The limits of a veth pair.
_LEAST_MTU = 68
_MOST_MTU = 0xFFFF
# struct ifaddrmsg: the family, the prefix length, the flags, the scope and the interface.
_ADDRESS = struct.Struct("=BBBBI")
_PEER = 1
_LOCAL = 2
_BROADCAST = 4
_ADDRESS_FLAGS = 8
_NO_DUPLICATE_CHECK = 0x2
_NO_PREFIX_ROUTE = 0x200
# What is added to an index that the copy has already, and to that of a far end. No rule names such an index.
_MOVED = 1 << 29
_FAR = 1 << 30
_WAIT_SECONDS = 0.001
_MOST_WAITS = 10000
# The settings of each interface that decide about a packet.
_SETTINGS = ("forwarding", "rp_filter", "accept_local", "route_localnet", "src_valid_mark")
_IPV6_FORWARDING = "ipv6/conf/all/forwarding"


class Device(NamedTuple):
    number: int
    name: str
    mac: bytes
    mtu: int
    group: bytes

    @property
    def far_end(self) -> str:
        return f"cvfar{self.number}"


class Network(NamedTuple):
    """addresses, routes, rules: the bodies of the requests that make them. settings: by path below /proc/sys/net.

    routes: those of the small routing tables. other_links: the interfaces that are down, or ports of bridges or bonds.
    """

    links: List[Device]
    addresses: List[bytes]
    routes: List[bytes]
    rules: List[bytes]
    settings: Dict[str, str]
    large_tables: Sequence[LargeTable] = ()
    other_links: Sequence[Device] = ()

    def with_addresses(self, interfaces: Mapping[str, str]) -> "Network":
        """Return the network with these addresses on these interfaces, wherever they are now."""
        numbers = {link.name: link.number for link in self.links}
        kept = [body for body, address in zip(self.addresses, self.own_addresses) if address not in interfaces]
        for address, name in sorted(interfaces.items()):
            local = attribute(_LOCAL, packed(address))
            kept.append(_address(family_of(address), 8 * len(packed(address)), 0, numbers.get(name, _LOOPBACK), local))
        return self._replace(addresses=kept)

    def with_links(self, names: Iterable[str]) -> "Network":
        """Return the network with these interfaces too, if it lacks them."""
        missing = sorted(set(names) - {link.name for link in self.links})
        first_free = max((link.number for link in (*self.links, *self.other_links)), default=_LOOPBACK) + 1
        others = {link.name: link for link in self.other_links}
        added = [
            others.pop(name, Device(number, name, _made_up_mac(number), _USUAL_MTU, bytes(4)))
            for number, name in enumerate(missing, first_free)
        ]
        return self._replace(links=[*self.links, *added], other_links=list(others.values()))

    def without_routing(self) -> "Network":
        """Return a network that forwards all packets, but only to the addresses that route_through() has got.

        It has the other interfaces too, because nft loads no text with `iif` or a hook of one that does not exist.
        """
        forwarding = dict.fromkeys(("ipv4/conf/all/forwarding", _IPV6_FORWARDING), "1")
        unchecked = {f"ipv4/conf/{name}/rp_filter": "0" for name in ("all", *(link.name for link in self.links))}
        # A new namespace inherits these settings, and only a change of `all` reaches the interfaces.
        settings = {"ipv4/ip_forward": "0", **forwarding, **unchecked}
        return Network([*self.links, *self.other_links], self.addresses, [], [], settings)

    def with_routes_to(self, addresses: Collection[bytes]) -> "Network":
        """Return the network with the routes that lookups in its large tables find. Raises CopyError."""
        found = (each for table in self.large_tables for each in table.look_up(addresses).values())
        return self._replace(routes=[*self.routes, *(route for each in found for route in each)])

    def without_unused_links(self) -> "Network":
        """Return the network without the interfaces that have neither an address nor a route, and their settings."""
        used = {_ADDRESS.unpack_from(body)[-1] for body in self.addresses} | set(routes.interfaces_of(self.routes))
        unused = {link.name for link in self.links if link.number not in used}
        return self._replace(
            links=[link for link in self.links if link.name not in unused],
            settings={path: value for path, value in self.settings.items() if path.split("/")[-2] not in unused},
            other_links=(),
        )

    def without_source_check(self) -> "Network":
        return self._replace(settings={path: "0" if "rp_filter" in path else on for path, on in self.settings.items()})

    def renamed(self, names: Mapping[str, str]) -> "Network":
        links = [link._replace(name=names.get(link.name, link.name)) for link in self.links]
        return self._replace(links=links)

    @property
    def own_addresses(self) -> List[str]:
        return [socket.inet_ntop(body[0], _own(body)) for body in self.addresses]

    @property
    def subnets(self) -> List[str]:
        """Its addresses, each with the length of its prefix."""
        return [f"{address}/{body[1]}" for address, body in zip(self.own_addresses, self.addresses)]


class Route(NamedTuple):
    """The result of a lookup. gateway: empty on the link. source: the address from which the node itself would send."""

    interface: str = ""
    gateway: str = ""
    source: str = ""


def read(families: Sequence[int]) -> Network:
    """Return the network of the calling thread. Raises CopyError."""
    with messages.step("read the interfaces"):
        listed = list(_links())
        links = [link for link, is_in_use in listed if is_in_use]
        paths = [f"ipv4/conf/{name}/{each}" for name in ("all", *(link.name for link in links)) for each in _SETTINGS]
        settings = {path: _read_setting(path) for path in (*paths, _IPV6_FORWARDING)}
    numbers = {link.number for link in links} | {_LOOPBACK}
    all_addresses: List[bytes] = []
    all_rules: List[bytes] = []
    all_routes: List[bytes] = []
    large_tables: List[LargeTable] = []
    for family in families:
        with messages.step(f"read the addresses of {FAMILY_NAMES[family]}"):
            addresses = list(_addresses(family, numbers))
        with messages.step(f"read the routes of {FAMILY_NAMES[family]}"):
            rules = [body for body in messages.dump(ROUTE, _GET_RULE, routes.header(family)) if body[0] == family]
            small, large = routes.read(
                family, rules, {_own(body): _ADDRESS.unpack_from(body)[-1] for body in addresses}
            )
        all_addresses += addresses
        all_rules += rules
        all_routes += small
        large_tables += large
    other_links = [link for link, is_in_use in listed if not is_in_use]
    return Network(links, all_addresses, all_routes, all_rules, settings, large_tables, other_links)


def make(network: Network, families: Sequence[int]) -> Dict[int, int]:
    """Make a network in the calling thread's namespace, which has to be a new one. Raises CopyError.

    Return the indexes of its interfaces, by those on the node.
    """
    with messages.step("copy the interfaces"):
        write_setting("ipv6/conf/default/disable_ipv6", "0" if socket.AF_INET6 in families else "1")
        numbers = _make_links(network.links)
    for path, value in network.settings.items():
        with messages.step(f"copy the setting net/{path}"):
            write_setting(path, value)
    with messages.step("copy the addresses"):
        _make_addresses(network, numbers)
        if socket.AF_INET6 in families:
            _await_ipv6_addresses()
    routes.make(network.routes, numbers)
    if network.rules:
        with messages.step("copy the routing rules"):
            # A namespace begins with up to three rules of each family.
            messages.send(ROUTE, [(_DELETE_RULE, 0, routes.header(family)) for family in families] * 3)
        messages.create(ROUTE, [(_NEW_RULE, CREATE, body) for body in network.rules], "the routing rules")
    return numbers


def route_through(address: str, link: Device) -> None:
    """Make an interface of the copy the way to an address. Raises CopyError and OSError."""
    routes.lead_through(packed(address), socket.if_nametoindex(link.name))


def look_up(network: Network, destination: str, source: str = "") -> Route:
    """Return the route of the node's own packet, or an empty one. source: one of its addresses. Raises OSError."""
    found = Route(*routes.of_own_packet(packed(destination), packed(source) if source else b""))
    is_copied = any(link.name == found.interface for link in network.links)
    return found if is_copied else found._replace(interface="")


def write_setting(path: str, value: str) -> None:
    """Set a sysctl of the calling thread's namespace, if the kernel has it. Raises OSError."""
    with contextlib.suppress(FileNotFoundError), open("/proc/sys/net/" + path, "w", encoding="ascii") as stream:
        stream.write(value)


def _read_setting(path: str) -> str:
    with contextlib.suppress(FileNotFoundError), open("/proc/sys/net/" + path, encoding="ascii") as stream:
        return stream.read().strip()
    return "0"


def _links() -> Iterator[Tuple[Device, bool]]:
    """Yield each interface, and whether it is up and no port of a bridge or a bond."""
    for body in messages.dump(ROUTE, _GET_LINK, _LINK.pack(0, 0, 0)):
        number, flags, _changed = _LINK.unpack_from(body)
        found = values(body[_LINK.size :])
        if number != _LOOPBACK:
            mac = found.get(_MAC, b"")
            # A tunnel has no such address.
            mac = mac if len(mac) == 6 and any(mac) else _made_up_mac(number)
            mtu = min(max(struct.unpack("=I", found[_MTU])[0], _LEAST_MTU), _MOST_MTU)
            is_in_use = bool(flags & _UP) and _MASTER not in found
            yield Device(number, messages.as_name(found[_NAME]), mac, mtu, found[_GROUP]), is_in_use


def _made_up_mac(number: int) -> bytes:
    return struct.pack("!HI", 0x200, number)


def _addresses(family: int, numbers: Collection[int]) -> Iterator[bytes]:
    listed = list(messages.dump(ROUTE, _GET_ADDRESS, _ADDRESS.pack(family, 0, 0, 0, 0)))
    # The kernel puts a new IPv6 address first, and `redirect` and `masquerade` choose by that order.
    for body in reversed(listed) if family == socket.AF_INET6 else listed:
        found, length, _flags, scope, number = _ADDRESS.unpack_from(body)
        if number in numbers and found == family:
            yield _address(family, length, scope, number, only(body[_ADDRESS.size :], (_PEER, _LOCAL, _BROADCAST)))


def _own(address: bytes) -> bytes:
    found = values(address[_ADDRESS.size :])
    return found.get(_LOCAL) or found[_PEER]


def _make_links(links: Sequence[Device]) -> Dict[int, int]:
    """Make the interfaces, and return their indexes by those on the node."""
    # Each loaded module of a tunnel puts a fallback device into a new namespace. It can only be renamed.
    fallbacks = {number: name for number, name in socket.if_nameindex() if number != _LOOPBACK}
    numbers = {link.number: link.number + _MOVED if link.number in fallbacks else link.number for link in links}
    named = [("lo", (_NEW_LINK, 0, _LINK.pack(_LOOPBACK, _UP, _UP)))]
    for number, name in fallbacks.items():
        named.append((name, (_NEW_LINK, 0, _LINK.pack(number, 0, 0) + messages.name(_NAME, f"cvunused{number}"))))
    for link in links:
        named += ((link.name, request) for request in _pair(link, numbers[link.number]))
    requests = [request for _name, request in named]
    messages.create(ROUTE, requests, "the interfaces", lambda index: f"the interface {named[index][0]} as a veth pair")
    return {_LOOPBACK: _LOOPBACK, **numbers}


def _make_addresses(network: Network, numbers: Mapping[int, int]) -> None:
    requests = []
    for body in network.addresses:
        *fields, number = _ADDRESS.unpack_from(body)
        requests.append((_NEW_ADDRESS, CREATE, _ADDRESS.pack(*fields, numbers[number]) + body[_ADDRESS.size :]))
    errors, _answers = messages.send(ROUTE, requests)
    for index, error in errors.items():
        # An interface gets some of its addresses when it comes up.
        if error != errno.EEXIST:
            raise CopyError(f"cannot copy the address {network.subnets[index]}: {os.strerror(error)}")


def _pair(link: Device, number: int) -> List[Request]:
    far_number = link.number + _FAR
    mtu = attribute(_MTU, struct.pack("=I", link.mtu))
    far = _LINK.pack(far_number, _NO_ARP, _NO_ARP) + messages.name(_NAME, link.far_end) + mtu
    kind = attribute(_LINK_INFO, messages.name(1, "veth") + attribute(2, attribute(1, far)))
    near = messages.name(_NAME, link.name) + attribute(_MAC, link.mac) + attribute(_GROUP, link.group) + mtu + kind
    # Without ARP, no neighbour is needed. The near end comes up last, so that it can send at once.
    return [
        (_NEW_LINK, CREATE, _LINK.pack(number, _NO_ARP, _NO_ARP) + near),
        (_NEW_LINK, 0, _LINK.pack(far_number, _UP, _UP)),
        (_NEW_LINK, 0, _LINK.pack(number, _UP, _UP)),
    ]


def _address(family: int, length: int, scope: int, number: int, attributes: bytes) -> bytes:
    flags = attribute(_ADDRESS_FLAGS, struct.pack("=I", _NO_DUPLICATE_CHECK | _NO_PREFIX_ROUTE))
    return _ADDRESS.pack(family, length, 0, scope, number) + attributes + flags


def _await_ipv6_addresses() -> None:
    """Wait until the IPv6 addresses that we have added have their local routes, which come a moment later."""
    listed = messages.dump(ROUTE, _GET_ADDRESS, _ADDRESS.pack(socket.AF_INET6, 0, 0, 0, 0))
    added = {_own(body) for body in listed if body[2] & _NO_DUPLICATE_CHECK}
    for _attempt in range(_MOST_WAITS):
        if added <= set(routes.local_addresses(socket.AF_INET6)):
            return
        time.sleep(_WAIT_SECONDS)
    raise CopyError("the kernel does not activate the IPv6 addresses of the copy")
