# SPDX-License-Identifier: GPL-3.0-or-later
"""Fixtures for the agent's tests: a real Mover with a fake clock, log and network, and an emulated cloud."""

from __future__ import annotations

import io
import json
import os
import socket
import threading
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from functools import cache
from itertools import cycle
from pathlib import Path
from typing import Any

import pytest
from cloudvip.base.fitness import CHECKED, Fitness
from cloudvip.base.model import Outcome
from cloudvip.base.netdev import Netdev
from cloudvip.base.state import State
from cloudvip.base.transport import Endpoint
from cloudvip.cli import main
from cloudvip.clouds.oci.signing import run_openssl
from cloudvip.core.audit import audit
from cloudvip.core.mover import Mover
from cloudvip.engines.engine import EngineStatus

from lab.cloud.testing import Running, running
from lab.topology import Topology
from tests.unit.agent.emulated import Node, allow, reserve
from tests.unit.agent.fakes import OTHER_VNIC, POD1, TRANSIT, FakeClock, FakeDriver, FakeIp, FakeLog, until
from tests.unit.agent.faults.pacemaker import Pacemaker
from tests.unit.agent.faults.steps import SteppedCluster
from tests.unit.agent.tapped import TappedCloud


@pytest.fixture(autouse=True)
def engine(monkeypatch: pytest.MonkeyPatch) -> None:
    """Make doctor see a healthy engine, whatever runs on this machine."""
    monkeypatch.setattr("cloudvip.report.doctor.engine_status", lambda *_: EngineStatus("pacemaker"))


@pytest.fixture(autouse=True)
def no_secrets(monkeypatch):
    """Keep the secrets of earlier tests from being masked in this test's messages."""
    monkeypatch.setattr("cloudvip.base.crash._secrets", set())


@pytest.fixture(autouse=True)
def boot_order(monkeypatch: pytest.MonkeyPatch) -> None:
    """Keep doctor from examining this machine's boot."""
    monkeypatch.setattr("cloudvip.report.doctor.boot._cached_cycles", lambda _: [])


@pytest.fixture(autouse=True)
def no_selinux(monkeypatch: pytest.MonkeyPatch) -> None:
    """Keep doctor from querying this machine's SELinux."""
    monkeypatch.setattr("cloudvip.base.selinux._SELINUXFS", "/nonexistent")


@pytest.fixture(autouse=True)
def no_firewall(monkeypatch):
    """Keep doctor from copying this machine's network."""
    monkeypatch.setattr("cloudvip.report.doctor.firewall.examine", lambda *_, **__: [])
    monkeypatch.setattr("cloudvip.report.sockets._closed_at_vips", lambda _: {})


@pytest.fixture(autouse=True)
def durable_directory(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    """Keep the movers out of this machine's /var/lib and /run."""
    monkeypatch.setattr("cloudvip.core.node.DURABLE_DIRECTORY", str(tmp_path / "durable"))
    monkeypatch.setattr("cloudvip.engines.pacemaker.unit.State", lambda: State(str(tmp_path / "run")))


@pytest.fixture(autouse=True)
def working_directory(monkeypatch: pytest.MonkeyPatch) -> None:
    """Restore the working directory, which a planned move leaves."""
    monkeypatch.chdir(Path.cwd())


@pytest.fixture(autouse=True)
def no_pings(monkeypatch: pytest.MonkeyPatch) -> None:
    """Keep the workers' pings out of this machine's network."""
    monkeypatch.setattr("cloudvip.engines.keepalived.ping.answers_elsewhere", lambda _: False)


@pytest.fixture(autouse=True)
def after_fencing(monkeypatch: pytest.MonkeyPatch) -> list[Callable[[], object]]:
    """Collect the functions that the fence agent would run in a detached process."""
    left: list[Callable[[], object]] = []
    monkeypatch.setattr("cloudvip.core.fencing.detach", left.append, raising=False)
    return left


class Bench:
    """A test bench for one node: a real Mover, with a fake clock, log and `ip`, and an emulated cloud."""

    def __init__(self, directory: Path, cloud: TappedCloud) -> None:
        self.cloud = cloud
        self.clock = cloud.clock = FakeClock()
        self.log = FakeLog()
        self.ip = FakeIp()
        self.run = directory / "run"
        self.config_file = directory / "config.json"
        self.checks_file = directory / "checks.json"
        self.state = State(str(self.run))
        self.configure(TRANSIT, POD1)
        self.mover = Mover(
            str(self.config_file), self.state, Netdev(self.ip), self.log, self.clock, checks_file=str(self.checks_file)
        )

    def configure(self, *vips: dict[str, Any], **others: list[dict[str, Any]]) -> None:
        """Write the node's configuration with these VIPs in the group `main`, and other groups by name."""
        groups = {name: {"revision": f"r{len(v)}", "vips": v} for name, v in {"main": [*vips], **others}.items()}
        config = {"version": 1, "cloud": "oci", "oci": self.cloud.settings(), "groups": groups}
        self.config_file.write_text(json.dumps(config))

    def amend(self, **settings: Any) -> None:
        """Set top-level keys of the node's configuration."""
        self.config_file.write_text(json.dumps({**json.loads(self.config_file.read_text()), **settings}))

    def regroup(self, groups: dict[str, list[dict[str, Any]]], **settings: Any) -> None:
        """Split the VIPs of `main` into these groups in the configuration, as a run does before the engine knows."""
        left = [vip["address"] for name, vips in groups.items() if name != "main" for vip in vips]
        written = {name: {"revision": f"{name}{len(vips)}", "vips": vips} for name, vips in groups.items()}
        self.amend(groups=written, former_groups={"main": left}, **settings)

    def lose(self, *vips: dict[str, Any]) -> None:
        """Move VIPs to another node's VNIC in the cloud."""
        for lost in vips:
            self.cloud.move(lost, OTHER_VNIC)

    def audits(self, count: int) -> list[Outcome]:
        """Run `count` audits, about one a minute, and return their outcomes."""
        outcomes = []
        for _ in range(count):
            self.clock.sleep(57)
            outcomes.append(audit(self.mover, "main", 25, True).outcome)
        return outcomes

    def share(self) -> FakeDriver:
        """Put the node on a network where two nodes can both answer for an address."""
        self.amend(cloud="none", nodes={OTHER_VNIC: "vr2"})
        return self.use(FakeDriver())

    def use(self, driver: FakeDriver) -> FakeDriver:
        """Replace the mover by one that calls this driver instead of the cloud."""
        self.mover = Mover(
            str(self.config_file), self.state, self.mover.netdev, self.log, self.clock, lambda *_: driver
        )
        return driver

    def cloudvip(self, *arguments: str) -> tuple[int, str, str]:
        """Run the command `cloudvip`, and return its exit status, its output and its errors."""
        output, errors = io.StringIO(), io.StringIO()
        code = main(["cloudvip", *arguments], output, errors, lambda: self.mover)
        return code, output.getvalue(), errors.getvalue()

    def meet_a_better_peer(self):
        """Let vr2 seem able to serve whatever this node cannot."""
        self.mover.ask_peers = lambda *_: {"vr2": Fitness(check=CHECKED)}

    def pending(self):
        """Return the cause of each pending VIP of the group `main`, by address."""
        return {address: each.cause for address, each in self.state.claim("main").pending.items()}

    def has(self, address: str) -> bool:
        """Whether an interface of the node has that address."""
        return any(address in addresses for addresses in self.ip.addresses.values())


@cache
def made(arguments: tuple[str, ...]) -> Iterator[bytes]:
    return cycle([run_openssl(list(arguments)) for _ in range(3)])


@pytest.fixture(autouse=True)
def keys_of_tokens(monkeypatch: pytest.MonkeyPatch) -> None:
    """Cycle through three cached token keys, because generating a key takes longer than most tests."""

    def run(arguments: list[str], data: bytes = b"") -> bytes:
        return next(made(tuple(arguments))) if arguments[0] == "genpkey" else run_openssl(arguments, data)

    monkeypatch.setattr("cloudvip.clouds.oci.token.run_openssl", run)


@pytest.fixture
def needs_tls() -> bool:
    """Modules that test TLS override this."""
    return False


@pytest.fixture
def reachable(served: Running, needs_tls: bool, monkeypatch: pytest.MonkeyPatch) -> Running:
    """The cloud. Nodes skip the TLS handshake, which takes half of a call, unless their URL or CA file is wrong."""
    if needs_tls:
        return served
    real_open = vars(Endpoint)["_open"]

    def open_connection(endpoint: Endpoint, addresses: list[str], end: float) -> socket.socket:
        authorities = vars(endpoint)["_ca_bundle"]
        if served.url == f"https://{endpoint.netloc}" and authorities and Path(authorities).is_file():
            return socket.create_connection(("127.0.0.1", served.plain_port), 10)
        return real_open(endpoint, addresses, end)

    monkeypatch.setattr(Endpoint, "_open", open_connection)
    return served


@pytest.fixture
def cloud(reachable: Running, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[TappedCloud]:
    tapped = TappedCloud(reachable, tmp_path)
    monkeypatch.setattr(reachable.authenticator, "clock", tapped.now)
    monkeypatch.setattr("cloudvip.base.transport.Endpoint.call", lambda *arguments: tapped.send(*arguments))
    yield tapped
    # Without the CA file, threads that this test leaves running cannot reach the cloud during the next test.
    tapped.ca_file.unlink()
    reachable.hang_up()


@pytest.fixture
def start_cluster(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Callable[..., SteppedCluster]]:
    """Start a simulated cluster with so many nodes, once in a test."""
    with ExitStack() as stack:

        def start(count: int, engine: type = Pacemaker) -> SteppedCluster:
            cluster = SteppedCluster(count, engine, monkeypatch, tmp_path)
            stack.callback(cluster.simulation.run, 0)
            return cluster

        yield start


@pytest.fixture
def pair(start_cluster: Callable[..., SteppedCluster]) -> SteppedCluster:
    return start_cluster(2)


@pytest.fixture
def trio(start_cluster: Callable[..., SteppedCluster]) -> SteppedCluster:
    return start_cluster(3)


@pytest.fixture
def bench(tmp_path: Path, cloud: TappedCloud) -> Bench:
    return Bench(tmp_path, cloud)


@pytest.fixture
def holder(bench: Bench) -> Bench:
    """A node that has claimed the group `main`. Its records of calls, changes and log lines begin after the claim."""
    assert bench.mover.claim("main", 50).outcome is Outcome.SUCCESS
    for record in (bench.cloud.calls, bench.cloud.metadata_calls, bench.ip.batches, bench.log.lines):
        record.clear()
    return bench


@pytest.fixture
def root(monkeypatch: pytest.MonkeyPatch) -> None:
    """Let the commands that need root run for any user."""
    monkeypatch.setattr(os, "geteuid", lambda: 0)


@pytest.fixture
def clock(cloud: TappedCloud) -> FakeClock:
    cloud.clock = FakeClock()
    return cloud.clock


@pytest.fixture
def state(tmp_path: Path) -> State:
    return State(str(tmp_path / "run"))


@pytest.fixture(scope="session")
def served(topology: Topology, keys: Path) -> Iterator[Running]:
    with running(topology, keys, tls=True) as emulated:
        yield emulated


@pytest.fixture
def lab(reachable: Running) -> Iterator[Running]:
    """The emulated OCI with the VIPs' private IPs reserved, and without any policy."""
    reachable.reset()
    reserve(reachable)
    before = set(threading.enumerate())
    yield reachable
    # The agent abandons the thread of a call that hangs. Its requests must not show among the next test's events.
    reachable.hang_up()
    until(lambda: before.issuperset(threading.enumerate()))


@pytest.fixture
def node(lab: Running, tmp_path: Path) -> Node:
    """A node that may move the VIPs."""
    allow(lab)
    return Node(lab, "vr1", tmp_path)


@pytest.fixture
def router(node: Node, monkeypatch: pytest.MonkeyPatch) -> Node:
    """The fixture `node` as a router. Doctor skips the forwarding test, which would examine this machine's kernel."""
    monkeypatch.setattr("cloudvip.report.doctor.forwarding._partners", lambda *_: {})
    node.become_router()
    return node
