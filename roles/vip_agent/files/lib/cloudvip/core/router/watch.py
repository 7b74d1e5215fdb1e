# SPDX-License-Identifier: GPL-3.0-or-later
"""The service that puts back the routes which a network manager removes, and the table which `flush ruleset` does."""

import contextlib
import select
import socket
from typing import List, NoReturn

from cloudvip.base import systemd
from cloudvip.base.config import ConfigError
from cloudvip.base.netdev import NetdevError
from cloudvip.base.process import ProcessError
from cloudvip.core.mover import Mover
from cloudvip.core.router import kernel

NETLINK_NETFILTER = 12
# The news of links, of IPv4's addresses, routes and settings, and those of nftables.
_GROUPS = {socket.NETLINK_ROUTE: 0x1 | 0x10 | 0x40 | 0x800000, NETLINK_NETFILTER: 0x40}
# Seconds. Changes come in bursts, and never end on a node with a routing daemon. It also looks without any news.
_PAUSE, _LONGEST = 0.5, 30.0


def repair(mover: Mover) -> str:
    """Change what differs, and log it. Returns what went wrong."""
    try:
        done = kernel.apply(mover)
    except (ConfigError, NetdevError, ProcessError, OSError) as error:
        return str(error)
    if done:
        mover.log.info(f"router: {'; '.join(done[:3])}" + f"; and {len(done) - 3} more" * (len(done) > 3))
    return ""


def watch(mover: Mover) -> NoReturn:
    """Repair whenever the kernel tells of a change."""
    channels = _listen()
    problem = repair(mover)
    systemd.notify("READY=1")
    told = ""
    while True:
        if problem and problem != told:
            mover.log.warning(f"router: {problem}")
        told = problem
        mover.clock.sleep(_PAUSE)
        for channel in select.select(channels, [], [], _LONGEST)[0]:
            # It ends when there is no more, or when news were lost.
            with contextlib.suppress(OSError):
                while channel.recv(1):
                    pass
        problem = repair(mover)


def _listen() -> List[socket.socket]:
    channels = []
    for protocol, groups in _GROUPS.items():
        # A kernel without nftables has no table to lose.
        with contextlib.suppress(OSError):
            channel = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, protocol)
            channel.bind((0, groups))
            channel.setblocking(False)
            channels.append(channel)
    return channels
