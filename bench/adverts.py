# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs on a backup and says when it has heard the master.

Its source is the argument of `python3 -c`: standard library only.
"""

import json
import socket
import sys
import time

_VRRP = 112
# The slowest profile advertises every 1 s, and a master has to be elected first.
_PATIENCE_SECONDS = 20.0


def _next_advert(channel: socket.socket) -> int:
    """Wait for an advert, and return its time. cloudvip's health messages are VRRP too, for the virtual router 0."""
    deadline = time.monotonic() + _PATIENCE_SECONDS
    while time.monotonic() < deadline:
        packet = channel.recv(65535)
        header_length = (packet[0] & 0x0F) * 4
        if packet[header_length + 1] != 0:
            return time.monotonic_ns()
    raise TimeoutError("only health messages arrive")


def listen(channel: socket.socket) -> dict[str, int]:
    """When the second of two adverts came (monotonic ns), and how long after the first. Raises TimeoutError."""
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
