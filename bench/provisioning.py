# SPDX-License-Identifier: GPL-3.0-or-later
"""What a run of the playbook takes: this version against the released one, each on three nodes of its own."""

from __future__ import annotations

import json
import re
import resource
import shutil
import subprocess
import time
from collections.abc import Sequence
from pathlib import Path
from typing import NamedTuple

from bench.measures import turns
from bench.rig import CACHE, ROOT, BenchError, host
from bench.stats import Measure, Series

RELEASED = "00ddd675"
_INVENTORY = "inventory/lab"
_VIPS = [
    {"name": "transit", "address": "172.20.136.140", "prefix": 28},
    {"name": "pod1", "address": "10.0.0.4", "prefix": 28},
    {"name": "pod2", "address": "10.0.0.36", "prefix": 28},
]
_NEW = {"name": "another", "address": "10.0.0.12", "prefix": 28}
_LOG = CACHE / "playbook.log"
# What a person types on a node to add an address, and to remove it. The cloud learns nothing of it.
_PCS_ADD = (
    "pcs resource create by-hand ocf:heartbeat:IPaddr2 ip=10.0.0.13 cidr_netmask=28 --disabled",
    "pcs constraint colocation add by-hand with cloudvip-main",
    "pcs resource enable by-hand --wait=60",
)
_PCS_REMOVE = ("pcs resource delete by-hand",)


class Took(NamedTuple):
    """Seconds: of wall-clock time, and of the controller's processors."""

    wall: float
    cpu: float


class Site:
    """A lab and the checkout whose playbooks build the cluster in it."""

    def __init__(self, lab: Sequence[str], checkout: Path) -> None:
        self._lab = ["lab", *lab]
        self._checkout = checkout

    def build(self) -> Took:
        """Build the cluster in a fresh lab, and return what the first run took. Raises BenchError."""
        host(*self._lab, "up")
        host(*self._lab, "reset", "--fresh-cloud")
        first = self.play()
        # What only a second run finds, such as facts that a node caches, is no part of what is measured.
        self.play()
        return first

    def play(self, playbook: str = "site.yml", *options: str) -> Took:
        """Run a playbook. Raises BenchError."""
        # The inventories of the two versions differ.
        options = ("--extra-vars", json.dumps({"cloudvip_vips": _VIPS}), *options)
        argv = [*self._lab, "run", "--", "ansible-playbook", playbook, "-i", _INVENTORY, *options]
        began, before = time.monotonic(), resource.getrusage(resource.RUSAGE_CHILDREN)
        host(*argv, cwd=self._checkout, log=_LOG)
        after = resource.getrusage(resource.RUSAGE_CHILDREN)
        cpu = after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime
        return Took(time.monotonic() - began, cpu)

    def idle(self) -> Took:
        """Run the site playbook with nothing to do. Raises BenchError."""
        took = self.play()
        if re.search(r" changed=[1-9]", _LOG.read_text(encoding="utf-8")):
            raise BenchError(f"A run with nothing to do has changed something; see {_LOG}")
        return took

    def lab(self, *arguments: str) -> str:
        """Return the output of a command of the lab. Raises BenchError."""
        return host(*self._lab, *arguments)

    def run(self, command: str) -> str:
        """Return the output of a command on a node. Raises BenchError."""
        return self.lab("exec", "vr1", "--", "sh", "-c", command).strip()


def released() -> Path:
    """Return a checkout of the released version. Raises BenchError."""
    checkout = CACHE / f"released-{RELEASED}"
    if not checkout.exists():
        archive = subprocess.run(["git", "archive", RELEASED], cwd=ROOT, capture_output=True, check=False)
        if archive.returncode != 0:
            raise BenchError(
                f"The released version, commit {RELEASED}, is not in this clone: {archive.stderr.decode()}"
            )
        partial = checkout.with_suffix(".partial")
        shutil.rmtree(partial, ignore_errors=True)
        partial.mkdir(parents=True)
        subprocess.run(["tar", "--extract", "--directory", partial], input=archive.stdout, check=True)
        partial.rename(checkout)
    return checkout


def first_runs(before: Site, now: Site) -> list[Measure]:
    """Build both clusters, one after the other."""
    theirs, ours = (Series((site.build().wall,), "s") for site in (before, now))
    return [Measure("first run, once", "the released version", ours, theirs, None)]


def provisioning(before: Site, now: Site, repetitions: int) -> list[Measure]:
    """Runs with nothing to do and runs that add or remove a VIP, in turns."""
    theirs: list[Took] = []
    idle: list[Took] = []
    their_daily: list[Took] = []
    daily: list[Took] = []
    by_hand: list[float] = []

    def change(site: Site, playbook: str, runs: list[Took]) -> None:
        last = {**_NEW, "state": "absent"} if len(runs) % 2 else _NEW
        runs.append(site.play(playbook, "--extra-vars", json.dumps({"cloudvip_vips": [*_VIPS, last]})))

    def pcs() -> None:
        began = time.monotonic()
        before.run(" && ".join(_PCS_REMOVE if len(by_hand) % 2 else _PCS_ADD))
        by_hand.append(time.monotonic() - began)

    turns(repetitions, lambda: theirs.append(before.idle()), lambda: idle.append(now.idle()))
    # One turn adds the VIP, the next one removes it.
    turns(
        repetitions + repetitions % 2,
        lambda: change(before, "playbooks/vips.yml", their_daily),
        lambda: change(now, "playbooks/vips.yml", daily),
        pcs,
    )

    def wall(runs: Sequence[Took]) -> Series:
        return Series(tuple(run.wall for run in runs), "s")

    def cpu(runs: Sequence[Took]) -> Series:
        return Series(tuple(run.cpu for run in runs), "s")

    return [
        Measure("run with nothing to do, controller's CPU", "the released version", cpu(idle), cpu(theirs), 0.5),
        Measure("the same, wall-clock time", "the released version", wall(idle), wall(theirs), None),
        Measure("a VIP added or removed by vips.yml", "the released version", wall(daily), wall(their_daily), 0.6),
        Measure("the same", "this version's run with nothing to do", wall(daily), wall(idle), None),
        Measure("the same", "pcs on a node, without the cloud", wall(daily), Series(tuple(by_hand), "s"), None),
    ]
