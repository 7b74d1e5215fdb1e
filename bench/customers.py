# SPDX-License-Identifier: GPL-3.0-or-later
"""Measure what thousands of mapped and filtered customers cost a router: for each packet, and for adding one more."""

from __future__ import annotations

import contextlib
import functools
import itertools
import os
import random
import socket
import statistics
import struct
import tempfile
import time
from collections.abc import Callable, Sequence
from ipaddress import IPv4Network
from pathlib import Path
from typing import Any

from bench.measures import turns
from bench.namespaces import VENDOR, Site, mac, site
from bench.rig import BenchError
from bench.stats import Measure, Series, Unit
from lab.fabric import ns

_CUSTOMERS = 2000
_FLOWS = 2000
_PORT = 514
# A batch is so short that other processes interrupt few, and the median leaves those out.
_BATCH = 250
# Turns for each repetition. Many short ones let the routers share the machine's changes of speed.
_TURNS = 3
# The source ports of new connections. A port that is used again belongs to an open one, so this range limits the turns.
_NEW_PORTS = range(1024 + _FLOWS, 65536)
_CLIENT = IPv4Network(VENDOR)[20].packed
_SNAT_ADDRESS = socket.inet_aton("10.0.1.4")
_Frames = Sequence[tuple[socket.socket, bytes]]


def networks(count: int) -> list[dict[str, Any]]:
    """Return customers that share no rules: each has its own ports, and its own distance to its mapped addresses."""
    blocks = random.Random(0).sample(range(1 << 14), 1 << 14)
    return [
        {
            "name": f"c{n}",
            "destination": f"172.{16 + n // 256}.{n % 256}.0/24",
            "mapped_to": f"100.{64 + blocks[n] // 256}.{blocks[n] % 256}.0/24",
            "inbound": [
                {"protocol": "tcp", "ports": str(10_000 + n), "peer": "0.0.0.0/0"},
                {"protocol": "icmp", "ports": "", "peer": "0.0.0.0/0"},
                {"protocol": "udp", "ports": str(_PORT), "peer": VENDOR},
            ],
            "outbound": [{"protocol": "tcp", "ports": str(10_000 + n), "peer": VENDOR}],
        }
        for n in range(count)
    ]


def _frame(side: int, source: bytes, destination: bytes, ports: tuple[int, int]) -> bytes:
    """Return an empty UDP datagram for the router's interface on a side."""
    header = struct.pack("!BxHIBBH4s4s", 0x45, 28, 0, 64, socket.IPPROTO_UDP, 0, source, destination)
    checksum = (-int.from_bytes(header) % 0xFFFF).to_bytes(2)
    ethernet = bytes.fromhex(mac(side).replace(":", "") + "0200000000fe0800")
    return ethernet + header[:10] + checksum + header[12:] + struct.pack("!HHH2x", *ports, 8)


class _Router:
    """A router with SNAT and isolation, and the sockets that put frames on its links. busy: how many get traffic."""

    def __init__(self, machines: Site, customers: int, busy: int, stack: contextlib.ExitStack) -> None:
        self._site = machines
        self._customers = customers
        self._configure(customers)
        self._ports = iter(_NEW_PORTS)
        self._links = []
        for side in (0, 1):
            # Nobody has this MAC address, so a forwarded packet causes no more work.
            machines.sh("router", f"ip neighbour replace 10.0.{side}.1 lladdr 02:00:00:00:00:ff dev side{side}")
            link = ns.socket_in(machines.path(f"gateway{side}"), socket.AF_PACKET, socket.SOCK_RAW)
            stack.enter_context(link).bind(("router", 0))
            self._links.append(link)
        cycled = itertools.islice(itertools.cycle(networks(busy)), _FLOWS)
        self._hosts = [[IPv4Network(each[key])[10].packed for key in ("destination", "mapped_to")] for each in cycled]

    def _configure(self, customers: int) -> None:
        self._site.configure({1: networks(customers)}, snat=True, isolated=True)

    def packets(self) -> float:
        """Return the microseconds for a packet of an open connection, in both directions."""
        frames = []
        for port, (own, known) in enumerate(self._hosts, 1024):
            frames.append((self._links[0], _frame(0, _CLIENT, known, (port, _PORT))))
            frames.append((self._links[1], _frame(1, own, _SNAT_ADDRESS, (_PORT, port))))
        return self._forward(frames * 2)

    def connections(self) -> float:
        """Return the microseconds for the first packet of a connection."""
        ports = itertools.islice(self._ports, _FLOWS)
        frames = (_frame(0, _CLIENT, self._hosts[port % _FLOWS][1], (port, _PORT)) for port in ports)
        return self._forward([(self._links[0], frame) for frame in frames])

    def _forward(self, frames: _Frames) -> float:
        before = self._forwarded()
        durations = []
        for start in range(0, len(frames), _BATCH):
            batch = frames[start : start + _BATCH]
            began = time.perf_counter()
            # The kernel forwards a frame before it returns from sending it.
            for link, frame in batch:
                link.send(frame)
            durations.append((time.perf_counter() - began) / len(batch) * 1e6)
        if (forwarded := self._forwarded() - before) < len(frames):
            raise BenchError(f"the router has forwarded {forwarded} of {len(frames)} packets")
        return statistics.median(durations)

    def _forwarded(self) -> int:
        lines = self._site.sh("router", "grep side /proc/net/dev").splitlines()
        return sum(int(line.split()[10]) for line in lines)

    def addition(self) -> float:
        """Return the seconds of CPU in which the agent applies one more customer, and reports its status."""
        before = sum(os.times()[2:4])
        self._configure(self._customers + 1)
        self._site.cloudvip("status", "--json")
        seconds = sum(os.times()[2:4]) - before
        self._configure(self._customers)
        return seconds


def customers(repetitions: int, runs: int) -> list[Measure]:
    """Compare a router that has thousands of customers with one that has a single one. Raises BenchError."""
    with contextlib.ExitStack() as stack:

        def router(size: int, busy: int) -> _Router:
            directory = Path(stack.enter_context(tempfile.TemporaryDirectory()))
            return _Router(stack.enter_context(site(directory)), size, busy, stack)

        one = router(1, 1)
        many = router(_CUSTOMERS, 1)
        spread = router(_CUSTOMERS, _CUSTOMERS)
        found = []
        count = min(_TURNS * repetitions, len(_NEW_PORTS) // _FLOWS)
        for name, work in (("a packet", _Router.packets), ("a new connection", _Router.connections)):
            base, same, cold = _in_turns(count, work, (one, many, spread), "µs")
            found.append(Measure(f"{name}, {_CUSTOMERS:,} customers", "one customer", same, base, 1 / 0.9))
            # Each packet finds its customer's route, rules and counters outside of the processor's nearest caches.
            found.append(Measure(f"{name}, to each of them in turn", "one customer", cold, base, None))
        base, last = _in_turns(runs, _Router.addition, (one, many), "s")
        return [*found, Measure(f"the agent's CPU for customer {_CUSTOMERS + 1:,}", "the second", last, base, None)]


def _in_turns(count: int, work: Callable[[_Router], float], routers: Sequence[_Router], unit: Unit) -> list[Series]:
    values: dict[_Router, list[float]] = {router: [] for router in routers}

    def measure(router: _Router) -> None:
        values[router].append(work(router))

    turns(count, *(functools.partial(measure, router) for router in routers))
    return [Series(tuple(each), unit) for each in values.values()]
