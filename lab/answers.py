# SPDX-License-Identifier: GPL-3.0-or-later
"""Find out which host holds each IP address in a network without a cloud API, by sending UDP echo probes."""

from __future__ import annotations

import contextlib
import select
import socket
import time
from collections.abc import Callable, Sequence
from ipaddress import IPv4Address
from pathlib import Path

from pyroute2 import IPRoute

from lab.echo import PORT
from lab.fabric import ns

_AGAIN_SECONDS = 0.1
_MAX_ANSWER = 512


def hosts(
    questions: Sequence[tuple[str, str]], socket_for: Callable[[str], socket.socket], seconds: float, port: int = PORT
) -> dict[tuple[str, str], str]:
    """Send UDP echo probes from the clients repeatedly, until each has a reply or `seconds` have passed.

    :param questions: pairs of a client's name and an address to probe
    :return: the host that replied first, for each pair that got a reply
    """
    found: dict[tuple[str, str], str] = {}
    deadline = time.monotonic() + seconds
    with contextlib.ExitStack() as stack:
        sockets = {client: stack.enter_context(socket_for(client)) for client, _ in questions}
        clients = {sock: client for client, sock in sockets.items()}
        for sock in clients:
            sock.setblocking(False)
        while (open_ := [q for q in questions if q not in found]) and (now := time.monotonic()) < deadline:
            for client, address in open_:
                # Sending to an address that no host holds may fail.
                with contextlib.suppress(OSError):
                    sockets[client].sendto(b"who", (address, port))
            again = min(now + _AGAIN_SECONDS, deadline)
            while len(found) < len(questions) and (left := again - time.monotonic()) > 0:
                for sock in select.select([*clients], [], [], left)[0]:
                    with contextlib.suppress(OSError):
                        answer, (address, _) = sock.recvfrom(_MAX_ANSWER)
                        found.setdefault((clients[sock], address), answer.decode().partition(" ")[2])
    return found


def configured(netns: Path) -> set[IPv4Address]:
    """Return the IPv4 addresses on a node's interfaces, or an empty set if the node is down."""
    try:
        with ns.enter(netns), IPRoute() as inside:
            return {IPv4Address(m.get_attr("IFA_LOCAL")) for m in inside.get_addr(family=socket.AF_INET)}
    except OSError:
        return set()
