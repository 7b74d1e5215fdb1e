# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the node's interfaces, addresses, routes and routing rules, and make them again in the copy.

Each interface becomes one end of a veth pair, with the original's name, index, address and MTU. Packets are sent and
received at the far end. The numbers are those of the kernel's rtnetlink.h, if_link.h and if_addr.h.
"""

import contextlib
import itertools
import socket
import struct
import time
from typing import Dict, Iterable, Iterator, List, Mapping, NamedTuple, Sequence, Tuple

from cloudvip.base.netcopy import messages
from cloudvip.base.netcopy.messages import APPEND, CREATE, ROUTE, CopyError, Request, attribute, only, values
from cloudvip.base.netcopy.packets import family_of, packed

_NEW_LINK = 16
_GET_LINK = 18
_NEW_ADDRESS = 20
_GET_ADDRESS = 22
_NEW_ROUTE = 24
_GET_ROUTE = 26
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
# struct ifaddrmsg: the family, the prefix length, the flags, the scope and the interface.
_ADDRESS = struct.Struct("=BBBBI")
_PEER = 1
_LOCAL = 2
_BROADCAST = 4
_ADDRESS_FLAGS = 8
_NO_DUPLICATE_CHECK = 0x2
_NO_PREFIX_ROUTE = 0x200
# struct rtmsg: the family, the prefix length, the table, the protocol, the scope, the type and the flags.
_ROUTE = struct.Struct("=BBxxBBBBI")
_DESTINATION = 1
_SOURCE = 2
_OUTGOING = 4
_GATEWAY = 5
_PREFERRED_SOURCE = 7
# With the metric, the MTU, several next hops, the table, and a next hop of the other family.
_OF_ROUTE = (_DESTINATION, _SOURCE, _OUTGOING, _GATEWAY, 6, _PREFERRED_SOURCE, 8, 9, 15, 18)
_MAIN_TABLE = 254
_LOCAL_TABLE = 255
_BY_KERNEL = 2
_BY_HAND = 4
_UNICAST = 1
_REPLACE = 0x100
_ON_LINK = 0x4
_CACHED = 0x200
_MOST_ROUTES = 100000
_WAIT_SECONDS = 0.001
_MOST_WAITS = 10000
# The settings of each interface that decide about a packet.
_SETTINGS = ("forwarding", "rp_filter", "accept_local", "route_localnet", "src_valid_mark")
_IPV6_FORWARDING = "ipv6/conf/all/forwarding"


class TooManyRoutesError(CopyError):
    """The node has more routes than a copy takes."""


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
    """addresses, routes, rules: the bodies of the requests that make them. settings: by path below /proc/sys/net."""

    links: List[Device]
    addresses: List[bytes]
    routes: List[bytes]
    rules: List[bytes]
    settings: Dict[str, str]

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
        first_free = max((link.number for link in self.links), default=_LOOPBACK) + 1
        added = [
            Device(number, name, _made_up_mac(number), _USUAL_MTU, bytes(4))
            for number, name in enumerate(missing, first_free)
        ]
        return self._replace(links=[*self.links, *added])

    def without_routing(self) -> "Network":
        """Return a network that forwards all packets, but only to the addresses that route_through() has got."""
        forwarding = dict.fromkeys(("ipv4/conf/all/forwarding", _IPV6_FORWARDING), "1")
        unchecked = {f"ipv4/conf/{name}/rp_filter": "0" for name in ("all", *(link.name for link in self.links))}
        # A new namespace inherits these settings, and only a change of `all` reaches the interfaces.
        return self._replace(routes=[], rules=[], settings={"ipv4/ip_forward": "0", **forwarding, **unchecked})

    def without_unused_links(self) -> "Network":
        """Return the network without the interfaces that have neither an address nor a route, and their settings."""
        addressed = {_ADDRESS.unpack_from(body)[-1] for body in self.addresses}
        # Searching the bytes is quicker than parsing thousands of routes. A false match only keeps an interface.
        routes = b"".join(self.routes)
        unused = {
            link.name
            for link in self.links
            if link.number not in addressed and attribute(_OUTGOING, struct.pack("=I", link.number)) not in routes
        }
        return self._replace(
            links=[link for link in self.links if link.name not in unused],
            settings={path: value for path, value in self.settings.items() if path.split("/")[-2] not in unused},
        )

    def without_source_check(self) -> "Network":
        return self._replace(settings={path: "0" if "rp_filter" in path else on for path, on in self.settings.items()})

    def renamed(self, names: Mapping[str, str]) -> "Network":
        links = [link._replace(name=names.get(link.name, link.name)) for link in self.links]
        return self._replace(links=links)

    @property
    def own_addresses(self) -> List[str]:
        found = [(body[0], values(body[_ADDRESS.size :])) for body in self.addresses]
        return [socket.inet_ntop(family, each.get(_LOCAL) or each[_PEER]) for family, each in found]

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
    """Return the network of the calling thread. Raises CopyError and OSError."""
    links = list(_links())
    numbers = {link.number for link in links} | {_LOOPBACK}
    addresses = []
    for family in families:
        listed = list(messages.dump(ROUTE, _GET_ADDRESS, _ADDRESS.pack(family, 0, 0, 0, 0)))
        # The kernel puts a new IPv6 address first, and `redirect` and `masquerade` choose by that order.
        for body in reversed(listed) if family == socket.AF_INET6 else listed:
            found, length, _flags, scope, number = _ADDRESS.unpack_from(body)
            if number in numbers and found == family:
                kept = only(body[_ADDRESS.size :], (_PEER, _LOCAL, _BROADCAST))
                addresses.append(_address(family, length, scope, number, kept))
    routes = [route for family in families for route in _routes(family)]
    rules = [
        body for family in families for body in messages.dump(ROUTE, _GET_RULE, _header(family)) if body[0] == family
    ]
    paths = [f"ipv4/conf/{name}/{each}" for name in ("all", *(link.name for link in links)) for each in _SETTINGS]
    settings = {path: _read_setting(path) for path in (*paths, _IPV6_FORWARDING)}
    return Network(links, addresses, routes, rules, settings)


def make(network: Network, families: Sequence[int]) -> None:
    """Make a network in the calling thread's namespace, which has to be a new one. Raises CopyError and OSError."""
    write_setting("ipv6/conf/default/disable_ipv6", "0" if socket.AF_INET6 in families else "1")
    first_free = max((link.number for link in network.links), default=_LOOPBACK) + 1
    requests = [(_NEW_LINK, 0, _LINK.pack(_LOOPBACK, _UP, _UP))]
    for far_number, link in enumerate(network.links, first_free):
        requests += _pair(link, far_number)
    messages.create(ROUTE, requests, "the interfaces")
    for path, value in network.settings.items():
        write_setting(path, value)

    # The loopback interface has some of these already, and a route may lead through an interface that is not copied.
    messages.send(ROUTE, [(_NEW_ADDRESS, CREATE, body) for body in network.addresses])
    if socket.AF_INET6 in families:
        _await_ipv6_addresses()
    messages.send(ROUTE, [(_NEW_ROUTE, CREATE | APPEND, body) for body in network.routes])
    if network.rules:
        # A namespace begins with up to three rules of each family.
        messages.send(ROUTE, [(_DELETE_RULE, 0, _header(family)) for family in families] * 3)
        messages.create(ROUTE, [(_NEW_RULE, CREATE, body) for body in network.rules], "the routing rules")


def route_through(address: str, link: Device) -> None:
    """Make an interface of the copy the way to an address. Raises CopyError and OSError."""
    header = _ROUTE.pack(family_of(address), 8 * len(packed(address)), _MAIN_TABLE, _BY_HAND, 0, _UNICAST, 0)
    body = header + attribute(_DESTINATION, packed(address)) + attribute(_OUTGOING, struct.pack("=I", link.number))
    messages.create(ROUTE, [(_NEW_ROUTE, CREATE | _REPLACE, body)], "a route")


def look_up(network: Network, destination: str, source: str = "") -> Route:
    """Return the route of the node's own packet, or an empty one. source: one of its addresses. Raises OSError."""
    family = family_of(destination)
    question = _header(family, 8 * len(packed(destination))) + attribute(_DESTINATION, packed(destination))
    if source:
        question = question[:2] + question[1:2] + question[3:] + attribute(_SOURCE, packed(source))
    _errors, answers = messages.send(ROUTE, [(_GET_ROUTE, 0, question)])
    found = values(answers[0][_ROUTE.size :]) if answers else {}
    names = {struct.pack("=I", link.number): link.name for link in network.links}
    addresses = (socket.inet_ntop(family, found[key]) if key in found else "" for key in (_GATEWAY, _PREFERRED_SOURCE))
    return Route(names.get(found.get(_OUTGOING, b""), ""), *addresses)


def write_setting(path: str, value: str) -> None:
    """Set a sysctl of the calling thread's namespace, if the kernel has it. Raises OSError."""
    with contextlib.suppress(FileNotFoundError), open("/proc/sys/net/" + path, "w", encoding="ascii") as stream:
        stream.write(value)


def _read_setting(path: str) -> str:
    with contextlib.suppress(FileNotFoundError), open("/proc/sys/net/" + path, encoding="ascii") as stream:
        return stream.read().strip()
    return "0"


def _header(family: int, length: int = 0) -> bytes:
    return _ROUTE.pack(family, length, 0, 0, 0, 0, 0)


def _links() -> Iterator[Device]:
    """Yield the interfaces that are up, except for the ports of bridges and bonds."""
    for body in messages.dump(ROUTE, _GET_LINK, _LINK.pack(0, 0, 0)):
        number, flags, _changed = _LINK.unpack_from(body)
        found = values(body[_LINK.size :])
        if flags & _UP and number != _LOOPBACK and _MASTER not in found:
            mac = found.get(_MAC, b"")
            # A tunnel has no such address.
            mac = mac if len(mac) == 6 and any(mac) else _made_up_mac(number)
            mtu = min(struct.unpack("=I", found[_MTU])[0], 0xFFFF)
            yield Device(number, messages.as_name(found[_NAME]), mac, mtu, found[_GROUP])


def _made_up_mac(number: int) -> bytes:
    return struct.pack("!HI", 0x200, number)


def _pair(link: Device, far_number: int) -> List[Request]:
    mtu = attribute(_MTU, struct.pack("=I", link.mtu))
    far = _LINK.pack(far_number, _NO_ARP, _NO_ARP) + messages.name(_NAME, link.far_end) + mtu
    kind = attribute(_LINK_INFO, messages.name(1, "veth") + attribute(2, attribute(1, far)))
    near = messages.name(_NAME, link.name) + attribute(_MAC, link.mac) + attribute(_GROUP, link.group) + mtu + kind
    # Without ARP, no neighbour is needed. The near end comes up last, so that it can send at once.
    return [
        (_NEW_LINK, CREATE, _LINK.pack(link.number, _NO_ARP, _NO_ARP) + near),
        (_NEW_LINK, 0, _LINK.pack(far_number, _UP, _UP)),
        (_NEW_LINK, 0, _LINK.pack(link.number, _UP, _UP)),
    ]


def _address(family: int, length: int, scope: int, number: int, attributes: bytes) -> bytes:
    flags = attribute(_ADDRESS_FLAGS, struct.pack("=I", _NO_DUPLICATE_CHECK | _NO_PREFIX_ROUTE))
    return _ADDRESS.pack(family, length, 0, scope, number) + attributes + flags


def _await_ipv6_addresses() -> None:
    """Wait until the IPv6 addresses that we have added have their local routes, which come a moment later."""
    listed = messages.dump(ROUTE, _GET_ADDRESS, _ADDRESS.pack(socket.AF_INET6, 0, 0, 0, 0))
    ours = (values(body[_ADDRESS.size :]) for body in listed if body[2] & _NO_DUPLICATE_CHECK)
    added = {each.get(_LOCAL) or each[_PEER] for each in ours}
    for _attempt in range(_MOST_WAITS):
        routes = messages.dump(ROUTE, _GET_ROUTE, _header(socket.AF_INET6))
        if added <= {values(body[_ROUTE.size :]).get(_DESTINATION) for body in routes}:
            return
        time.sleep(_WAIT_SECONDS)
    raise CopyError("the kernel does not activate the IPv6 addresses of the copy")


def _routes(family: int) -> List[bytes]:
    """Return the routes of all tables, those to the links first, because the others need them."""
    listed = list(itertools.islice(messages.dump(ROUTE, _GET_ROUTE, _header(family)), _MOST_ROUTES + 1))
    if len(listed) > _MOST_ROUTES:
        raise TooManyRoutesError(f"the node has more than {_MOST_ROUTES:,} routes")
    found: List[Tuple[bool, bytes]] = []
    for body in listed:
        of_family, _length, table, protocol, _scope, _kind, flags = _ROUTE.unpack_from(body)
        if of_family == family and not flags & _CACHED and (table, protocol) != (_LOCAL_TABLE, _BY_KERNEL):
            kept = {kind: value for kind, value in values(body[_ROUTE.size :]).items() if kind in _OF_ROUTE}
            header = body[: _ROUTE.size - 4] + struct.pack("=I", flags & _ON_LINK)
            is_direct = _OUTGOING in kept and _GATEWAY not in kept
            found.append((is_direct, header + b"".join(itertools.starmap(attribute, kept.items()))))
    return [route for _is_direct, route in sorted(found, key=lambda each: not each[0])]
