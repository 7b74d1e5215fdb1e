# SPDX-License-Identifier: GPL-3.0-or-later
"""TCP connections between two clients, held open through the routers. Only the server (lab.tcp_sender) sends data."""

from __future__ import annotations

import contextlib
import selectors
import socket
import struct
import subprocess
import sys
import time
from collections.abc import Iterator
from dataclasses import dataclass

from lab import paths, tcp_sender
from lab.control import Flow, LabError
from lab.fabric import ns

_CONNECT_SECONDS = 10.0
# SO_LINGER value that closes a connection with a reset, which leaves no conntrack entry on the routers.
_RESET = struct.pack("ii", 1, 0)


@dataclass(frozen=True)
class Survival:
    """How many of the held TCP connections have survived a failover, and how many were reset.

    The remaining ones hang.
    """

    flow: str
    opened: int
    survived: int
    reset: int

    def __str__(self) -> str:
        lost = f"; {self.reset} were reset, {self.opened - self.survived - self.reset} hang"
        text = f"{self.survived} of {self.opened} TCP connections {self.flow} survived"
        return text + (lost if self.survived < self.opened else "")


class Connections:
    def __init__(self, flow: Flow, sockets: list[socket.socket]) -> None:
        self._flow = flow
        self._sockets = sockets

    def survival(self, within: float = 60.0) -> Survival:
        """Count the TCP connections that still work: those that receive data twice after their buffer is drained."""
        needed = dict.fromkeys(self._sockets, 3)
        reset = 0
        deadline = time.monotonic() + within
        with selectors.EpollSelector() as selector:
            for each in self._sockets:
                selector.register(each, selectors.EVENT_READ, each)
            while needed and (left := deadline - time.monotonic()) > 0:
                for key, _ in selector.select(left):
                    is_open = _read(key.data)
                    needed[key.data] -= 1
                    reset += not is_open
                    if not (is_open and needed[key.data]):
                        selector.unregister(key.data)
                        del needed[key.data]
        opened = len(self._sockets)
        return Survival(f"{self._flow.source} → {self._flow.target}", opened, opened - reset - len(needed), reset)


def _read(connection: socket.socket) -> bool:
    try:
        return bool(connection.recv(65536))
    except OSError:
        return False


@contextlib.contextmanager
def held(flow: Flow, count: int, port: int = 0) -> Iterator[Connections]:
    """Hold `count` TCP connections open between two clients, through the routers.

    port: the server's, or 0 for any. Raises LabError if one fails to open.
    """
    tcp_sender.raise_file_limit()
    command = ["ip", "netns", "exec", paths.client_netns(flow.target), sys.executable, "-IS", tcp_sender.__file__]
    sockets: list[socket.socket] = []
    with subprocess.Popen([*command, str(port)], stdin=subprocess.PIPE, stdout=subprocess.PIPE) as server:
        try:
            assert server.stdout
            port = int(server.stdout.readline())
            try:
                with ns.enter(paths.client_netns(flow.source)):
                    while len(sockets) < count:
                        sockets.append(socket.create_connection((flow.address, port), _CONNECT_SECONDS))
                        sockets[-1].setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, _RESET)
            except OSError as error:
                raise LabError(f"connection {len(sockets) + 1} from {flow.source} to {flow.target}: {error}") from error
            yield Connections(flow, sockets)
        finally:
            for each in sockets:
                each.close()
