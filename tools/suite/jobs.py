# SPDX-License-Identifier: GPL-3.0-or-later
"""The jobs that each suite consists of. A job is one command, and passes or fails as a whole."""

from __future__ import annotations

import contextlib
import io
from collections import defaultdict
from dataclasses import dataclass
from pathlib import PurePath

import pytest

from lab.nodes.image import DEBIAN
from tools import scenarios
from tools.source_state import ROOT

_CI = "not thorough and not long"
# Suite -> the markers of its tests outside of the lab, and in the lab.
MARKERS = {
    "quick": (f"{_CI} and not integration", f"{_CI} and smoke"),
    "more": (f"{_CI} and integration", f"{_CI} and not smoke"),
    "all": ("not long", "not long"),
}
# Each part is a job, without the parts that lie inside it.
_UNIT_PARTS = (
    "tests/unit/roles/vip_agent", "tests/unit/roles", "tests/unit/plugins", "tests/unit/contract",
    "tests/unit/terraform", "tests/unit", "tests/collection",
)  # fmt: skip
# These files start first, so that no long job keeps one lab busy while the other has finished.
_LONGEST = ("life", "release", "interruptions")


@dataclass(frozen=True)
class Job:
    """`command` runs at the top of the checkout: in a lab's network if `lab`, and with no other job if `timed`."""

    name: str
    command: tuple[str, ...]
    lab: bool = False
    timed: bool = False


class CollectionError(Exception):
    """Pytest could not list the tests. The message is pytest's output."""


def plan(suite: str, seed: int) -> list[Job]:
    """The jobs of a suite. Only thorough tests and the scenarios of `all` depend on the seed."""
    unit, lab = MARKERS[suite]
    jobs = [] if suite == "more" else [Job("lint", ("make", "--no-print-directory", "lint"))]
    jobs += _unit_jobs(unit, seed, with_neutron=suite != "quick") + _lab_jobs(_collect(lab, seed))
    if suite == "more":
        jobs.append(_scenario(scenarios.Run("node", DEBIAN[0])))
    if suite == "all":
        jobs += [Job("sanity", ("make", "--no-print-directory", "sanity")), *map(_scenario, scenarios.rotation(seed))]
    return jobs


def _unit_jobs(markers: str, seed: int, *, with_neutron: bool) -> list[Job]:
    """The tests outside of the lab that match the markers, each in exactly one job."""
    command: tuple[str, ...] = "pytest", "-m", markers, f"--rotation={seed}"
    jobs = []
    if with_neutron:
        # Neutron is slow to start, so the tests that may need it share a job.
        jobs.append(Job("unit: OpenStack", (*command, "-k", "openstack")))
        command += "-k", "not openstack"
    for part in _UNIT_PARTS:
        inner = [f"--ignore={other}" for other in _UNIT_PARTS if other.startswith(f"{part}/")]
        jobs.append(Job(part.removeprefix("tests/"), (*command, *inner, part)))
    return jobs


def _lab_jobs(items: list[pytest.Item]) -> list[Job]:
    """A job for each file. A file's timed tests are another job, and so is the life of a cluster with each engine."""
    groups = defaultdict(list)
    for item in items:
        file = PurePath(item.path).stem.removeprefix("test_")
        engine = item.callspec.params.get("life", "") if hasattr(item, "callspec") else ""
        groups[file, engine, item.get_closest_marker("timed") is not None].append(item.nodeid)
    jobs = []
    for file, engine, timed in sorted(groups, key=lambda key: (key[0] not in _LONGEST, key)):
        name = " ".join(filter(None, (f"lab/{file}", engine, "timed" * timed)))
        jobs.append(Job(name, ("pytest", "--keep", *groups[file, engine, timed]), lab=True, timed=timed))
    return jobs


def _scenario(run: scenarios.Run) -> Job:
    command = "tools/scenarios.py", "--release", run.release, run.scenario
    return Job(f"molecule/{run.scenario} {run.release}", command, lab=True)


def _collect(markers: str, seed: int) -> list[pytest.Item]:
    items: list[pytest.Item] = []

    class Collector:
        def pytest_collection_finish(self, session: pytest.Session) -> None:
            items.extend(session.items)

    arguments = ["--collect-only", "-qq", "-m", markers, f"--rotation={seed}", str(ROOT / "tests/lab")]
    with contextlib.redirect_stdout(io.StringIO()) as output:
        status = pytest.main(arguments, plugins=[Collector()])
    if status != pytest.ExitCode.OK:
        raise CollectionError(output.getvalue())
    return items
