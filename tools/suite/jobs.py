# SPDX-License-Identifier: GPL-3.0-or-later
"""The jobs that each suite consists of. A job is one command, and passes or fails as a whole."""

from __future__ import annotations

import contextlib
import hashlib
import io
from collections import defaultdict
from dataclasses import dataclass, replace
from pathlib import Path, PurePath

import pytest

from lab.nodes.image import DEBIAN
from tools import scenarios, source_state
from tools.source_state import ROOT
from tools.suite import inputs

EVERY = "every"
_CI = "not slow and not thorough and not long"
# Suite -> the markers of its tests.
MARKERS = {"quick": f"{_CI} and not integration", "more": f"{_CI} and integration", "all": "not long"}
# The files of tests/lab that CI's suites run, with their options. Each builds one cluster.
_CI_LABS: dict[str, dict[str, list[str]]] = {
    "quick": {"smoke": []},
    "more": {"oracle_routers": ["--without-oci-cli"], "previous_release": []},
}
# Each part is a job, without the parts that lie inside it. Those with the most quick tests start first.
_UNIT_PARTS = (
    "tests/unit/roles/vip_agent", "tests/unit/plugins", "tests/unit", "tests/unit/roles", "tests/unit/contract",
    "tests/unit/terraform", "tests/collection",
)  # fmt: skip
# These files start first, so that no long job keeps one lab busy while the other has finished.
_LONGEST = ("oracle_routers", "life", "release", "interruptions")


@dataclass(frozen=True)
class Job:
    """`command` runs at the top of the checkout: in a lab's network if `lab`, and with no other job if `timed`.

    Its result depends on the product, and on the paths in `inputs`. If `unprivileged`, an ordinary user runs it.
    """

    name: str
    command: tuple[str, ...]
    lab: bool = False
    timed: bool = False
    inputs: tuple[str, ...] = (".",)
    unprivileged: bool = False

    def state(self, product: str, root: Path = ROOT) -> str:
        """A digest of all that the result depends on, given the digest of the product."""
        return hashlib.sha256(repr((self, product, source_state.digest(self.inputs, root))).encode()).hexdigest()[:12]


class CollectionError(Exception):
    """Pytest could not list the tests. The message is pytest's output."""


def plan(suite: str, seed: str, *, with_lab: bool = True, drops_root: bool = False) -> list[Job]:
    """The jobs of a suite. Only thorough tests and the scenarios of `all` depend on the seed: a number, or EVERY.

    With `drops_root`, an ordinary user runs the tests outside of the lab, except those with the marker `root`.
    """
    unit = MARKERS[suite]
    linter = {"quick": "ruff", "all": "lint"}.get(suite)
    jobs = [Job(linter, ("make", "--no-print-directory", linter))] if linter else []
    if drops_root:
        jobs += [
            replace(job, unprivileged=True) for job in _unit_jobs(f"{unit} and not root", seed, with_neutron=False)
        ]
        jobs.append(Job("unit: as root", ("pytest", "-m", f"{unit} and root", f"--rotation={seed}")))
    else:
        jobs += _unit_jobs(unit, seed, with_neutron=suite == "all")
    for file, options in _CI_LABS.get(suite, {}).items() if with_lab else ():
        jobs.append(Job(f"lab/{file}", ("pytest", *options, f"tests/lab/test_{file}.py"), lab=True))
    if suite == "all":
        jobs += _lab_jobs(_collect(MARKERS[suite], seed))
        runs = scenarios.plan(scenarios.scenarios(), DEBIAN[:1]) if seed == EVERY else scenarios.rotation(int(seed))
        package = "README.md", "changelogs", "tests/sanity", *inputs.of([ROOT / "tools/sanity.py"])
        jobs += [Job("sanity", ("make", "--no-print-directory", "sanity"), inputs=package), *map(_scenario, runs)]
    return jobs


def _unit_jobs(markers: str, seed: str, *, with_neutron: bool) -> list[Job]:
    """The tests outside of the lab that match the markers, each in exactly one job."""
    command: tuple[str, ...] = "pytest", "-m", markers, f"--rotation={seed}"
    jobs = []
    if with_neutron:
        # Neutron is slow to start, so the tests that may need it share a job.
        jobs.append(Job("unit: OpenStack", (*command, "-k", "openstack"), inputs=("tests/unit", "tests/collection")))
        command += "-k", "not openstack"
    for part in _UNIT_PARTS:
        inner = [other for other in _UNIT_PARTS if other.startswith(f"{part}/")]
        files = [f for f in (ROOT / part).rglob("*.*") if not any(f.is_relative_to(ROOT / other) for other in inner)]
        # The tests at the top check the whole checkout, as lint does.
        own = (".",) if part == "tests/unit" else inputs.of(f for f in files if f.is_file())
        jobs.append(Job(part.removeprefix("tests/"), (*command, *(f"--ignore={o}" for o in inner), part), inputs=own))
    return jobs


def _lab_jobs(items: list[pytest.Item]) -> list[Job]:
    """A job for each file, split further by the marker `timed`, by the engine of `life` and by the released commit."""
    groups = defaultdict(list)
    for item in items:
        file = PurePath(item.path).stem.removeprefix("test_")
        params = item.callspec.params if hasattr(item, "callspec") else {}
        variant = params.get("life") or params.get("commit", "")
        groups[file, variant, item.get_closest_marker("timed") is not None].append(item.nodeid)
    jobs = []
    for file, variant, timed in sorted(groups, key=lambda key: (key[0] not in _LONGEST, key)):
        name = " ".join(filter(None, (f"lab/{file}", variant, "timed" * timed)))
        own = inputs.of([ROOT / f"tests/lab/test_{file}.py"])
        jobs.append(Job(name, ("pytest", "--keep", *groups[file, variant, timed]), lab=True, timed=timed, inputs=own))
    return jobs


def _scenario(run: scenarios.Run) -> Job:
    command = "tools/scenarios.py", "--release", run.release, run.scenario
    # A variant such as firewall-ufw uses the files of its role's scenario, and `default` makes the machines of all.
    folders = sorted(
        {f"molecule/{name}" for name in (run.scenario, run.scenario.partition("-")[0], "default", "shared")}
    )
    code = [file for folder in folders for file in (ROOT / folder).rglob("*.py")]
    own = "extensions/molecule", *folders, *inputs.of([ROOT / "tools/scenarios.py", *code])
    return Job(f"molecule/{run.scenario} {run.release}", command, lab=True, inputs=own)


def _collect(markers: str, seed: str) -> list[pytest.Item]:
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
