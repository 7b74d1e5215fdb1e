# SPDX-License-Identifier: GPL-3.0-or-later
"""Delete the connections that a former holder has routed from its kernel, where they would stay for five days.

conntrackd's own purge would also delete those of containers and VPNs. The numbers are those of the kernel's
nfnetlink_conntrack.h.
"""

import socket
import struct
from ipaddress import IPv4Address, IPv4Network
from typing import Callable, Dict, Iterator, Sequence

from cloudvip.core.router.watch import NETLINK_NETFILTER

_HEADER = struct.Struct("=IHHII")
_ATTRIBUTE = struct.Struct("=HH")
_GET, _DELETE = 0x101, 0x102
_REQUEST, _DUMP = 0x1, 0x300
# Messages of lower types end a dump, or report an error.
_FIRST_TYPE = 0x10
_IPV4 = struct.pack("=BBH", socket.AF_INET, 0, 0)
_ORIGINAL, _REPLY, _ID, _ZONE = 1, 2, 12, 18
_ADDRESSES, _SOURCE = 1, 1


def purge(kept: Sequence[IPv4Network], must_stop: Callable[[], bool]) -> int:
    """Delete the IPv4 connections of which neither end is in these networks. Returns their number. Raises OSError."""
    count = 0
    with socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, NETLINK_NETFILTER) as reader, socket.socket(
        socket.AF_NETLINK, socket.SOCK_RAW, NETLINK_NETFILTER
    ) as writer:
        reader.settimeout(10)
        _send(reader, _GET, _DUMP, b"")
        for entry in _entries(reader):
            if must_stop():
                break
            ends = [IPv4Address(_value(_value(entry[way][4:], _ADDRESSES), _SOURCE)) for way in (_ORIGINAL, _REPLY)]
            if not any(end in network for end in ends for network in kept):
                # The kernel only answers if the connection has gone meanwhile.
                _send(writer, _DELETE, 0, b"".join(entry.get(kind, b"") for kind in (_ORIGINAL, _ID, _ZONE)))
                count += 1
    return count


def _send(channel: socket.socket, kind: int, flags: int, attributes: bytes) -> None:
    body = _IPV4 + attributes
    channel.send(_HEADER.pack(_HEADER.size + len(body), kind, _REQUEST | flags, 0, 0) + body)


def _entries(channel: socket.socket) -> Iterator[Dict[int, bytes]]:
    while True:
        data = channel.recv(65536)
        while data:
            length, kind = _HEADER.unpack_from(data)[:2]
            if kind < _FIRST_TYPE:
                return
            yield _attributes(data[_HEADER.size + len(_IPV4) : length])
            data = data[length + -length % 4 :]


def _attributes(data: bytes) -> Dict[int, bytes]:
    """Each attribute with its header and padding, by its type."""
    found = {}
    while data:
        length, kind = _ATTRIBUTE.unpack_from(data)
        length += -length % 4
        found[kind & 0x3FFF], data = data[:length], data[length:]
    return found


def _value(data: bytes, kind: int) -> bytes:
    return _attributes(data)[kind][_ATTRIBUTE.size :]
