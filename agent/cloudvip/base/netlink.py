# SPDX-License-Identifier: GPL-3.0-or-later
"""Wait for netlink events that signal a change of the network configuration."""

import contextlib
import select
import socket
import struct
from types import MappingProxyType
from typing import Callable, Dict, Mapping

from cloudvip.base.clock import Clock, Deadline

_ROUTE = 0
NETLINK_XFRM = 6
NETLINK_NETFILTER = 12
# Netlink multicast groups: links, IPv4 addresses, routes, rules and netconf, and nftables.
_GROUPS = MappingProxyType({_ROUTE: 0x1 | 0x10 | 0x40 | 0x80 | 0x800000, NETLINK_NETFILTER: 0x40})
# A subscription to link and IPv4 address events only.
INTERFACES: Mapping[int, int] = {_ROUTE: 0x1 | 0x10}
# Also IPv6 addresses (0x100), routes (0x400) and rules (0x40000).
WITH_IPV6: Mapping[int, int] = {**_GROUPS, _ROUTE: _GROUPS[_ROUTE] | 0x40500}
# A router also watches the XFRM policies. Libreswan flushes all of them when it starts or stops.
WITH_POLICIES: Mapping[int, int] = {**_GROUPS, NETLINK_XFRM: 0x8}
# What an event means: nothing to us, a change that may need a repair, or one of a link or its own IPv4 address.
FOREIGN, OTHER, INTERFACE = range(3)
# The least seconds between two reads, so that a stream of events is read in batches. The first event is read at once.
_PAUSE = 0.05
# The socket option SO_RCVBUFFORCE.
_SET_BUFFER = 33
# Size of the receive buffer in bytes. The default overflows with a hundred link events.
_BUFFER = 4 << 20
_ATTRIBUTE = struct.Struct("=HH")


class NetlinkWatcher:
    """A netlink subscription that collects events from its creation on. A process needs only one.

    problem: why some events will not arrive, so that the caller has to poll; empty if all will.
    rate: returns what a message of NETLINK_ROUTE means. It gets an empty message if events are lost.
    is_woken: another thread has called wake(). The waiting thread resets it.
    """

    def __init__(self, subscribed: Mapping[int, int]) -> None:
        self.channels: Dict[socket.socket, int] = {}
        self.rate: Callable[[bytes], int] = lambda _message: INTERFACE
        self.problem = ""
        self._has_event = False
        self._clock = Clock()
        self._pause = Deadline(self._clock, 0.0)
        self.is_woken = False
        self._alarm, self._button = socket.socketpair()
        for protocol, groups in subscribed.items():
            try:
                channel = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, protocol)
                channel.bind((0, groups))
            except OSError as error:
                self.problem = f"cannot subscribe to the events of netlink protocol {protocol}: {error}"
                continue
            with contextlib.suppress(OSError):
                channel.setsockopt(socket.SOL_SOCKET, _SET_BUFFER, _BUFFER)
            channel.setblocking(False)
            self.channels[channel] = protocol

    def wait(self, seconds: float) -> bool:
        """Wait up to `seconds` for an event that concerns us, and return whether one has come since the last call."""
        self._wait_for(OTHER, 0.0 if self._has_event else seconds)
        has_event, self._has_event = self._has_event, False
        return has_event

    def wait_for_interfaces(self, seconds: float) -> bool:
        """Wait up to `seconds` for an event of one of our links or its own IPv4 address, and return whether one came.

        The next wait() still reports all events that were read here.
        """
        return self._wait_for(INTERFACE, seconds)

    def wake(self) -> None:
        """End the present wait, and the later ones until `is_woken` is reset."""
        self.is_woken = True
        with contextlib.suppress(OSError):
            self._button.send(b".", socket.MSG_DONTWAIT)

    def _wait_for(self, least: int, seconds: float) -> bool:
        deadline = Deadline(self._clock, seconds)
        while True:
            timeout = 0.0 if self.is_woken else max(0.0, deadline.remaining())
            ready = select.select([*self.channels, self._alarm], [], [], timeout)[0]
            if self._alarm in ready:
                ready.remove(self._alarm)
                self._alarm.recv(4096)
            if ready:
                self._clock.sleep(max(0.0, self._pause.remaining()))
                self._pause = Deadline(self._clock, _PAUSE)
            found = max(map(self._read, ready), default=FOREIGN)
            self._has_event |= found > FOREIGN
            if found >= least or self.is_woken or deadline.remaining() <= 0:
                return found >= least

    def _read(self, channel: socket.socket) -> int:
        """Empty a socket, and return the highest rating of its events."""
        found = FOREIGN
        is_rated = self.channels[channel] == _ROUTE
        while True:
            try:
                message = channel.recv(8192)
            except BlockingIOError:
                return found
            except OSError:
                # The buffer has overflowed.
                message = b""
            found = max(found, self.rate(message) if is_rated else OTHER)


def attributes(data: bytes) -> Dict[int, bytes]:
    """Split netlink data into attributes by type. Each value includes the attribute's header and padding."""
    found = {}
    start = 0
    size = len(data)
    while start < size:
        length, kind = _ATTRIBUTE.unpack_from(data, start)
        end = start + length + -length % 4
        found[kind & 0x3FFF] = data[start:end]
        start = end
    return found
