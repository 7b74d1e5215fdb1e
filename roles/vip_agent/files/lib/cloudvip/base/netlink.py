# SPDX-License-Identifier: GPL-3.0-or-later
"""Wait for netlink events that signal a change of the network configuration, without parsing them."""

import contextlib
import select
import socket
from types import MappingProxyType
from typing import List, Mapping

NETLINK_XFRM, NETLINK_NETFILTER = 6, 12
# Netlink multicast groups: links, IPv4 addresses, routes, rules and netconf, and nftables.
_GROUPS = MappingProxyType({socket.NETLINK_ROUTE: 0x1 | 0x10 | 0x40 | 0x80 | 0x800000, NETLINK_NETFILTER: 0x40})
# A subscription to link and IPv4 address events only.
INTERFACES: Mapping[int, int] = {socket.NETLINK_ROUTE: 0x1 | 0x10}
# Also IPv6 addresses (0x100), routes (0x400) and rules (0x40000).
WITH_IPV6: Mapping[int, int] = {**_GROUPS, socket.NETLINK_ROUTE: _GROUPS[socket.NETLINK_ROUTE] | 0x40500}
# A router also watches the XFRM policies. Libreswan flushes all of them when it starts or stops.
WITH_POLICIES: Mapping[int, int] = {**_GROUPS, NETLINK_XFRM: 0x8}


class NetlinkWatcher:
    """A netlink subscription that collects events from its creation, or from the last wait().

    problem: why some events will not arrive, so that the caller has to poll; empty if all will.
    """

    def __init__(self, subscribed: Mapping[int, int] = _GROUPS) -> None:
        self.channels: List[socket.socket] = []
        self.problem = ""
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
        """Wait up to `seconds` for a netlink event, and return whether one arrived."""
        ready = select.select(self.channels, [], [], seconds)[0]
        for channel in ready:
            # Drain the socket. recv() raises when it is empty, or when its buffer has overflowed.
            with contextlib.suppress(OSError):
                while channel.recv(1):
                    pass
        return bool(ready)
