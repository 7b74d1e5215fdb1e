# SPDX-License-Identifier: GPL-3.0-or-later
"""A TCP server that sends one byte on each connection in turn. It prints its port, and exits when stdin closes.

Its argument is the port, or 0 for any.
TCP only sends the next byte after the previous one was acknowledged, so two separate bytes prove both directions.
"""

import contextlib
import resource
import select
import socket
import sys
import time

RATE = 2000
"""The maximum of bytes per second over all connections. Each connection gets at most one per second."""
_TURNS = 50


def raise_file_limit() -> None:
    """Raise this process's limit of open files to the hard limit."""
    most = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))


def serve(listener: socket.socket) -> None:
    connections: list[socket.socket] = []
    due = time.monotonic()
    turn = 0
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
    raise_file_limit()
    with socket.create_server(("", int(sys.argv[1])), backlog=4096) as listener:
        sys.stdout.write(f"{listener.getsockname()[1]}\n")
        sys.stdout.flush()
        serve(listener)


if __name__ == "__main__":
    main()
