# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs on a VRRP backup, and prints the time and the interval of the master's adverts.

The source is passed to `python3 -c`, so it may only import the standard library.
"""

import json
import socket
import sys
import time

_VRRP = 112
# The timeout for receiving a VRRP advert. With the slowest timers, adverts are 1 s apart, and a master has to be
# elected first.
_PATIENCE_SECONDS = 20.0


def _next_advert(channel: socket.socket) -> int:
    """Wait for a VRRP advert, and return its time of arrival.

    Skip packets with the virtual router ID 0: they are cloudvip's health messages, not keepalived's adverts.
    """
    deadline = time.monotonic() + _PATIENCE_SECONDS
    while time.monotonic() < deadline:
        packet = channel.recv(65535)
        header_length = (packet[0] & 0x0F) * 4
        if packet[header_length + 1] != 0:
            return time.monotonic_ns()
    raise TimeoutError("only health messages arrive")


def listen(channel: socket.socket) -> dict[str, int]:
    """Wait for two adverts. Return the second one's time (monotonic ns) and the interval. Raises TimeoutError."""
    first = _next_advert(channel)
    at = _next_advert(channel)
    return {"at": at, "interval": at - first}


def main() -> int:
    with socket.socket(socket.AF_INET, socket.SOCK_RAW, _VRRP) as channel:
        channel.settimeout(_PATIENCE_SECONDS)
        sys.stdout.write(json.dumps(listen(channel)))
    return 0


if __name__ == "__main__":
    sys.exit(main())
