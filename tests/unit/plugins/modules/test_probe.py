# SPDX-License-Identifier: GPL-3.0-or-later
"""The module probe: how many pings it sends and where, and what counts as an outage."""

from __future__ import annotations

import os
import socket
import time
from pathlib import Path

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._ping import program, series, sockets
from ansible_collections.cloudvip.ha.plugins.modules import probe

from tests.unit.plugins.modules.conftest import Run

VIP, TOKEN = "192.0.2.50", "5d8c1f0e"
TIMES = [n / 100 for n in range(10)]


class Wire:
    """A fake ICMP socket that records each ping, and answers it while `answers` is true."""

    # The bytes before the ICMP message of a reply.
    header = b""

    def __init__(self, family: socket.AddressFamily) -> None:
        self.family = family
        self.sent: list[bytes] = []
        self.answers = True
        there, here = socket.socketpair(socket.AF_UNIX, socket.SOCK_DGRAM)
        here.setblocking(False)
        self.bring, self.fileno, self.recv = there.send, here.fileno, here.recv
        self.connect = self.setblocking = self.close = lambda *_: None

    def send(self, message: bytes) -> None:
        self.sent.append(message)
        if self.answers:
            self.bring(self.header + bytes([sockets.REPLY[self.family]]) + message[1:])


@pytest.fixture
def wires(monkeypatch: pytest.MonkeyPatch) -> list[Wire]:
    """The sockets that the module has opened."""
    opened: list[Wire] = []

    def open_socket(family: socket.AddressFamily) -> Wire:
        opened.append(Wire(family))
        return opened[-1]

    monkeypatch.setattr(sockets, "open_socket", open_socket)
    # Otherwise all later tests in this process would run at a higher priority than the processes that they wait for.
    monkeypatch.setattr(os, "setpriority", lambda *_: None)
    return opened


def test_only_a_few_pings_are_sent_until_a_node_confirms_that_they_reach_it(
    run: Run, wires: list[Wire], monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    file = tmp_path / "probing"
    file.touch()
    turns = iter(range(100))
    # No node ever confirms the pings, as if another host answered them.
    monkeypatch.setattr(probe.Prober, "receive", lambda *_: None if next(turns) < 99 else file.unlink())

    answer = run(probe.main, addresses=[VIP, "2001:db8::50"], token=TOKEN, file=str(file))

    assert "before the pings were confirmed" in answer["msg"]
    assert [len(wire.sent) for wire in wires] == [8, 8]


@pytest.mark.parametrize("header", [b"", bytes([0x45, *bytes(19)])], ids=["Linux", "macOS"])
def test_outages_are_measured_once_a_node_has_confirmed_the_pings(
    run: Run, wires: list[Wire], monkeypatch: pytest.MonkeyPatch, tmp_path: Path, header: bytes
) -> None:
    monkeypatch.setattr(Wire, "header", header)
    file = tmp_path / "probing"
    file.write_text("seen")
    read, answered_until = probe.read, []

    def then_lose_it(path: str) -> str | None:
        """Stop the replies after the first pings, then delete the control file, which the module reads periodically."""
        if not wires[0].answers:
            file.unlink()
        else:
            answered_until.append(time.time())
        wires[0].answers = not wires[0].sent
        return read(path)

    monkeypatch.setattr(probe, "read", then_lose_it)

    answer = run(probe.main, addresses=[VIP], token=TOKEN, file=str(file))

    ((start, end),) = answer["outages"][VIP]
    assert end is None
    # The first pings were answered.
    assert start > answered_until[0] + series.JITTER / 2
    assert answer["ended"] - start > series.JITTER / 2
    assert 0 < answer["resolution"] < 1


@pytest.mark.parametrize("round_trip", [0.001, 0.22, 0.4, 1.2])
def test_a_target_is_answering_only_if_all_pings_of_the_last_second_were_answered(round_trip: float) -> None:
    pings = series.Series(0.01)
    pings.sent = [n / 100 for n in range(1000)]
    pings.answered = {n: at + round_trip for n, at in enumerate(pings.sent) if at + round_trip <= 10}
    assert pings.is_answering(10)

    del pings.answered[int((10 - pings.reply_timeout()) * 100) - 1]
    assert not pings.is_answering(10)


@pytest.mark.parametrize(
    ("lost", "late", "expected"),
    [
        ([], [], []),
        ([3, 4], [], [[0.03, 0.05]]),
        ([0, 8, 9], [], [[0.0, 0.01], [0.08, None]]),
        # A machine that was frozen answers all queued pings late, when it resumes.
        ([], [5], [[0.05, 0.06]]),
    ],
)
@pytest.mark.parametrize("round_trip", [0.0, 0.4, 1.2])
def test_lost_and_late_replies_count_as_outages_at_any_round_trip_time(
    lost: list[int], late: list[int], expected: list[list[float | None]], round_trip: float
) -> None:
    pings = series.Series(0.01)
    pings.sent = [at - round_trip / 2 for at in TIMES]
    pings.answered = {n: at + round_trip + (2 if n in late else 0) for n, at in enumerate(pings.sent) if n not in lost}

    assert pings.outages() == [pytest.approx(outage) for outage in expected]


def test_the_error_for_a_user_who_cannot_ping_lists_the_remedies(run: Run, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(sockets, "open_socket", lambda _: None)
    monkeypatch.setattr(program, "source_for", lambda _: "192.0.2.9")
    monkeypatch.setattr(program.shutil, "which", lambda *_, **__: None)

    said = run(probe.main, addresses=[VIP], token=TOKEN, dry_run=True)["msg"]

    for part in ("ping is not installed", f"ping_group_range='{os.getgid()} {os.getgid()}'", "drill_prober=HOST"):
        assert part in said


def test_a_dry_run_sends_nothing_and_needs_no_route(
    run: Run, wires: list[Wire], monkeypatch: pytest.MonkeyPatch
) -> None:
    def unreachable(_address: str) -> str:
        raise OSError("Network is unreachable")

    monkeypatch.setattr(program, "source_for", unreachable)

    assert not run(probe.main, addresses=[VIP], token=TOKEN, dry_run=True).get("failed")
    assert [wire.sent for wire in wires] == [[]]


@pytest.mark.parametrize(("address", "client"), [(VIP, "192.0.2.9"), ("2001:db8::50", "2001:db8::9")])
@pytest.mark.parametrize("sender_kind", ["socket", "iputils", "busybox"])
def test_a_node_confirms_receiving_pings_only_if_they_come_from_another_host_with_our_payload(
    address: str, client: str, sender_kind: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    family = series.family_of(address)
    wire = Wire(family)
    monkeypatch.setattr(probe, "capture_socket", lambda _: wire)

    def bring(sender: str, token: bytes) -> None:
        ping = sockets.message(sockets.REQUEST[family], token, 0, 3)
        if sender_kind != "socket":
            size, pattern = program.signature(token, 0)
            filling = pattern * size if sender_kind == "iputils" else bytes(size)
            ping = ping[:8] + b"time" + filling[4:size]
        source, target = (socket.inet_pton(family, each) for each in (sender, address))
        head = bytes([0x45, *bytes(11)]) if family == socket.AF_INET else bytes([0x60, *bytes(7)])
        wire.bring(head + source + target + ping)

    bring(client, b"of-others")
    bring(address, TOKEN.encode())
    assert probe.listen([address], TOKEN.encode(), 0.01) == []

    bring(client, TOKEN.encode())
    assert probe.listen([address], TOKEN.encode(), 0.01) == [address]


@pytest.mark.parametrize("token", [b"even", b"odd"])
def test_a_ping_has_a_valid_icmp_checksum(token: bytes) -> None:
    ping = sockets.message(8, token, 1, 70_000)
    ping += bytes(len(ping) % 2)
    total = sum(int.from_bytes(ping[n : n + 2], "big") for n in range(0, len(ping), 2))

    assert total % 0xFFFF == 0
