# SPDX-License-Identifier: GPL-3.0-or-later
"""The echo server, for real over loopback."""

from __future__ import annotations

import contextlib
import socket
import threading
from collections.abc import Iterator
from typing import Any

from lab import echo


@contextlib.contextmanager
def serving(sock: socket.socket) -> Iterator[int]:
    """An echo server named vr9 on all of loopback's addresses; gives its port."""
    stop = threading.Event()
    with sock:
        echo.bind(sock, port=0)
        thread = threading.Thread(target=echo.serve, args=(sock, "vr9", stop))
        thread.start()
        try:
            yield sock.getsockname()[1]
        finally:
            stop.set()
            thread.join()


def ask(target: tuple[str, int], payload: bytes) -> tuple[bytes, tuple[str, int]]:
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as client:
        client.settimeout(5)
        client.bind(("127.0.0.1", 0))
        client.sendto(payload, target)
        answer, peer = client.recvfrom(2048)
        return answer, peer


class Refusing(socket.socket):
    """A socket whose first answer is refused, as by a firewall."""

    refused = False

    def sendmsg(self, *args: Any) -> int:
        if not self.refused:
            self.refused = True
            raise PermissionError
        return super().sendmsg(*args)


def test_an_answer_that_cannot_be_sent_ends_nothing() -> None:
    with serving(Refusing(socket.AF_INET, socket.SOCK_DGRAM)) as port:
        with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as client:
            client.sendto(b"refused", ("127.0.0.1", port))
        assert ask(("127.0.0.1", port), b"still there?") == (b"still there? vr9", ("127.0.0.1", port))
