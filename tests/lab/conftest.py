# SPDX-License-Identifier: GPL-3.0-or-later
"""The lab as the tests see it. One lab at a time; a test that needs bare nodes or another topology asks for them."""

from __future__ import annotations

import json
import os
import re
import secrets
import socket
import subprocess
import sys
import time
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any, TypeVar

import oci
import pytest

from lab import host, network, paths
from lab.cloud import admin
from lab.control import Control, LabError, Status
from lab.fabric import ns
from lab.nodes import image, inside, podman
from tests.lab import clusters

ROOT = Path(__file__).resolve().parents[2]
BIN = Path(sys.executable).parent
ENVIRONMENT = {**os.environ, "PATH": f"{BIN}:{os.environ['PATH']}", "ANSIBLE_CONFIG": str(ROOT / "ansible.cfg")}
T = TypeVar("T")
# What the playbook is told beyond the lab's inventories, which are for Pacemaker.
ENGINES = {"pacemaker": (), "keepalived": ("-e", "cloudvip_engine=keepalived")}
KEEPALIVED = ENGINES["keepalived"]
_FAILED = re.compile(r"^(fatal|failed): ", re.MULTILINE)
_RECAP = re.compile(r"^(\S+)\s*: ok=(\d+)\s+changed=(\d+)\s+unreachable=(\d+)\s+failed=(\d+)", re.MULTILINE)


def _is_for_its_engine(item: pytest.Item) -> bool:
    """Whether a test of a cluster's life is for the engine that it has got; most are for both."""
    marker = item.get_closest_marker("life")
    engine = marker.kwargs.get("engine") if marker else None
    return engine is None or item.callspec.params["life"] == engine


def pytest_configure(config: pytest.Config) -> None:
    # That module imports this one, so its fixtures cannot be imported here.
    config.pluginmanager.import_plugin("tests.lab.standing")


def pytest_itemcollected(item: pytest.Item) -> None:
    marker = item.get_closest_marker("life")
    if marker and "thorough" in marker.kwargs and item.callspec.params["life"] == marker.kwargs["thorough"]:
        item.add_marker(pytest.mark.thorough)


def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    items[:] = filter(_is_for_its_engine, items)


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--outage", type=int, default=10, help="seconds that an outage of the cloud's services lasts")
    parser.addoption("--flaps", type=int, default=100, help="how many random flaps of VRRP adverts there are")
    parser.addoption("--freezes", type=int, default=3, help="how many times a node stands still, up to a minute each")
    parser.addoption("--splits", type=int, default=20, help="how many times two nodes with fencing lose each other")
    parser.addoption("--switchovers", type=int, default=4, help="how many times Patroni chooses another leader")
    parser.addoption("--seed", type=int, help="draw what is random from this seed (default: a new one each time)")
    parser.addoption("--without-oci-cli", action="store_true", help="switch Oracle's CLI off in inventory/prod")
    parser.addoption("--keep", action="store_true", help="leave the lab up")
    parser.addoption("--refresh", action="store_true", help="update older saved clusters instead of building new ones")
    parser.addoption("--checkout", type=Path, default=ROOT, help="build the clusters that allow it with this checkout")


@pytest.fixture
def outage(request: pytest.FixtureRequest) -> int:
    """How long an outage lasts, in seconds."""
    seconds: int = request.config.getoption("--outage")
    return seconds


@pytest.fixture
def flaps(request: pytest.FixtureRequest) -> int:
    """How many flaps there are to be."""
    count: int = request.config.getoption("--flaps")
    return count


@pytest.fixture
def freezes(request: pytest.FixtureRequest) -> int:
    """How many times a node is to stand still."""
    count: int = request.config.getoption("--freezes")
    return count


@pytest.fixture
def splits(request: pytest.FixtureRequest) -> int:
    """How many times two nodes with fencing are to lose sight of each other."""
    count: int = request.config.getoption("--splits")
    return count


@pytest.fixture
def seed(request: pytest.FixtureRequest) -> int:
    """What random things are drawn from. A test that fails shows it."""
    given: int | None = request.config.getoption("--seed")
    seed = secrets.randbelow(1_000_000) if given is None else given
    sys.stdout.write(f"seed {seed}\n")
    return seed


@pytest.fixture
def tell(capsys: pytest.CaptureFixture[str]) -> Callable[[str], None]:
    """Writes a line for whoever watches the tests, those that pass too."""

    def tell(line: str) -> None:
        with capsys.disabled():
            sys.stdout.write(f"\n{line}\n")

    return tell


def wait_until(what: str, probe: Callable[[], T], seconds: float = 30) -> T:
    """The first true answer of `probe`; fails the test with `what` when there is none in time."""
    deadline = time.monotonic() + seconds
    while True:
        answer = probe()
        if answer:
            return answer
        if time.monotonic() > deadline:
            pytest.fail(f"not within {seconds:.0f} s: {what} (last answer: {answer!r})")
        time.sleep(0.1)


def other(node: str | None) -> str:
    """The other node of a pair."""
    (found,) = {"n1", "n2"} - {node}
    return found


def example(page: str, name: str) -> None:
    """Do what the first commands of an example in the docs say, and insist that they succeed."""
    _, _, text = (ROOT / page).read_text().partition(f"\n## Example: {name}\n")
    commands = text.partition("```sh\n")[2].partition("```")[0]
    done = subprocess.run(
        ["sh", "-ec", commands], cwd=ROOT, env=ENVIRONMENT, capture_output=True, text=True, check=False
    )
    assert commands
    assert done.returncode == 0, (done.stdout + done.stderr)[-6000:]


@dataclass(frozen=True)
class Play:
    """A finished ansible-playbook run."""

    returncode: int
    output: str

    @property
    def changed(self) -> dict[str, int]:
        """Host -> number of changed tasks."""
        return {m[1]: int(m[3]) for m in _RECAP.finditer(self.output)}

    @property
    def story(self) -> str:
        """The tasks that have failed, and the end. The other nodes may have gone on for pages after a failure."""
        failed = [
            task[-2500:] for task in re.split(r"\n(?=TASK |RUNNING HANDLER )", self.output) if _FAILED.search(task)
        ]
        return "\n[…]\n".join([*failed[:3], self.output[-2500:]])


class Lab:
    """The lab's command line and its cloud's admin, for tests."""

    def __init__(self, *, refresh: bool = False) -> None:
        self.control = Control()
        self._refresh = refresh
        # The name and key of the cluster that is up and unspoilt; empty if there is none.
        self.standing = ""

    def run(self, *arguments: str, check: bool = True, stdin: str = "") -> subprocess.CompletedProcess[str]:
        daemon = host.daemon_pid()
        done = subprocess.run(
            [str(BIN / "lab"), *arguments], input=stdin, capture_output=True, text=True, check=False, env=ENVIRONMENT
        )
        if arguments[0] in ("reset", "restore") or host.daemon_pid() != daemon:
            self.standing = ""
        if check and done.returncode != 0:
            pytest.fail(f"lab {' '.join(arguments)}: rc {done.returncode}\n{done.stdout}\n{done.stderr}")
        return done

    def up(self, topology: str, release: str = image.RELEASES[0]) -> Status:
        self.run("up", "--topology", topology, "--release", release)
        return self.control.status()

    def down(self) -> None:
        self.run("down")

    def reset(self) -> None:
        self.control.clear_faults()
        self.run("reset", "--fresh-cloud")

    def cluster(self, topology: str, inventory: str, engine: str = "pacemaker") -> None:
        """The cluster of an inventory with that engine, as `built` provides it."""
        self.built(
            " ".join([inventory, *ENGINES[engine]]), topology, lambda: self.converge(inventory, *ENGINES[engine])
        )

    def built(
        self, name: str, topology: str, converge: Callable[[], object], *, up: Sequence[str] = (), key: str = ""
    ) -> None:
        """Restore a saved cluster, unless it is up already, and wait until it could fail over.

        If this state of the source has none yet, `converge` builds it on bare nodes.

        :param up: further arguments of `lab up`
        :param key: a text that changes with those settings of the cluster that are not in the checkout's inventories
        """
        wanted = f"{name} {key}".strip()
        if self.standing != wanted:
            clusters.provide(self, clusters.Recipe(name, topology, converge, tuple(up), key), refresh=self._refresh)
            self.standing = wanted

    def suit_old_releases(self) -> None:
        """Emulate the kind of tenancy or account in which earlier releases work, until the faults are cleared."""
        for effect in {"listed_rules", "no_bystanders"} - {fault["effect"] for fault in self.control.faults()}:
            self.control.add_fault({"effect": effect})

    def netns(self, node: str) -> Path:
        """The network namespace of a node, until its power goes: a way to look into it without asking it."""
        return podman.netns(inside.init(node))

    def sh(self, node: str, command: str, *, check: bool = True) -> str:
        """Run a shell command on a node as root. Returns its standard output."""
        try:
            argv = inside.argv(node, ["sh", "-c", command])
        except LabError as error:
            if check:
                pytest.fail(f"{command}: {error}")
            return ""
        done = subprocess.run(argv, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
        if check and done.returncode != 0:
            pytest.fail(f"{node}: {command}: rc {done.returncode}\n{done.stdout}\n{done.stderr}")
        return done.stdout

    def addresses(self, node: str) -> set[str]:
        """The addresses on a node's interfaces, without what lingers on lo."""
        links = json.loads(self.sh(node, "ip -json address"))
        return {address["local"] for link in links if link["ifname"] != "lo" for address in link["addr_info"]}

    def drill(self, kind: str, *arguments: str) -> dict[str, Any]:
        report: dict[str, Any] = json.loads(self.run("drill", kind, "--json", *arguments).stdout)
        return report

    def holders(self) -> dict[str, str | None]:
        """Address -> the node that the cloud delivers it to."""
        status = self.control.status()
        return {f.address: status.holder(f) for f in status.floating}

    def play(self, inventory: str, *arguments: str, playbook: str = "site.yml", checkout: Path = ROOT) -> Play:
        done = subprocess.run(
            [str(BIN / "ansible-playbook"), playbook, "-i", inventory, *arguments],
            cwd=checkout, env={**ENVIRONMENT, "ANSIBLE_CONFIG": str(checkout / "ansible.cfg")},
            capture_output=True, text=True, check=False,
        )  # fmt: skip
        return Play(done.returncode, done.stdout + done.stderr)

    def converge(self, inventory: str, *arguments: str, playbook: str = "site.yml", checkout: Path = ROOT) -> Play:
        """Run a playbook, of this version or of another one, and insist that it succeeds."""
        play = self.play(inventory, *arguments, playbook=playbook, checkout=checkout)
        if play.returncode != 0:
            pytest.fail(f"{playbook} -i {inventory} {' '.join(arguments)}:\n{play.story}")
        return play

    def network(self) -> oci.core.VirtualNetworkClient:
        """The cloud's API as its administrator sees it, through the unmodified SDK."""
        return admin.client(oci.core.VirtualNetworkClient)

    def compute(self) -> oci.core.ComputeClient:
        """The part of it that is about instances."""
        return admin.client(oci.core.ComputeClient)

    def identity(self) -> oci.identity.IdentityClient:
        """The part of it that is about who may do what."""
        return admin.client(oci.identity.IdentityClient)


@pytest.fixture(scope="session")
def lab(request: pytest.FixtureRequest) -> Iterator[Lab]:
    """The lab, up with whatever topology the tests ask for, and gone afterwards."""
    # Elsewhere, the addresses of its nodes lead out of this machine.
    if paths.LAB and not network.stands_apart():
        pytest.exit(f"LAB={paths.LAB}: run `lab up`, and then the tests in its network: `lab run -- pytest …`", 2)
    lab = Lab(refresh=request.config.getoption("--refresh"))
    yield lab
    if not request.config.getoption("--keep"):
        lab.down()


@pytest.fixture(scope="module")
def bare(lab: Lab) -> Lab:
    """`vrouters` with an empty cloud, and new nodes whose secondary VNICs somebody has configured by hand."""
    lab.up("vrouters")
    lab.reset()
    for node in lab.control.status().nodes:
        lab.sh(node.name, "systemctl is-system-running --wait", check=False)
        for vnic in node.vnics[1:]:
            address = f"{vnic.address}/{vnic.subnet.partition('/')[2]}"
            lab.sh(node.name, f"ip link set {vnic.interface} up && ip address add {address} dev {vnic.interface}")
    return lab


@pytest.fixture(scope="module")
def cluster(lab: Lab) -> Lab:
    """The cluster of inventory/lab."""
    lab.cluster("vrouters", "inventory/lab")
    return lab


class Asker:
    """A client that asks echo servers who they are."""

    def __init__(self, client: str) -> None:
        self._socket = ns.socket_in(paths.client_netns(client), socket.AF_INET, socket.SOCK_DGRAM)
        self._count = 0

    def ask(self, address: str, seconds: float = 0.3, port: int = 7) -> str | None:
        """The name of the host that answers for `address`, or None."""
        self._count += 1
        word = f"ask-{self._count}".encode()
        self._socket.sendto(word, (address, port))
        self._socket.settimeout(seconds)
        deadline = time.monotonic() + seconds
        while time.monotonic() < deadline:
            try:
                answer = self._socket.recv(2048)
            except (TimeoutError, ConnectionRefusedError):
                return None
            if answer.startswith(word + b" "):
                return answer.split()[-1].decode()
        return None

    def close(self) -> None:
        self._socket.close()


@pytest.fixture
def pod1() -> Iterator[Asker]:
    """Asks from pod1-client."""
    asker = Asker("pod1-client")
    yield asker
    asker.close()
