# SPDX-License-Identifier: GPL-3.0-or-later
"""Delete conntrack entries: those of a former holder, those without SNAT, and those of a former customer.

conntrackd's own purge would also delete the connections of containers and VPNs. The constants are from the kernel's
nfnetlink_conntrack.h.
"""

import itertools
import socket
import struct
from ipaddress import IPv4Address, IPv4Network
from typing import Callable, Collection, Dict, Iterable, Iterator, Sequence

from cloudvip.base.netlink import NETLINK_NETFILTER, attributes
from cloudvip.core.router.ipsec import IpsecPolicy, is_encrypted
from cloudvip.core.router.routes import outgoing_interfaces

_HEADER = struct.Struct("=IHHII")
_GET = 0x101
_DELETE = 0x102
_REQUEST = 0x1
_DUMP = 0x300
# Netlink messages with a lower type are control messages, which end a dump or report an error.
_FIRST_TYPE = 0x10
_IPV4 = struct.pack("=BBH", socket.AF_INET, 0, 0)
_ORIGINAL = 1
_REPLY = 2
_STATUS = 3
_ID = 12
_ZONE = 18
_HAS_SNAT = 1 << 4
_ADDRESSES = 1
_SOURCE = 1


def purge(kept: Sequence[IPv4Network], must_stop: Callable[[], bool]) -> int:
    """Delete the tracked IPv4 connections with neither end in `kept`, and return their number. Raises OSError."""
    return _delete(itertools.takewhile(lambda _: not must_stop(), _routed(kept)))


def purge_untranslated(kept: Sequence[IPv4Network], translated: Collection[str], ipsec: Sequence[IpsecPolicy]) -> int:
    """Delete the routed connections that leave by a `translated` interface without SNAT, and return their number.

    Their next packet starts a new connection, which the kernel translates. Connections with an end in `kept` stay,
    and so do those through an IPsec tunnel. Raises OSError and ProcessError.
    """
    entries = [
        entry
        for entry in _routed(kept)
        if not int.from_bytes(entry[_STATUS][4:], "big") & _HAS_SNAT
        and not is_encrypted(ipsec, _sender(entry, _ORIGINAL), _sender(entry, _REPLY))
    ]
    interfaces = outgoing_interfaces({str(_sender(entry, _REPLY)) for entry in entries})
    return _delete(entry for entry in entries if interfaces.get((str(_sender(entry, _REPLY)), "")) in translated)


def purge_ranges(kept: Sequence[IPv4Network], ranges: Collection[IPv4Network]) -> int:
    """Delete the connections with an end in `ranges` and none in `kept`, and return their number. Raises OSError."""
    # There may be thousands of ranges, but they have few sizes.
    masks = {int(each.netmask) for each in ranges}
    wanted = {(int(each.network_address), int(each.netmask)) for each in ranges}

    def has_end_in_range(entry: Dict[int, bytes]) -> bool:
        ends = int(_sender(entry, _ORIGINAL)), int(_sender(entry, _REPLY))
        return any((end & mask, mask) in wanted for end in ends for mask in masks)

    return _delete(filter(has_end_in_range, _routed(kept)))


def _routed(kept: Sequence[IPv4Network]) -> Iterator[Dict[int, bytes]]:
    with socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, NETLINK_NETFILTER) as reader:
        reader.settimeout(10)
        _send(reader, _GET, _DUMP, b"")
        for entry in _entries(reader):
            ends = _sender(entry, _ORIGINAL), _sender(entry, _REPLY)
            if not any(end in network for end in ends for network in kept):
                yield entry


def _sender(entry: Dict[int, bytes], direction: int) -> IPv4Address:
    return IPv4Address(_value(_value(entry[direction][4:], _ADDRESSES), _SOURCE))


def _delete(entries: Iterable[Dict[int, bytes]]) -> int:
    count = 0
    with socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, NETLINK_NETFILTER) as writer:
        for entry in entries:
            # No reply is read: the kernel sends one only if the connection is already gone.
            _send(writer, _DELETE, 0, b"".join(entry.get(kind, b"") for kind in (_ORIGINAL, _ID, _ZONE)))
            count += 1
    return count


def _send(channel: socket.socket, kind: int, flags: int, payload: bytes) -> None:
    body = _IPV4 + payload
    channel.send(_HEADER.pack(_HEADER.size + len(body), kind, _REQUEST | flags, 0, 0) + body)


def _entries(channel: socket.socket) -> Iterator[Dict[int, bytes]]:
    while True:
        data = channel.recv(65536)
        while data:
            length, kind = _HEADER.unpack_from(data)[:2]
            if kind < _FIRST_TYPE:
                return
            yield attributes(data[_HEADER.size + len(_IPV4) : length])
            data = data[length + -length % 4 :]


def _value(data: bytes, kind: int) -> bytes:
    return attributes(data)[kind][4:]
