# SPDX-License-Identifier: GPL-3.0-or-later
"""A TCP server that sends a byte on each connection in turn. It says its port, and ends with its input.

TCP sends the next byte only when the last one was acknowledged. So two that arrive apart prove both directions.
"""

import contextlib
import resource
import select
import socket
import sys
import time

RATE = 2000
"""The most bytes in a second. No connection gets more than one."""
_TURNS = 50


def allow_all_files() -> None:
    """Let this process have as many sockets as the system lets it."""
    most = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))


def serve(listener: socket.socket) -> None:
    connections: list[socket.socket] = []
    due, turn = time.monotonic(), 0
    while True:
        ready = select.select([sys.stdin, listener], [], [], max(0.0, due - time.monotonic()))[0]
        if sys.stdin in ready:
            return
        if ready:
            connections.append(listener.accept()[0])
        if time.monotonic() >= due:
            turns = max(_TURNS, len(connections) * _TURNS // RATE)
            due, turn = time.monotonic() + 1 / _TURNS, (turn + 1) % turns
            for connection in connections[turn::turns]:
                with contextlib.suppress(OSError):
                    connection.send(b".", socket.MSG_DONTWAIT)


def main() -> None:
    allow_all_files()
    with socket.create_server(("", 0), backlog=4096) as listener:
        sys.stdout.write(f"{listener.getsockname()[1]}\n")
        sys.stdout.flush()
        serve(listener)


if __name__ == "__main__":
    main()
