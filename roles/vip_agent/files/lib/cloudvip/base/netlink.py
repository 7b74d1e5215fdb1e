# SPDX-License-Identifier: GPL-3.0-or-later
"""Hear from the kernel that something about the network has changed, without reading what."""

import contextlib
import select
import socket
from types import MappingProxyType
from typing import List, Mapping

NETLINK_NETFILTER = 12
# The news of links, of IPv4's addresses, routes, rules and settings, and those of nftables.
_GROUPS = MappingProxyType({socket.NETLINK_ROUTE: 0x1 | 0x10 | 0x40 | 0x80 | 0x800000, NETLINK_NETFILTER: 0x40})
# Only the events of IPv4 addresses.
ADDRESSES: Mapping[int, int] = {socket.NETLINK_ROUTE: 0x10}


class Changes:
    """The changes since this was made, or since the last wait()."""

    def __init__(self, subscribed: Mapping[int, int] = _GROUPS) -> None:
        self._channels: List[socket.socket] = []
        for protocol, groups in subscribed.items():
            # A kernel without nftables has no table to lose.
            with contextlib.suppress(OSError):
                channel = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, protocol)
                channel.bind((0, groups))
                channel.setblocking(False)
                self._channels.append(channel)

    def wait(self, seconds: float) -> bool:
        """Whether there was one, or is one within so many seconds."""
        ready = select.select(self._channels, [], [], seconds)[0]
        for channel in ready:
            # It ends when there is no more, or when news were lost.
            with contextlib.suppress(OSError):
                while channel.recv(1):
                    pass
        return bool(ready)
