# SPDX-License-Identifier: GPL-3.0-or-later
"""Compare the duration of playbook runs between this version and release 0.9.0, on three nodes each."""

from __future__ import annotations

import json
import re
import resource
import shutil
import subprocess
import time
from collections import defaultdict
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import NamedTuple

from bench.rig import CACHE, ROOT, BenchError, host
from bench.stats import Measure, Series

_RELEASE = "978522ec"
BASELINE = "release 0.9.0"
# The budget of every comparison with that release: a tenth more.
RELEASE_BUDGET = 1.1
_INVENTORY = "inventory/lab"
_VIPS = [
    {"name": "transit", "address": "172.20.136.140", "prefix": 28},
    {"name": "pod1", "address": "10.0.0.4", "prefix": 28},
    {"name": "pod2", "address": "10.0.0.36", "prefix": 28},
]
_BY_SITE = {"name": "second", "address": "10.0.0.12", "prefix": 28}
_BY_VIPS = {"name": "third", "address": "10.0.0.44", "prefix": 28}
# The playbook runs to time, in order. Each has a title, a playbook, and the VIPs to pass besides the usual ones. The
# last run removes the VIPs that the others add, so the sequence can be repeated.
_CHANGES = (
    ("a VIP added by site.yml", "site.yml", [_BY_SITE]),
    ("a VIP added by vips.yml", "playbooks/vips.yml", [_BY_SITE, _BY_VIPS]),
    ("both removed by vips.yml", "playbooks/vips.yml", [{**v, "state": "absent"} for v in (_BY_SITE, _BY_VIPS)]),
)
_LOG = CACHE / "playbook.log"
# The pcs commands with which an operator adds and removes an address by hand. They do not involve the cloud.
_PCS_ADD = (
    "pcs resource create by-hand ocf:heartbeat:IPaddr2 ip=10.0.0.13 cidr_netmask=28 --disabled",
    "pcs constraint colocation add by-hand with cloudvip-main",
    "pcs resource enable by-hand --wait=60",
)
_PCS_REMOVE = "pcs resource delete by-hand"


class Took(NamedTuple):
    """The wall-clock time and the controller's CPU time of a run, in seconds."""

    wall: float
    cpu: float


def timed(argv: Sequence[str], checkout: Path = ROOT) -> Took:
    """Run and time a command that plays a playbook of a checkout. Raises BenchError."""
    began = time.monotonic()
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    host(*argv, cwd=checkout, log=_LOG)
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    cpu = after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime
    return Took(time.monotonic() - began, cpu)


def refuse_changes() -> None:
    """Raise BenchError if the last timed run has changed something."""
    if re.search(r" changed=[1-9]", _LOG.read_text(encoding="utf-8")):
        raise BenchError(f"A run with nothing to do has changed something; see {_LOG}")


class Site:
    """One cloudvip version under test: its source checkout, and the lab in which its playbooks build a cluster."""

    def __init__(self, lab: Sequence[str], checkout: Path) -> None:
        self._lab = ["lab", *lab]
        self._checkout = checkout
        self.engine = "pacemaker"

    def build(self) -> Took:
        """Build the cluster in a fresh lab, and return the wall-clock and CPU time of that playbook run.

        Raises BenchError.
        """
        host(*self._lab, "down")
        host(*self._lab, "up")
        first = self.play()
        # Run the playbook a second time, untimed, so that one-time work such as caching facts does not distort the
        # later measurements.
        self.play()
        return first

    def play(self, playbook: str = "site.yml", more_vips: Sequence[Mapping[str, object]] = ()) -> Took:
        """Run and time a playbook, with the benchmark's three standard VIPs and `more_vips`. Raises BenchError."""
        # Pass the VIPs explicitly, because the inventories of the two versions differ.
        options = ("--extra-vars", json.dumps({"cloudvip_vips": [*_VIPS, *more_vips], "cloudvip_engine": self.engine}))
        argv = [*self._lab, "run", "--", "ansible-playbook", playbook, "-i", _INVENTORY, *options]
        return timed(argv, self._checkout)

    def idle(self) -> Took:
        """Time a run of site.yml that should change nothing. Raises BenchError if it does change something."""
        took = self.play()
        refuse_changes()
        return took

    def lab(self, *arguments: str) -> str:
        """Run the `lab` command with these arguments, and return its output. Raises BenchError."""
        return host(*self._lab, *arguments)

    def run(self, command: str, node: str = "vr1") -> str:
        """Return the output of a command on a node. Raises BenchError."""
        return self.lab("exec", node, "--", "sh", "-c", command).strip()


def earlier_release() -> Path:
    """Return a checkout of the release with which this version is compared. Raises BenchError."""
    checkout = CACHE / f"release-{_RELEASE}"
    if not checkout.exists():
        archive = subprocess.run(["git", "archive", _RELEASE], cwd=ROOT, capture_output=True, check=False)
        if archive.returncode != 0:
            raise BenchError(f"The earlier release, commit {_RELEASE}, is not in this clone: {archive.stderr.decode()}")
        partial = checkout.with_suffix(".partial")
        shutil.rmtree(partial, ignore_errors=True)
        partial.mkdir(parents=True)
        subprocess.run(["tar", "--extract", "--directory", partial], input=archive.stdout, check=True)
        partial.rename(checkout)
    return checkout


def first_runs(before: Site, now: Site) -> list[Measure]:
    """Time the playbook run that builds a cluster, first with release 0.9.0 and then with this version."""
    theirs, ours = (Series((site.build().wall,), "s") for site in (before, now))
    return [Measure("first run, once", BASELINE, ours, theirs, None)]


def provisioning(before: Site, now: Site, repetitions: int) -> list[Measure]:
    """Time playbook runs that change nothing, add VIPs or remove VIPs, alternating between the two versions."""
    took: dict[tuple[str, Site], list[Took]] = defaultdict(list)
    by_hand: list[float] = []

    for number in range(repetitions):
        sites = (now, before) if number % 2 else (before, now)
        for site in sites:
            took["idle", site].append(site.idle())
        for name, playbook, more_vips in _CHANGES:
            for site in sites:
                took[name, site].append(site.play(playbook, more_vips))
        began = time.monotonic()
        before.run(" && ".join(_PCS_ADD))
        by_hand.append(time.monotonic() - began)
        before.run(_PCS_REMOVE)

    def wall(name: str) -> list[Series]:
        return [Series(tuple(run.wall for run in took[name, site]), "s") for site in (now, before)]

    def against_release(title: str, series: Sequence[Series], budget: float | None) -> Measure:
        return Measure(title, BASELINE, series[0], series[1], budget)

    cpu = [Series(tuple(run.cpu for run in took["idle", site]), "s") for site in (now, before)]
    added = wall("a VIP added by vips.yml")[0]
    return [
        against_release("run with nothing to do", wall("idle"), RELEASE_BUDGET),
        against_release("the same, controller's CPU", cpu, None),
        *(against_release(name, wall(name), RELEASE_BUDGET) for name, _playbook, _vips in _CHANGES),
        Measure(
            "a VIP added by vips.yml", "pcs on a node, without the cloud", added, Series(tuple(by_hand), "s"), None
        ),
    ]
