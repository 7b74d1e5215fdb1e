# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Send pings through an ICMP socket."""

import contextlib
import socket
import struct
import time
from typing import Iterator, List, Optional, Tuple

from .series import Series, family_of

INTERVAL = 0.01
REQUEST = {socket.AF_INET: 8, socket.AF_INET6: 128}
REPLY = {socket.AF_INET: 0, socket.AF_INET6: 129}
HEADER = struct.Struct("!BBHHH")
_NUMBERS = struct.Struct("!HI")
# The sequence number of unmeasured pings. It is reserved, because their replies may arrive during the measurement.
_UNMEASURED = 0xFFFFFFFF


def message(kind: int, token: bytes, index: int, number: int) -> bytes:
    """Return an ICMP message with its checksum, which only some kinds of socket fill in."""
    body = token + _NUMBERS.pack(index, number)
    packet = HEADER.pack(kind, 0, 0, 0, number & 0xFFFF) + body + bytes(len(body) % 2)
    total = sum(struct.unpack(f"!{len(packet) // 2}H", packet))
    total = (total >> 16) + (total & 0xFFFF)
    return HEADER.pack(kind, 0, ~(total + (total >> 16)) & 0xFFFF, 0, number & 0xFFFF) + body


def numbers(data: bytes, kind: int, token: bytes) -> Iterator[Tuple[int, int]]:
    """Yield the address's index and the ping's number if an ICMP message is of this kind and has the token."""
    body = data[HEADER.size :]
    if data[:1] == bytes([kind]) and len(body) == len(token) + _NUMBERS.size and body.startswith(token):
        yield _NUMBERS.unpack_from(body, len(token))


def without_ipv4_header(data: bytes) -> bytes:
    """Return the ICMP message in received data.

    Raw sockets deliver the IPv4 header, and on macOS datagram sockets do too. No ICMP type looks like version 4.
    """
    return data[(data[0] & 15) * 4 :] if data and data[0] >> 4 == 4 else data


def received(channel: socket.socket) -> Iterator[bytes]:
    """Yield the packets that wait in a non-blocking socket."""
    with contextlib.suppress(OSError):
        while True:
            yield channel.recv(2048)


def open_socket(family: socket.AddressFamily) -> Optional[socket.socket]:
    """Open an unprivileged ICMP socket, or else a raw one. Return None if this user may open neither."""
    protocol = socket.IPPROTO_ICMP if family == socket.AF_INET else socket.IPPROTO_ICMPV6
    for kind in (socket.SOCK_DGRAM, socket.SOCK_RAW):
        with contextlib.suppress(OSError):
            return socket.socket(family, kind, protocol)
    return None


class SocketSeries(Series):
    """Pings one address through a socket from `open_socket`. Raises OSError if there is no route to the address."""

    def __init__(self, channel: socket.socket, address: str, token: bytes, index: int) -> None:
        super().__init__(INTERVAL)
        self._channel = channel
        self._family = family_of(address)
        self._token = token
        self._index = index
        channel.setblocking(False)
        # Connecting pins the source address. If it disappears, as when a VPN drops, pings do not take another route.
        channel.connect((address, 0))

    def send_unmeasured(self) -> None:
        self._send(_UNMEASURED)

    def send(self) -> None:
        self.sent.append(time.monotonic())
        self._send(len(self.sent) - 1)

    def _send(self, number: int) -> None:
        # A ping that the kernel refuses to send is lost like any other.
        with contextlib.suppress(OSError):
            self._channel.send(message(REQUEST[self._family], self._token, self._index, number))

    def descriptors(self) -> List[int]:
        return [self._channel.fileno()]

    def receive(self) -> None:
        """Record the replies for this address. The socket may also receive replies from other addresses."""
        for data in received(self._channel):
            for index, number in numbers(without_ipv4_header(data), REPLY[self._family], self._token):
                if index == self._index and number < len(self.sent):
                    self.answered.setdefault(number, time.monotonic())

    def close(self) -> None:
        self._channel.close()
