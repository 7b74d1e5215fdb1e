# SPDX-License-Identifier: GPL-3.0-or-later
"""Ping VIPs. A cloud knows to which machine it delivers an address, but not whether that machine is alive."""

import contextlib
import socket
import time
from typing import Iterable

# By address family: the protocol and an echo request. The kernel fills in the checksum only for ICMPv6.
_ECHO = {socket.AF_INET: (1, b"\x08\0\xf7\xff\0\0\0\0"), socket.AF_INET6: (58, b"\x80\0\0\0\0\0\0\0")}
# How many requests are sent to each address, since one may get lost.
_REQUESTS = 3
# Seconds between the requests.
_PAUSE = 0.1


def answers_elsewhere(addresses: Iterable[str]) -> bool:
    """Return whether another machine answers for any of the addresses. An error counts as no answer."""
    with contextlib.ExitStack() as stack:
        channels = []
        for address in addresses:
            family = socket.AF_INET6 if ":" in address else socket.AF_INET
            with contextlib.suppress(OSError):
                channel = stack.enter_context(socket.socket(family, socket.SOCK_RAW, _ECHO[family][0]))
                # A connected socket receives only the packets from that address.
                channel.connect((address, 0))
                if channel.getsockname()[0] != address:
                    channels.append(channel)
        for _request in range(_REQUESTS if channels else 0):
            for channel in channels:
                with contextlib.suppress(OSError):
                    channel.send(_ECHO[channel.family][1], socket.MSG_DONTWAIT)
            time.sleep(_PAUSE)
            for channel in channels:
                with contextlib.suppress(OSError):
                    return bool(channel.recv(1, socket.MSG_DONTWAIT))
    return False
