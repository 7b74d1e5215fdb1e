# SPDX-License-Identifier: GPL-3.0-or-later
"""The module probe: to whom it sends how much, and what counts as an outage."""

from __future__ import annotations

import os
import socket
from pathlib import Path
from types import SimpleNamespace

import pytest
from ansible_collections.cloudvip.ha.plugins.modules import probe

from tests.unit.plugins.modules.conftest import Run

VIP, TOKEN = "192.0.2.50", "5d8c1f0e"
TIMES = [n / 100 for n in range(10)]


class Wire:
    """Stands for a socket for pings: what is sent stays here, and is answered as long as `answers`."""

    def __init__(self, family: socket.AddressFamily) -> None:
        self.family, self.type = family, socket.SOCK_DGRAM
        self.sent: list[bytes] = []
        self.answers = True
        self._there, self._here = socket.socketpair(socket.AF_UNIX, socket.SOCK_DGRAM)
        self._here.setblocking(False)
        self._peers: list[str] = []

    def fileno(self) -> int:
        return self._here.fileno()

    def connect(self, peer: tuple[str, int]) -> None:
        self.peer = peer[0]

    def send(self, message: bytes) -> None:
        self.sent.append(message)
        if self.answers:
            self.bring(bytes([probe.ANSWER[self.family]]) + message[1:], self.peer)

    def bring(self, message: bytes, sender: str) -> None:
        self._peers.append(sender)
        self._there.send(message)

    def recvfrom(self, size: int) -> tuple[bytes, tuple[str, int]]:
        return self._here.recv(size), (self._peers.pop(0), 0)


@pytest.fixture
def wires(monkeypatch: pytest.MonkeyPatch) -> list[Wire]:
    """The sockets that the module has opened."""
    opened: list[Wire] = []

    def open_channel(family: socket.AddressFamily) -> Wire:
        opened.append(Wire(family))
        return opened[-1]

    monkeypatch.setattr(probe, "open_channel", open_channel)
    # Or all later tests of this process would have a higher priority than what they wait for.
    monkeypatch.setattr(os, "setpriority", lambda *_: None)
    return opened


def test_only_a_few_pings_go_where_nobody_has_seen_them(
    run: Run, wires: list[Wire], monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    file = tmp_path / "probing"
    file.touch()
    turns = iter(range(100))
    # Somebody else answers all the time.
    monkeypatch.setattr(probe.Prober, "receive", lambda *_: None if next(turns) < 99 else file.unlink())

    answer = run(probe.main, addresses=[VIP, "2001:db8::50"], token=TOKEN, file=str(file))

    assert "nobody has said" in answer["msg"]
    assert [len(wire.sent) for wire in wires] == [8, 8]


def test_it_measures_once_they_were_seen(
    run: Run, wires: list[Wire], monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    file = tmp_path / "probing"
    file.write_text("seen")
    read = probe.read

    def then_lose_it(path: str) -> str | None:
        """The module looks at the file before it begins, and now and then."""
        if not wires[0].answers:
            file.unlink()
        wires[0].answers = not wires[0].sent
        return read(path)

    monkeypatch.setattr(probe, "read", then_lose_it)

    answer = run(probe.main, addresses=[VIP], token=TOKEN, file=str(file))

    ((start, end),) = answer["outages"][VIP]
    assert end is None
    assert answer["ended"] - start > probe.IN_FLIGHT / 2
    assert 0 < answer["resolution"] < 1


@pytest.mark.usefixtures("wires")
def test_it_is_well_when_the_last_second_was_answered(monkeypatch: pytest.MonkeyPatch) -> None:
    prober = probe.Prober([VIP], TOKEN.encode())
    monkeypatch.setattr(probe, "time", SimpleNamespace(monotonic=lambda: 10.0))
    prober.sent = [[8.0 + n / 100 for n in range(200)]]
    prober.answered = [dict.fromkeys(range(181), 10.0)]
    assert prober.is_well()

    del prober.answered[0][180]
    assert not prober.is_well()


@pytest.mark.parametrize(
    ("lost", "late", "expected"),
    [
        ([], [], []),
        ([3, 4], [], [[0.03, 0.05]]),
        ([0, 8, 9], [], [[0.0, 0.01], [0.08, None]]),
        # A machine that hung answers all that has piled up when it wakes.
        ([], [5], [[0.05, 0.06]]),
    ],
)
def test_outages(lost: list[int], late: list[int], expected: list[list[float | None]]) -> None:
    answered = {n: at + (2 if n in late else 0.001) for n, at in enumerate(TIMES) if n not in lost}

    assert probe.outages(TIMES, answered) == expected


@pytest.mark.parametrize(("address", "client"), [(VIP, "192.0.2.9"), ("2001:db8::50", "2001:db8::9")])
def test_a_node_has_seen_the_pings_of_others_with_the_token(
    address: str, client: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    family = probe.family_of(address)
    wire = Wire(family)
    monkeypatch.setattr(probe, "overhear", lambda _: wire)

    def bring(sender: str, token: bytes) -> None:
        ping = probe.message(probe.REQUEST[family], token, 0, 3)
        source, target = (socket.inet_pton(family, each) for each in (sender, address))
        head = bytes([0x45, *bytes(11)]) if family == socket.AF_INET else bytes([0x60, *bytes(7)])
        wire.bring(head + source + target + ping, "")

    bring(client, b"of-others")
    bring(address, TOKEN.encode())
    assert probe.listen([address], TOKEN.encode(), 0.01) == []

    bring(client, TOKEN.encode())
    assert probe.listen([address], TOKEN.encode(), 0.01) == [address]


@pytest.mark.parametrize("token", [b"even", b"odd"])
def test_a_ping_with_its_checksum_adds_up_to_nothing(token: bytes) -> None:
    ping = probe.message(8, token, 1, 70_000)
    ping += bytes(len(ping) % 2)
    total = sum(int.from_bytes(ping[n : n + 2], "big") for n in range(0, len(ping), 2))

    assert total % 0xFFFF == 0
