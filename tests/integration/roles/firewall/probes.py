# SPDX-License-Identifier: GPL-3.0-or-later
"""Send the first packet of many connections to and through a `Host`, and report which of them arrive."""

from __future__ import annotations

import os
import socket
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from itertools import product
from typing import NamedTuple

from lab.fabric import ns
from tests.integration.roles.firewall.hosts import ADDRESSES, FAR, FORBIDDEN, NODE, PEER, STRANGER, VIP, Host

SERVICES = (("tcp", 443), ("tcp", 445), ("tcp", 8443), ("udp", 53), ("udp", 5406))
# The namespace of each address. The node's interface towards it has the same name.
SIDES = {STRANGER: "near", PEER: "near", FAR: FAR, FORBIDDEN: FAR, NODE: NODE, VIP: NODE}
_KINDS = {"tcp": socket.SOCK_STREAM, "udp": socket.SOCK_DGRAM}
# More than the links that a packet, its answer and their ARP exchanges cross.
_HOPS = 16


class Probe(NamedTuple):
    source: str
    destination: str
    protocol: str
    port: int
    version: int

    def address(self, who: str) -> str:
        return ADDRESSES[who][self.version == 6]


PROBES = [
    Probe(source, destination, protocol, port, version)
    for source, destination, (protocol, port), version in product(SIDES, SIDES, SERVICES, (4, 6))
    if SIDES[source] not in (NODE, SIDES[destination]) and (version == 4 or FORBIDDEN not in (source, destination))
]


@contextmanager
def _on_one_cpu() -> Iterator[None]:
    allowed = os.sched_getaffinity(0)
    os.sched_setaffinity(0, {min(allowed)})
    try:
        yield
    finally:
        os.sched_setaffinity(0, allowed)


def _await_delivery(host: Host) -> None:
    """Wait for the packets on their way. Virtual links and the loopback interface share a CPU's queue."""
    with ns.socket_in(f"{host.name}-near", socket.AF_INET, socket.SOCK_DGRAM) as echo:
        echo.settimeout(30)
        echo.bind((ADDRESSES[STRANGER][0], 0))
        for _ in range(_HOPS):
            echo.sendto(b".", echo.getsockname())
            echo.recv(1)


def passing(host: Host, probes: list[Probe] = PROBES) -> set[Probe]:
    """Return the probes that reach their destination."""
    with ExitStack() as stack, _on_one_cpu():
        receivers, clients = [], {}
        for side, (protocol, port) in product((NODE, "near", FAR), SERVICES):
            server = stack.enter_context(ns.socket_in(f"{host.name}-{side}", socket.AF_INET6, _KINDS[protocol]))
            server.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            server.bind(("::", port))
            server.setblocking(False)
            receivers += [server] if protocol == "udp" else server.listen(128) or []
        for number, probe in enumerate(probes):
            family = socket.AF_INET6 if probe.version == 6 else socket.AF_INET
            client = ns.socket_in(f"{host.name}-{SIDES[probe.source]}", family, _KINDS[probe.protocol])
            clients[probe] = stack.enter_context(client)
            # A port of an earlier probe would make this one a part of a tracked connection.
            client.bind((probe.address(probe.source), next(host.source_ports)))
            client.setblocking(False)
            client.connect_ex((probe.address(probe.destination), probe.port))
            if probe.protocol == "udp":
                with suppress(OSError):
                    client.send(str(number).encode())
        _await_delivery(host)
        found = set()
        for receiver in receivers:
            with suppress(BlockingIOError):
                while True:
                    found.add(probes[int(receiver.recv(9))])
        for probe in (probe for probe in probes if probe.protocol == "tcp"):
            with suppress(OSError):
                clients[probe].getpeername()
                found.add(probe)
    return found
