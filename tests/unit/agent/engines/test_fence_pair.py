# SPDX-License-Identifier: GPL-3.0-or-later
"""Two OpenStack nodes in a split fence each other. Exactly one stays on, whenever their API becomes reachable.

Time is simulated: it advances only while both agents wait, and each API call has a latency.
"""

from __future__ import annotations

import heapq
import io
import json
import random
import threading
from collections.abc import Callable
from email.utils import formatdate
from pathlib import Path
from typing import NamedTuple

import pytest
from cloudvip.base.errors import CloudError, ErrorKind
from cloudvip.base.state import State
from cloudvip.base.transport import Endpoint, Response
from cloudvip.core.fencing import Fencing
from cloudvip.core.mover import Mover
from cloudvip.engines.pacemaker import fence

from tests.unit.agent.fakes import FakeClock, FakeLog
from tests.unit.agent.nova import config, fencing
from tests.unit.hypervisor import SERVERS

pytestmark = pytest.mark.usefixtures("root")
# The fencing delay that Pacemaker applies to the node that is not the holder.
DELAY = 10.0
# The longest time, in seconds, between the two nodes noticing the split.
APART = 1.0


class PoweredOff(BaseException):
    """Raised in a node's thread when the node is powered off."""


class Split(NamedTuple):
    """A split. down: each node's interval of API outage. hang: whether calls then hang instead of failing."""

    holder: str
    down: dict[str, tuple[float, float]]
    hang: bool
    seed: int


class Simulation(FakeClock):
    """Simulates the clock, Nova and two nodes. Each node is a thread, and only one runs at a time."""

    def __init__(self, split: Split) -> None:
        super().__init__(0.0)
        self.split = split
        self.chance = random.Random(split.seed)
        self.start = 1_800_000_000 + self.chance.uniform(0, 40)
        self.time = 0.0
        self.stopped: dict[str, float] = {}
        self.over = threading.Event()
        self._waiting: list[tuple[float, int, threading.Event]] = []
        self._count = 0

    def monotonic(self) -> float:
        return self.time

    def uptime(self) -> float:
        return self.time

    def sleep(self, seconds: float) -> None:
        wake = self._wake_after(seconds)
        self.proceed()
        assert wake.wait(60)
        node = threading.current_thread().name
        if self.time >= self.stopped.get(node, self.time + 1) + 3:
            raise PoweredOff

    def _wake_after(self, seconds: float) -> threading.Event:
        wake = threading.Event()
        self._count += 1
        heapq.heappush(self._waiting, (self.time + seconds, self._count, wake))
        return wake

    def proceed(self) -> None:
        """Advance the time to the earliest wake-up, and resume that thread."""
        if self._waiting:
            self.time, _, wake = heapq.heappop(self._waiting)
            wake.set()

    def run(self, *nodes: Callable[[], None]) -> None:
        """Run each node's function in a thread until all have ended."""

        def live(node: Callable[[], None], wake: threading.Event) -> None:
            wake.wait()
            try:
                node()
            except PoweredOff:
                pass
            finally:
                self.proceed()

        threads = [
            threading.Thread(target=live, args=(node, self._wake_after(0)), name=name, daemon=True)
            for name, node in zip(SERVERS, nodes, strict=True)
        ]
        for thread in threads:
            thread.start()
        self.proceed()
        for thread in threads:
            thread.join(60)
            assert not thread.is_alive()

    def call(
        self,
        _endpoint: Endpoint,
        method: str,
        target: str,
        _headers: dict[str, str],
        _body: bytes,
        timeout: float,
        abort_reason: Callable[[], str] = str,
    ) -> Response:
        """Replacement for `Endpoint.call` that simulates Keystone and Nova."""
        began, (down, up) = self.time, self.split.down[threading.current_thread().name]
        self.sleep(self.chance.uniform(0, 0.3))
        if down <= self.time < up:
            self.sleep(min(timeout, up - self.time) if self.split.hang else 0)
            if not self.split.hang or self.time - began >= timeout:
                raise CloudError(ErrorKind.RETRYABLE, "no answer")
        if abort_reason():
            raise CloudError(ErrorKind.FATAL, abort_reason())
        self.sleep(self.chance.uniform(0, 0.7))
        status, body = self._carry_out(method, target)
        date = formatdate(self.start + self.time, usegmt=True)
        self.sleep(self.chance.uniform(0, 0.3))
        return Response(status, {"date": date, "x-subject-token": "token"}, json.dumps(body).encode())

    def _carry_out(self, method: str, target: str) -> tuple[int, object]:
        if "tokens" in target:
            return 201, {}
        name = next(name for name, number in SERVERS.items() if number in target)
        since = self.stopped.get(name)
        if method == "POST":
            if since is None:
                self.stopped[name] = self.time
            return 202, {}
        task = "powering-off" if since is not None and self.time < since + 3 else None
        status = "SHUTOFF" if since is not None and task is None else "ACTIVE"
        return 200, {"server": {"id": SERVERS[name], "status": status, "OS-EXT-STS:task_state": task}}


def left(split: Split, directory: Path, monkeypatch: pytest.MonkeyPatch) -> set[str]:
    """The nodes that stay on after a split."""
    simulation = Simulation(split)
    monkeypatch.setattr(Endpoint, "call", lambda *arguments: simulation.call(*arguments))

    def node(name: str, other: str) -> Callable[[], None]:
        file = directory / f"{name}.json"
        file.write_text(json.dumps(config(name)))
        state = State(str(directory / f"{split.seed}-{name}"))

        def connect() -> Fencing:
            return fencing(Mover(str(file), state, log=FakeLog(), clock=simulation), directory / "fencing.json")

        def live() -> None:
            simulation.sleep(simulation.chance.uniform(0, APART) + (0 if name == split.holder else DELAY))
            data = f"action=off\nnodename={other}\nplug={SERVERS[other]}\n"
            # Pacemaker retries until the fencing succeeds.
            while fence.main(["fence_cloudvip"], io.StringIO(data), io.StringIO(), io.StringIO(), connect):
                simulation.sleep(1)

        return live

    simulation.run(node("n1", "n2"), node("n2", "n1"))
    return set(SERVERS) - set(simulation.stopped)


@pytest.fixture
def directory(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setattr("cloudvip.engines.pacemaker.fence._in_pacemaker_maintenance", lambda *_: False)
    credential = {"auth_url": "http://keystone/v3", "endpoint": "http://nova/v2.1", "id": "id", "secret": "secret"}
    (tmp_path / "fencing.json").write_text(json.dumps(credential))
    return tmp_path


@pytest.mark.parametrize("holder", SERVERS)
def test_the_holder_wins_the_fence_race_if_the_api_is_reachable(
    directory: Path, monkeypatch: pytest.MonkeyPatch, holder: str
) -> None:
    for seed in range(20):
        split = Split(holder, dict.fromkeys(SERVERS, (0.0, 0.0)), False, seed)
        assert left(split, directory, monkeypatch) == {holder}


@pytest.mark.parametrize("seeds", [range(80), pytest.param(range(80, 400), marks=pytest.mark.slow)], ids=str)
def test_exactly_one_node_stays_on_whenever_the_api_recovers(
    directory: Path, monkeypatch: pytest.MonkeyPatch, seeds: range
) -> None:
    for seed in seeds:
        chance = random.Random(seed)
        since = chance.choice([0.0, chance.uniform(0, 20)])
        until = since + chance.choice([chance.uniform(0, 30), chance.uniform(0, 400)])
        # One node may regain the API before the other.
        down = {name: (since, until + chance.choice([0, chance.uniform(0, 10)])) for name in SERVERS}
        split = Split(chance.choice(list(SERVERS)), down, chance.random() < 0.5, seed)
        assert len(left(split, directory, monkeypatch)) == 1, split
