# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the node's routing tables, and make their routes again in the copy.

A router may have the routes of the whole internet. So of a large table, the copy gets only the routes that its packets
take, and the node's kernel says which these are. The numbers are those of the kernel's rtnetlink.h and fib_rules.h.
"""

import contextlib
import errno
import itertools
import os
import socket
import struct
from typing import Collection, Dict, Iterable, Iterator, List, Mapping, NamedTuple, Optional, Sequence, Tuple

from cloudvip.base.netcopy import messages
from cloudvip.base.netcopy.messages import APPEND, CREATE, ROUTE, CopyError, as_number, attribute, only, values
from cloudvip.base.netcopy.packets import FAMILY_NAMES

_NEW_ROUTE = 24
_GET_ROUTE = 26
# struct rtmsg: the family, the prefix lengths of the destination and of the source, the type of service, the table, the
# protocol, the scope, the type and the flags. struct fib_rule_hdr has a rule's action in place of the type.
_HEADER = struct.Struct("=BBBBBBBBI")
_DESTINATION = 1
_SOURCE = 2
_INCOMING = 3
_OUTGOING = 4
_GATEWAY = 5
_METRIC = 6
_PREFERRED_SOURCE = 7
_HOPS = 9
_TABLE = 15
_MARK = 16
# A gateway of the route's family, or of the other one.
_GATEWAYS = (_GATEWAY, 18)
# Also the MTU, the realm and IPv6's preference. A route of any type may have these.
_OF_ROUTE = (_DESTINATION, _SOURCE, _METRIC, 8, 11, _TABLE, 20)
_OF_WAY = (_OUTGOING, _PREFERRED_SOURCE, _HOPS, *_GATEWAYS)
# struct rtnexthop: the length, the flags, the weight and the interface.
_HOP = struct.Struct("=HBBI")
_MAIN_TABLE = 254
_LOCAL_TABLE = 255
_BY_KERNEL = 2
_BY_HAND = 4
_UNICAST = 1
_LOCAL = 2
_BROADCAST = 3
_MULTICAST = 5
_UNREACHABLE = 7
_THROW = 9
# The types of the routes that refuse a packet, by the error of a lookup that meets one.
_REFUSING = {errno.EINVAL: 6, errno.EHOSTUNREACH: _UNREACHABLE, errno.EACCES: 8}
_REPLACE = 0x100
_DEAD = 0x1
_ON_LINK = 0x4
_CACHED = 0x200
# RTM_F_LOOKUP_TABLE and RTM_F_FIB_MATCH: the answer is the route as its table has it.
_AS_IN_TABLE = 0x3000
# The destinations of the link-local and the multicast route.
_ON_EACH_LINK = (b"\xfe\x80" + bytes(14), b"\xff" + bytes(15))
_LOOKS_UP = 1
_RULE_MARK = 10
_SUPPRESSED_LENGTH = 14
# The attributes of a rule that a lookup can satisfy. Also its priority, the mask of its mark, and its protocol.
_OF_PLAIN_RULE = {_SOURCE, _INCOMING, _RULE_MARK, _SUPPRESSED_LENGTH, _TABLE, 6, 16, 21}
# The most routes of a table that is copied whole.
_SMALL = 200


class _Header(NamedTuple):
    family: int
    length: int = 0
    source_length: int = 0
    service: int = 0
    table: int = 0
    protocol: int = 0
    scope: int = 0
    kind: int = 0
    flags: int = 0

    def __bytes__(self) -> bytes:
        return _HEADER.pack(*self)


class _Hop(NamedTuple):
    interface: int
    gateway: bytes
    weight: int = 0


class _Question(NamedTuple):
    """A lookup, without its destination, that a routing rule sends to a large table.

    later: the tables that the kernel consults only after that one; None if it might skip the rule.
    """

    source: bytes
    attributes: bytes
    later: Optional[Collection[int]]


class LargeTable:
    """A routing table that is not copied whole. The methods work in the node's namespace, and raise CopyError.

    The kernel has no lookup in one table. So the lookups imitate the packets that the routing rules send there.
    """

    def __init__(
        self, family: int, number: int, rules: Sequence[bytes], addresses: Mapping[bytes, int], refuses_alone: bool
    ) -> None:
        """addresses: the node's, with their interfaces. refuses_alone: no other table may have a route that refuses."""
        self.family = family
        self.number = number
        self._rules = rules
        self._addresses = addresses
        self._refuses_alone = refuses_alone
        self._known: Dict[bytes, List[bytes]] = {}
        self._throws: Optional[List[bytes]] = None

    def __repr__(self) -> str:
        return f"the routing table {self.number} of {FAMILY_NAMES[self.family]}"

    def routes_to(self, addresses: Iterable[bytes]) -> List[bytes]:
        """Return the routes that make the copy's table treat these addresses as this one does."""
        wanted = self._of_family(addresses)
        new = [each for each in wanted if each not in self._known]
        found = self.look_up(new)
        passed = [address for address, routes in found.items() if not routes and address not in self._addresses]
        unsettled = [each for each in new if each not in found]
        with messages.step(f"read {self}"):
            if passed:
                found.update(_covering(passed, self._read_throws()))
            if unsettled:
                found.update(_covering(unsettled, _routes_of(self.family, self.number)))
        self._known.update(found)
        return list(dict.fromkeys(route for each in wanted for route in self._known[each]))

    def look_up(self, addresses: Iterable[bytes]) -> Dict[bytes, List[bytes]]:
        """Return the routes by address, for the addresses that lookups can settle. One may have none."""
        found: Dict[bytes, List[bytes]] = {}
        pending = self._of_family(addresses)
        with messages.step(f"look up routes in {self}"):
            for question in self._questions():
                if not pending:
                    break
                found.update(self._ask(question, pending))
                pending = [each for each in pending if each not in found]
            if self.family == socket.AF_INET6:
                self._add_routes_by_interface(found)
        return found

    def _of_family(self, addresses: Iterable[bytes]) -> List[bytes]:
        return sorted(each for each in addresses if (len(each) == 16) == (self.family == socket.AF_INET6))

    def _questions(self) -> Iterator[_Question]:
        tables = [_table_of(rule) for rule in self._rules]
        only_look_up = all(_header_of(rule).kind == _LOOKS_UP for rule in self._rules)
        for position, rule in enumerate(self._rules):
            if tables[position] != self.number:
                continue
            is_reached = only_look_up and _is_plain(rule)
            later = set(tables) - set(tables[: position + 1]) if is_reached else None
            selectors = _attributes_of(rule)
            mark = attribute(_MARK, selectors[_RULE_MARK]) if _RULE_MARK in selectors else b""
            for source, interface in self._origins(rule):
                yield _Question(source, mark + (_native(_INCOMING, interface) if interface else b""), later)

    def _origins(self, rule: bytes) -> List[Tuple[bytes, int]]:
        """Return sources and incoming interfaces that a rule selects. The kernel checks them, so not all will do."""
        selectors = _attributes_of(rule)
        name = messages.as_name(selectors.get(_INCOMING, b""))
        # A lookup without an interface is that of the node's own packet, which the rules take to come from `lo`.
        interfaces = [0]
        if name not in ("", "lo"):
            interfaces = [number for number, each in socket.if_nameindex() if each == name]
        elif not name and _SOURCE in selectors:
            interfaces += sorted(set(self._addresses.values()))
        if _SOURCE in selectors:
            is_network = _header_of(rule).source_length < 8 * len(selectors[_SOURCE])
            source = _beside(selectors[_SOURCE]) if is_network else selectors[_SOURCE]
            # IPv4 finds no route at all for the node's own packet from another host's address.
            may_send = self.family == socket.AF_INET6 or source in self._addresses
            return [(source, number) for number in interfaces if number or may_send]
        if interfaces == [0]:
            return [(b"", 0)]
        return [(_beside(address), number) for address, number in self._addresses.items() if number in interfaces]

    def _ask(self, question: _Question, addresses: Sequence[bytes]) -> Iterator[Tuple[bytes, List[bytes]]]:
        """Yield the addresses that a question settles, each with its routes."""
        errors, answers = _look_up_all(addresses, question.source, question.attributes)
        for index, answer in answers.items():
            if _is_local(answer) or _table_of(answer) in (question.later or ()):
                yield addresses[index], []
            elif _table_of(answer) == self.number:
                yield addresses[index], [_portable(_as_unicast(answer))]
        if question.later is None:
            return
        for index, error in errors.items():
            if error == errno.ENETUNREACH:
                yield addresses[index], []
            # The checks of a source and of forwarding fail with the same errors as a route that refuses.
            elif error in _REFUSING and self._refuses_alone and not question.source:
                yield addresses[index], [self._refusing(_REFUSING[error], addresses[index])]

    def _add_routes_by_interface(self, found: Dict[bytes, List[bytes]]) -> None:
        """Add the best route through each interface. IPv6's checks of a source, and link-local addresses, use those."""
        addresses = [address for address, routes in found.items() if routes]
        for interface in sorted(set(self._addresses.values())):
            _errors, answers = _look_up_all(addresses, b"", _native(_OUTGOING, interface))
            for index, answer in answers.items():
                if _table_of(answer) == self.number:
                    found[addresses[index]].append(_portable(answer))

    def _read_throws(self) -> List[bytes]:
        """Return the routes that send the kernel on to the next routing rule. A lookup does not show them."""
        if self._throws is None:
            listed = _routes_of(self.family, self.number, _THROW)
            self._throws = [route for route in listed if _header_of(route).kind == _THROW]
        return self._throws

    def _refusing(self, kind: int, address: bytes) -> bytes:
        header = _Header(self.family, 8 * len(address), protocol=_BY_HAND, kind=kind)
        return bytes(header) + _native(_TABLE, self.number) + attribute(_DESTINATION, address)


def read(family: int, rules: Sequence[bytes], addresses: Mapping[bytes, int]) -> Tuple[List[bytes], List[LargeTable]]:
    """Return the routes of the small tables that the rules name, and the large tables. Raises OSError.

    addresses: the node's, with their interfaces.
    """
    routes: List[bytes] = []
    large = []
    for number in sorted({_MAIN_TABLE, _LOCAL_TABLE, *map(_table_of, rules)} - {0}):
        # The local table grows only with the addresses, which are all copied.
        listed = list(itertools.islice(_listing(family, number), None if number == _LOCAL_TABLE else _SMALL + 1))
        if number != _LOCAL_TABLE and len(listed) > _SMALL:
            large.append(number)
        else:
            routes += (_portable(each) for each in listed if _is_in(each, family, number))
    refuses_alone = len(large) == 1 and not any(_header_of(each).kind in _REFUSING.values() for each in routes)
    return routes, [LargeTable(family, number, rules, addresses, refuses_alone) for number in large]


def make(routes: Iterable[bytes], numbers: Mapping[int, int]) -> None:
    """Add routes to the copy. numbers: the indexes of its interfaces, by those on the node. Raises CopyError."""
    with messages.step("copy the routes"):
        pending = [route for route in routes if _is_needed(route, numbers)]
        # The copy may lack the route to a gateway. But a gateway that is said to be on the link cannot be one of the
        # copy's own addresses, and a preferred source has to be one.
        for flags, left_out in ((_ON_LINK, 0), (0, 0), (_ON_LINK, _PREFERRED_SOURCE)):
            bodies = [_in_copy(route, numbers, flags, left_out) for route in pending]
            errors, _answers = messages.send(ROUTE, [(_NEW_ROUTE, CREATE | APPEND, body) for body in bodies])
            refused = [(pending[index], error) for index, error in sorted(errors.items()) if error != errno.EEXIST]
            pending = [route for route, _error in refused]
    if refused:
        route, error = refused[0]
        raise CopyError(f"cannot copy {_describe(route)}: {os.strerror(error)}")


def lead_through(address: bytes, interface: int) -> None:
    """Make an interface of the copy the way to an address. Raises CopyError."""
    header = _Header(_family_of(address), 8 * len(address), table=_MAIN_TABLE, protocol=_BY_HAND, kind=_UNICAST)
    route = bytes(header) + attribute(_DESTINATION, address) + _native(_OUTGOING, interface)
    messages.create(ROUTE, [(_NEW_ROUTE, CREATE | _REPLACE, route)], "the route of a probe")


def of_own_packet(destination: bytes, source: bytes) -> Tuple[str, ...]:
    """Return the interface, the gateway and the source of a packet from the calling thread. Raises OSError."""
    _errors, answers = messages.send(ROUTE, [(_GET_ROUTE, 0, _lookup(destination, source, 0))])
    if not answers:
        return "", "", ""
    found = _attributes_of(answers[0])
    family = _family_of(destination)
    addresses = (socket.inet_ntop(family, found[key]) if key in found else "" for key in (_GATEWAY, _PREFERRED_SOURCE))
    return (socket.if_indextoname(_as_native(found[_OUTGOING])), *addresses)


def local_addresses(family: int) -> Iterator[bytes]:
    """Yield the destinations of the local table. Raises OSError."""
    return (_attributes_of(route).get(_DESTINATION, b"") for route in _listing(family, _LOCAL_TABLE))


def interfaces_of(routes: Iterable[bytes]) -> Iterator[int]:
    return (hop.interface for route in routes for hop in _hops(route))


def header(family: int) -> bytes:
    """Return the beginning of a request about all routes, or all routing rules, of a family."""
    return bytes(_Header(family))


def _listing(family: int, table: int, kind: int = 0) -> Iterator[bytes]:
    """Yield a table's routes of one type, or of all. Before Linux 4.20, the kernel lists all other routes too."""
    question = bytes(_Header(family, kind=kind)) + _native(_TABLE, table)
    # A table exists only once it has had a route.
    with contextlib.suppress(FileNotFoundError):
        yield from messages.dump(ROUTE, _GET_ROUTE, question, is_filtered=True)


def _routes_of(family: int, table: int, kind: int = 0) -> Iterator[bytes]:
    return (route for route in _listing(family, table, kind) if _is_in(route, family, table))


def _is_in(route: bytes, family: int, table: int) -> bool:
    """Return whether a listed route belongs to a table, and the copy's kernel does not make it by itself."""
    found = _header_of(route)
    is_automatic = found.flags & _CACHED or (found.table, found.protocol) == (_LOCAL_TABLE, _BY_KERNEL)
    return found.family == family and not is_automatic and _table_of(route) == table


def _covering(addresses: Collection[bytes], routes: Iterable[bytes]) -> Dict[bytes, List[bytes]]:
    """Return for each address all routes whose destination contains it. The copy's kernel chooses among them."""
    bits = 8 * len(next(iter(addresses)))
    found: Dict[bytes, List[bytes]] = {address: [] for address in addresses}
    by_length: Dict[int, Dict[int, List[bytes]]] = {}
    for route in routes:
        length = _header_of(route).length
        if length not in by_length:
            by_length[length] = {}
            for address in addresses:
                by_length[length].setdefault(as_number(address) >> bits - length, []).append(address)
        first = as_number(_attributes_of(route).get(_DESTINATION, b""))
        for address in by_length[length].get(first >> bits - length, ()):
            found[address].append(_portable(route))
    return found


def _is_local(answer: bytes) -> bool:
    """Return whether a lookup has ended in the local table. Without routing rules, that is a part of the main one."""
    found = _header_of(answer)
    return found.table == _LOCAL_TABLE or (found.protocol == _BY_KERNEL and found.kind in (_LOCAL, _BROADCAST))


def _as_unicast(answer: bytes) -> bytes:
    """Return the route that a lookup has found. The answer for a group of hosts has the type of that address."""
    found = _header_of(answer)
    kind = _UNICAST if found.kind in (_BROADCAST, _MULTICAST) else found.kind
    return bytes(found._replace(kind=kind)) + answer[_HEADER.size :]


def _is_plain(rule: bytes) -> bool:
    """Return whether a rule selects at most a source, an interface and a mark, and uses any route that it finds."""
    found = _header_of(rule)
    selectors = _attributes_of(rule)
    suppresses = _as_native(selectors.get(_SUPPRESSED_LENGTH, b"\xff" * 4)) != 0xFFFFFFFF
    return selectors.keys() <= _OF_PLAIN_RULE and not (found.flags or found.service or suppresses)


def _look_up_all(addresses: Sequence[bytes], source: bytes, more: bytes) -> Tuple[Dict[int, int], Dict[int, bytes]]:
    return messages.send(ROUTE, [(_GET_ROUTE, 0, _lookup(each, source, _AS_IN_TABLE) + more) for each in addresses])


def _lookup(destination: bytes, source: bytes, flags: int) -> bytes:
    found = _Header(_family_of(destination), 8 * len(destination), 8 * len(source), flags=flags)
    return bytes(found) + attribute(_DESTINATION, destination) + (source and attribute(_SOURCE, source))


def _portable(route: bytes) -> bytes:
    """Return a route without what changes by itself, such as its age."""
    found = _header_of(route)
    # A route that refuses is listed with the loopback interface, but IPv4 does not accept that.
    has_way = found.kind not in (_THROW, *_REFUSING.values())
    kept = only(route[_HEADER.size :], (*_OF_ROUTE, *_OF_WAY) if has_way else _OF_ROUTE)
    return bytes(found._replace(flags=found.flags & _DEAD)) + kept


def _hops(route: bytes) -> Iterator[_Hop]:
    """Yield a route's next hops, except for those that the kernel ignores because their link is down."""
    found = _attributes_of(route)
    if _OUTGOING in found and not _header_of(route).flags & _DEAD:
        yield _Hop(_as_native(found[_OUTGOING]), only(route[_HEADER.size :], _GATEWAYS))
    rest = found.get(_HOPS, b"")
    while rest:
        length, flags, weight, interface = _HOP.unpack_from(rest)
        if not flags & _DEAD:
            yield _Hop(interface, only(rest[_HOP.size : length], _GATEWAYS), weight)
        rest = rest[length:]


def _is_needed(route: bytes, numbers: Mapping[int, int]) -> bool:
    """Return False for a dead route, and for the routes that IPv6 gives an interface that is not copied."""
    found = _attributes_of(route)
    interfaces = set(interfaces_of([route]))
    if not interfaces:
        return _OUTGOING not in found and _HOPS not in found
    is_automatic = found.get(_DESTINATION) in _ON_EACH_LINK
    return not is_automatic or interfaces <= numbers.keys()


def _in_copy(route: bytes, numbers: Mapping[int, int], flags: int, left_out: int) -> bytes:
    """Return a route for the copy. flags: those of each hop with a gateway. left_out: the type of an attribute."""
    found = _header_of(route)._replace(flags=0)
    common = only(route[_HEADER.size :], _OF_ROUTE)
    hops = [hop._replace(interface=numbers[hop.interface]) for hop in _hops(route) if hop.interface in numbers]
    if not hops:
        # The copy cannot follow a packet through an interface that it lacks, and must not send it another way.
        kind = found.kind if found.kind in (_THROW, *_REFUSING.values()) else _UNREACHABLE
        return bytes(found._replace(kind=kind, scope=0)) + common
    common += only(route[_HEADER.size :], {_PREFERRED_SOURCE} - {left_out})
    if len(hops) == 1:
        found = found._replace(flags=flags if hops[0].gateway else 0)
        return bytes(found) + common + _native(_OUTGOING, hops[0].interface) + hops[0].gateway
    encoded = (
        _HOP.pack(_HOP.size + len(hop.gateway), flags if hop.gateway else 0, hop.weight, hop.interface) + hop.gateway
        for hop in hops
    )
    return bytes(found) + common + attribute(_HOPS, b"".join(encoded))


def _describe(route: bytes) -> str:
    found = _header_of(route)
    destination = _attributes_of(route).get(_DESTINATION)
    target = f"{socket.inet_ntop(found.family, destination)}/{found.length}" if destination else "default"
    return f"the route to {target} of the routing table {_table_of(route)}"


def _header_of(body: bytes) -> _Header:
    return _Header(*_HEADER.unpack_from(body))


def _attributes_of(body: bytes) -> Dict[int, bytes]:
    return values(body[_HEADER.size :])


def _table_of(body: bytes) -> int:
    """Return the table of a route or of a rule. The header has room only for the numbers below 256."""
    number = _attributes_of(body).get(_TABLE)
    return _as_native(number) if number else _header_of(body).table


def _family_of(address: bytes) -> int:
    return socket.AF_INET6 if len(address) == 16 else socket.AF_INET


def _beside(address: bytes) -> bytes:
    """Return a neighbouring address that is in the same subnet, and rarely its first or last one."""
    return address[:-1] + bytes((address[-1] ^ (3 if address[-1] & 3 in (1, 2) else 1),))


def _native(kind: int, number: int) -> bytes:
    return attribute(kind, struct.pack("=I", number))


def _as_native(value: bytes) -> int:
    return int(struct.unpack("=I", value)[0])
