# SPDX-License-Identifier: GPL-3.0-or-later
"""Measure outages as clients see them: send a numbered UDP packet every few ms to each VIP and along each routed flow.

The echo server replies with its host name, so a sample also shows which host answered. `Probe` collects the samples,
and pure functions turn them into a Measurement.
"""

from __future__ import annotations

import contextlib
import os
import selectors
import socket
import threading
import time
from bisect import bisect_left
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from itertools import pairwise
from typing import Literal, Self

from lab.control import FloatingIp, Flow, LabError, Machine, Status
from lab.echo import PORT
from lab.fabric.ns import socket_in
from lab.paths import client_netns

NS_PER_MS = 1_000_000
NS_PER_S = 1_000_000_000
# A reply that takes longer than this counts as lost. A hung node answers all queued packets when it resumes, which must
# not hide the outage.
LATE_AFTER_NS = NS_PER_S
# A packet sent less than this long ago counts as neither answered nor lost, because its reply may still arrive.
IN_FLIGHT_NS = 200 * NS_PER_MS
_MAX_ANSWER = 512
# The probe thread's nice value, if permitted. On a busy machine, a delayed probe would miss short outages.
_NICE = -15


@dataclass(frozen=True)
class Target:
    """An `address` to probe, from the network namespace of the client `source`."""

    kind: Literal["vip", "flow"]
    name: str
    source: str
    address: str

    @property
    def family(self) -> int:
        return socket.AF_INET6 if ":" in self.address else socket.AF_INET


@dataclass(frozen=True)
class Sample:
    """One probe packet, with times in monotonic ns. `by` is the first host that replied, `others` any further ones.

    `stalled` is the part of the round trip in which the probe missed its own schedule. The nodes share its machine, so
    they could not run either.
    """

    sequence: int
    sent: int
    answered: int | None = None
    by: str | None = None
    others: tuple[str, ...] = ()
    stalled: int = 0

    @property
    def late(self) -> bool:
        return self.answered is not None and self.answered - self.sent - self.stalled > LATE_AFTER_NS

    @property
    def ok(self) -> bool:
        return self.answered is not None and not self.late


@dataclass(frozen=True)
class Outage:
    """Consecutive lost packets. It lasts from sending the first lost packet to sending the next answered one.

    `end` is None if the outage lasted to the end of the samples. `last` is then the send time of the last packet.
    """

    start: int
    end: int | None
    last: int
    lost: int
    before: str | None
    after: str | None

    @property
    def ms(self) -> float:
        return ((self.last if self.end is None else self.end) - self.start) / NS_PER_MS


@dataclass(frozen=True)
class Measurement:
    """The summary of a target's samples. `lost` includes `late`. `hosts` is the sequence of the hosts that replied.

    `resolution_ms` is the longest gap between two packets; a shorter outage may have been missed. `duplicates` are the
    packets that several hosts answered, which shows an address that is delivered to two VNICs.
    """

    sent: int
    lost: int
    late: int
    outages: tuple[Outage, ...]
    hosts: tuple[str, ...]
    duplicates: tuple[tuple[int, tuple[str, ...]], ...]
    resolution_ms: float

    @property
    def longest(self) -> Outage | None:
        return max(self.outages, key=lambda outage: outage.ms, default=None)


def analyse(samples: Sequence[Sample]) -> Measurement:
    """Find the outages and duplicates in one target's samples, which must be in the order of sending."""
    outages: list[Outage] = []
    hosts: list[str] = []
    first: Sample | None = None
    before: str | None = None
    lost = 0
    for sample in samples:
        if not sample.ok:
            first = first or sample
            lost += 1
            continue
        if first:
            outages.append(Outage(first.sent, sample.sent, sample.sent, lost, before, sample.by))
            first = None
            lost = 0
        before = sample.by
        if before is not None and hosts[-1:] != [before]:
            hosts.append(before)
    if first:
        outages.append(Outage(first.sent, None, samples[-1].sent, lost, before, None))
    return Measurement(
        sent=len(samples),
        lost=sum(o.lost for o in outages),
        late=sum(s.late for s in samples),
        outages=tuple(outages),
        hosts=tuple(hosts),
        duplicates=tuple((s.sequence, (s.by or "?", *s.others)) for s in samples if s.others),
        resolution_ms=max((b.sent - a.sent for a, b in pairwise(samples)), default=0) / NS_PER_MS,
    )


def steady(samples: Sequence[Sample], now: int, window: int, since: int = 0) -> bool:
    """Return whether every probe packet of the last `window` ns was answered. The window must not begin before `since`.

    The window ends IN_FLIGHT_NS before `now`, so that replies can arrive. To rule out a gap in the probing, a packet
    must have been sent in the first tenth of the window.
    """
    begin = now - window - IN_FLIGHT_NS
    end = now - IN_FLIGHT_NS
    settled = [s for s in samples if begin <= s.sent <= end]
    return begin >= since and bool(settled) and settled[0].sent <= begin + window // 10 and all(s.ok for s in settled)


def plan_targets(status: Status) -> list[Target]:
    """Return what to probe: every VIP and every routed flow. Raises LabError if a VIP has no client to probe it.

    Without a cloud, each client has its own ARP cache, so the other clients probe the VIP too. Those probes count as
    flows.
    """
    vips = [
        Target("vip", ip.display_name or ip.address, _client_for(ip, status).name, ip.address)
        for ip in sorted(status.floating, key=lambda ip: (ip.display_name, ip.address))
    ]
    asked = {(vip.source, vip.address) for vip in vips}
    others = [(c, ip) for ip in status.floating for c in ip.answers if (c, ip.address) not in asked]
    return [
        *vips,
        *(Target("flow", f"{client} → {ip.address}", client, ip.address) for client, ip in others),
        *(_flow_target(flow) for flow in status.flows),
    ]


def _flow_target(flow: Flow) -> Target:
    return Target("flow", f"{flow.source} → {flow.target}", flow.source, flow.address)


def _client_for(ip: FloatingIp, status: Status) -> Machine:
    """Choose the client that probes a VIP: one in the VIP's subnet, or else one that shares no subnet with a node.

    A node would reply to any other client through a different VNIC than the one that received the request.
    """
    attached = {vnic.subnet for node in status.nodes for vnic in node.vnics}

    def distance(client: Machine) -> int:
        subnets = {vnic.subnet for vnic in client.vnics}
        if ip.subnet in subnets:
            return 0
        return 2 if subnets & attached else 1

    if not status.clients:
        raise LabError(f"topology {status.topology} has no client that could probe {ip.address}")
    return min(status.clients, key=distance)


def client_socket(client: str, family: int = socket.AF_INET) -> socket.socket:
    """A UDP socket in the client's network namespace. Raises LabError when there is no such client."""
    try:
        return socket_in(client_netns(client), family, socket.SOCK_DGRAM)
    except OSError as error:
        raise LabError(f"no network namespace for client {client} ({error.strerror}): is the lab up?") from error


class Probe:
    """Probes all `targets` every `interval_ms` in a background thread, between `start` and `stop`."""

    def __init__(
        self,
        targets: Sequence[Target],
        *,
        interval_ms: float = 10.0,
        port: int = PORT,
        socket_for: Callable[[str, int], socket.socket] = client_socket,
    ) -> None:
        self.targets = tuple(targets)
        self._interval = round(interval_ms * NS_PER_MS)
        self._port = port
        self._socket_for = socket_for
        self._sent: list[list[int]] = [[] for _ in targets]
        self._answers: list[dict[int, list[tuple[int, str]]]] = [{} for _ in targets]
        self._stop = threading.Event()
        self._thread: threading.Thread | None = None
        self._failure: Exception | None = None
        # select(2) has a timeout in µs, whereas epoll rounds up to whole ms.
        self._selector = selectors.SelectSelector()
        self._sockets: dict[tuple[str, int], socket.socket] = {}

    def __enter__(self) -> Self:
        self.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.stop()

    def start(self) -> None:
        """Open the sockets and start the probe thread. Raises LabError."""
        for source in {(t.source, t.family) for t in self.targets}:
            sock = self._socket_for(*source)
            sock.setblocking(False)
            self._sockets[source] = sock
            self._selector.register(sock, selectors.EVENT_READ)
        self._thread = threading.Thread(target=self._run, daemon=True, name="probe")
        self._thread.start()

    def stop(self) -> None:
        """Stop sending, wait for the replies in flight, and close the sockets. Idempotent."""
        self._stop.set()
        if self._thread:
            self._thread.join()
        self._selector.close()
        for sock in self._sockets.values():
            sock.close()

    def samples(self, target: Target, since: int = 0) -> list[Sample]:
        """The target's packets that were sent from `since` on (monotonic ns). Usable while the probe runs.

        Raises LabError if the probe thread has failed, because missing samples would hide an outage.
        """
        if self._failure:
            raise LabError(f"the probe failed: {self._failure!r}") from self._failure
        index = self.targets.index(target)
        sent = self._sent[index]
        answers = self._answers[index]
        numbers = range(bisect_left(sent, since), len(sent))
        return [make_sample(n, sent, answers.get(n, ()), self._interval) for n in numbers]

    def expects_replies(self, sent_before: int) -> bool:
        """Return whether replies to the packets from before this time may still be in flight.

        They get IN_FLIGHT_NS, counted in further packets, so that a stall of the machine does not use that time up.
        """
        further = len(self.samples(self.targets[0], sent_before))
        return not self._stop.is_set() and further * self._interval <= IN_FLIGHT_NS

    def measure(self, target: Target, since: int = 0) -> Measurement:
        return analyse(self.samples(target, since))

    def steady(self, target: Target, now: int, window: int, since: int = 0) -> bool:
        """Return whether the target has answered every packet of the last `window` ns; see the function `steady`."""
        return steady(self.samples(target, now - window - IN_FLIGHT_NS), now, window, since)

    def _run(self) -> None:
        try:
            self._ask()
        except Exception as error:
            self._failure = error

    def _ask(self) -> None:
        with contextlib.suppress(PermissionError):
            os.setpriority(os.PRIO_PROCESS, threading.get_native_id(), _NICE)
        start = time.monotonic_ns()
        slot = 0
        while not self._stop.is_set():
            now = time.monotonic_ns()
            due = start + slot * self._interval
            if now < due:
                self._receive((due - now) / NS_PER_S)
                continue
            self._send()
            # If the probe has fallen behind its schedule, skip the missed packets. Sending them late in a burst would
            # say nothing about the time that was missed.
            slot = (time.monotonic_ns() - start) // self._interval + 1
        deadline = time.monotonic_ns() + IN_FLIGHT_NS
        while self._awaited() and (left := deadline - time.monotonic_ns()) > 0:
            self._receive(left / NS_PER_S)

    def _send(self) -> None:
        for index, target in enumerate(self.targets):
            sent = self._sent[index]
            payload = b"%d %d" % (index, len(sent))
            sent.append(time.monotonic_ns())
            # A packet that the kernel refuses to send counts as lost.
            with contextlib.suppress(OSError):
                self._sockets[target.source, target.family].sendto(payload, (target.address, self._port))

    def _receive(self, seconds: float) -> None:
        for key, _ in self._selector.select(seconds):
            sock = key.fileobj
            assert isinstance(sock, socket.socket)
            with contextlib.suppress(BlockingIOError):
                while True:
                    self._note(*sock.recvfrom(_MAX_ANSWER), time.monotonic_ns())

    def _note(self, answer: bytes, peer: tuple[str, int], now: int) -> None:
        try:
            index, sequence, name = answer.split(b" ", 2)
            target = self.targets[int(index)]
            answers = self._answers[int(index)]
            number = int(sequence)
        except (ValueError, IndexError):
            return
        # Ignore a reply from another address than the probed one: a connected socket would never receive it.
        if peer[:2] == (target.address, self._port):
            answers.setdefault(number, []).append((now, name.decode(errors="replace")))

    def _awaited(self) -> bool:
        return any(
            sent and len(sent) - 1 not in answers for sent, answers in zip(self._sent, self._answers, strict=True)
        )


def make_sample(sequence: int, sent: Sequence[int], answers: Sequence[tuple[int, str]], interval: int) -> Sample:
    """Return a packet's Sample, from the send times of the target's packets, and its replies' times and hosts."""
    if not answers:
        return Sample(sequence, sent[sequence])
    (answered, by), *more = answers
    others = tuple(dict.fromkeys(host for _, host in more if host != by))
    running = (bisect_left(sent, answered, sequence) - sequence) * interval
    stalled = max(0, answered - sent[sequence] - running)
    return Sample(sequence, sent[sequence], answered, by, others, stalled)
