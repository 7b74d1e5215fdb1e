# SPDX-License-Identifier: GPL-3.0-or-later
"""Wait for netlink events that signal a change of the network configuration."""

import select
import socket
import struct
from types import MappingProxyType
from typing import List, Mapping

from cloudvip.base.clock import Clock, Deadline

NETLINK_XFRM, NETLINK_NETFILTER = 6, 12
# Netlink multicast groups: links, IPv4 addresses, routes, rules and netconf, and nftables.
_GROUPS = MappingProxyType({socket.NETLINK_ROUTE: 0x1 | 0x10 | 0x40 | 0x80 | 0x800000, NETLINK_NETFILTER: 0x40})
# A subscription to link and IPv4 address events only.
INTERFACES: Mapping[int, int] = {socket.NETLINK_ROUTE: 0x1 | 0x10}
# Also IPv6 addresses (0x100), routes (0x400) and rules (0x40000).
WITH_IPV6: Mapping[int, int] = {**_GROUPS, socket.NETLINK_ROUTE: _GROUPS[socket.NETLINK_ROUTE] | 0x40500}
# A router also watches the XFRM policies. Libreswan flushes all of them when it starts or stops.
WITH_POLICIES: Mapping[int, int] = {**_GROUPS, NETLINK_XFRM: 0x8}
# The message types for a new or deleted link or address.
_INTERFACE_MESSAGES = (16, 17, 20, 21)


class NetlinkWatcher:
    """A netlink subscription that collects events from its creation on. A process needs only one.

    problem: why some events will not arrive, so that the caller has to poll; empty if all will.
    """

    def __init__(self, subscribed: Mapping[int, int]) -> None:
        self.channels: List[socket.socket] = []
        self.problem, self._has_event = "", False
        for protocol, groups in subscribed.items():
            try:
                channel = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, protocol)
                channel.bind((0, groups))
            except OSError as error:
                self.problem = f"cannot subscribe to the events of netlink protocol {protocol}: {error}"
                continue
            channel.setblocking(False)
            self.channels.append(channel)

    def wait(self, seconds: float) -> bool:
        """Wait up to `seconds` for an event, and return whether one has arrived since the last call."""
        self._receive(0.0 if self._has_event else seconds)
        has_event, self._has_event = self._has_event, False
        return has_event

    def wait_for_interfaces(self, seconds: float) -> bool:
        """Wait up to `seconds` for an event of a link or an address, and return whether one arrived.

        The next wait() still reports all events that were read here.
        """
        deadline = Deadline(Clock(), seconds)
        while not self._receive(max(0.0, deadline.remaining())):
            if deadline.remaining() <= 0:
                return False
        return True

    def _receive(self, seconds: float) -> bool:
        """Wait for events and read all of them. Return whether one is of a link or an address."""
        found = False
        for channel in select.select(self.channels, [], [], seconds)[0]:
            self._has_event = True
            try:
                while True:
                    found |= struct.unpack_from("=4xH", channel.recv(16))[0] in _INTERFACE_MESSAGES
            except OSError as error:
                # recv() raises when the socket is empty, or when its buffer has overflowed and events are lost.
                found |= not isinstance(error, BlockingIOError)
        return found
