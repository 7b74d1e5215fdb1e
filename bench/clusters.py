# SPDX-License-Identifier: GPL-3.0-or-later
"""Measure one playbook run against many simulated clusters, which replay the SSH responses of three real nodes."""

from __future__ import annotations

import contextlib
import enum
import importlib
import json
import os
import re
import shutil
import subprocess
import sys
import threading
import time
from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Sequence
from pathlib import Path
from typing import Any, NamedTuple

from bench import answers
from bench.rig import CACHE, ROOT, BenchError, new_lab
from bench.stats import Measure, Series

sys.path.insert(0, str(ROOT / "collections"))
_MODEL, _SETTINGS, _GENERATION = (
    importlib.import_module(f"ansible_collections.cloudvip.ha.plugins.plugin_utils.{name}")
    for name in ("_model", "_base.settings", "_agent.generation")
)

_ANSWERS = CACHE / "answers"
_INVENTORY = CACHE / "clusters"
_LOG = CACHE / "clusters.log"
# The exit status of ansible-playbook when a host is unreachable.
_UNREACHABLE = 4
FEW = 10
"""The number of clusters in a small playbook run, whose CPU time per cluster is the baseline for the large run."""


class Job(enum.Enum):
    """A benchmark scenario for all clusters: the playbook to run, and the last octets of the VIPs to configure."""

    NOTHING = ("site.yml", (140, 141))
    ADD = ("playbooks/vips.yml", (140, 141, 142))


class Took(NamedTuple):
    """The time and memory that a playbook run has used.

    `wall` and `cpu` (on the controller) are in seconds. `largest` is the memory of the largest process and `memory`
    that of all processes, in MB. `tasks` has each cluster's counts ok, changed, unreachable and failed from Ansible's
    recap.
    """

    wall: float
    cpu: float
    largest: float
    memory: float
    tasks: dict[str, Counter[str]]


def _cluster(number: int, vips: Iterable[int]) -> dict[str, Any]:
    name = answers.name(number)
    subnet = f"{answers.network(number)}136"
    return {
        "hosts": {f"{name}n{node}": {"ansible_host": f"{subnet}.{130 + node}"} for node in (1, 2, 3)},
        "vars": {
            "cloudvip_cloud": "none",
            # Pin the VRRP router ID. By default it is derived from the cluster's name, and would then differ from the
            # ID in the recorded SSH responses.
            "cloudvip_virtual_router_ids": {"main": 231},
            "cloudvip_vips": [{"name": f"vip{last}", "address": f"{subnet}.{last}", "prefix": 28} for last in vips],
        },
    }


def model(number: int, job: Job) -> Any:
    """Return the configuration model that cloudvip computes for a simulated cluster with the VIPs of `job`.

    Each node has a single network interface.
    """
    cluster = _cluster(number, job.value[1])
    facts = {}
    for index, (node, variables) in enumerate(cluster["hosts"].items()):
        mac = f"02:{number - 1:02x}:17:00:00:{index:02x}"
        subnet = {"subnet_cidr": f"{answers.network(number)}136.128/28", "virtual_router_ip": None}
        interface = {"interface": "ens3", "vnic_id": mac, "mac": mac, "private_ip": variables["ansible_host"]}
        facts[node] = {"vnics": [interface | subnet]}
    given = {name.removeprefix("cloudvip_"): value for name, value in cluster["vars"].items()}
    vips = given.pop("vips")
    return _MODEL.build(vips, _SETTINGS.Settings(answers.name(number), list(facts), facts, **given))


def _revisions(number: int) -> Iterator[str]:
    """Yield a simulated cluster's configuration hashes for each scenario: its VIP group's revision, and its digest."""
    for job in Job:
        built = model(number, job)
        yield built["groups"][0]["revision"]
        yield _GENERATION.next_generation(built, ())["digest"]


def write_revisions(folder: Path, number: int) -> None:
    """Write the file that pairs the recorded cluster's configuration hashes with those of this simulated cluster."""
    lines = (f"{first} {own}\n" for first, own in zip(_revisions(1), _revisions(number), strict=True))
    Path(answers.revisions_file(str(folder), number)).write_text("".join(lines), encoding="utf-8")


def _tasks(log: str) -> dict[str, Counter[str]]:
    """Add up Ansible's recap by cluster."""
    tasks: dict[str, Counter[str]] = defaultdict(Counter)
    for cluster, line in re.findall(r"^(\w+)n\d +: (ok=.*)", log, re.MULTILINE):
        tasks[cluster].update({kind: int(n) for kind, n in re.findall(r"(ok|changed|unreachable|failed)=(\d+)", line)})
    return tasks


def memory(pid: int) -> float:
    """Return the PSS of a process and its descendants in MB, so shared pages count once. 0 if it has exited."""
    with contextlib.suppress(OSError):
        own = re.findall(r"^Pss: +(\d+) kB", Path(f"/proc/{pid}/smaps_rollup").read_text(), re.MULTILINE)
        children = Path(f"/proc/{pid}/task/{pid}/children").read_text().split()
        return sum(map(int, own)) / 1000 + sum(memory(int(child)) for child in children)
    return 0


def _play(clusters: Sequence[int], job: Job, mode: str) -> Took:
    """Run a scenario's playbook against the clusters with these numbers, and return the time and memory used.

    Raises BenchError.
    """
    folder = _ANSWERS / job.name.lower()
    if mode == "record":
        shutil.rmtree(folder, ignore_errors=True)
        folder.mkdir(parents=True)
    for count in folder.glob("*.count"):
        count.unlink()
    for number in clusters:
        write_revisions(folder, number)
    playbook, vips = job.value
    children = {answers.name(number): _cluster(number, vips) for number in clusters}
    (_INVENTORY / "hosts.json").write_text(json.dumps({"cloudvip": {"children": children}}), encoding="utf-8")
    environment = {
        "ANSIBLE_SSH_EXECUTABLE": str(ROOT / "bench" / "answers.py"),
        answers.FOLDER: str(folder),
        answers.MODE: mode,
    }
    argv = ["ansible-playbook", playbook, "--inventory", str(_INVENTORY)]
    if mode == "record":
        argv = ["lab", "run", "--", *argv]
    began = time.monotonic()
    with _LOG.open("wb") as log:
        process = subprocess.Popen(
            argv, cwd=ROOT, env={**os.environ, **environment}, stdout=log, stderr=subprocess.STDOUT
        )
        sizes = [0.0]
        ended = threading.Event()

        def watch() -> None:
            while not ended.wait(1):
                sizes.append(memory(process.pid))

        threading.Thread(target=watch, daemon=True).start()
        _, status, after = os.wait4(process.pid, 0)
        ended.set()
    if os.waitstatus_to_exitcode(status) != (_UNREACHABLE if answers.BROKEN in clusters else 0):
        raise BenchError(f"{' '.join(argv)}: status {os.waitstatus_to_exitcode(status)}; see {_LOG}")
    wall = time.monotonic() - began
    return Took(
        wall,
        after.ru_utime + after.ru_stime,
        after.ru_maxrss / 1000,
        max(sizes),
        _tasks(_LOG.read_text(encoding="utf-8")),
    )


def record() -> None:
    """Build a real cluster in a fresh lab, and record its nodes' SSH responses in each scenario. Raises BenchError."""
    shutil.rmtree(_INVENTORY, ignore_errors=True)
    variables = _INVENTORY / "group_vars"
    variables.mkdir(parents=True)
    shutil.copy(ROOT / "inventory" / "lab-l2" / "group_vars" / "all.yml", variables)
    new_lab("--cloud", "none", "--topology", "vrouters")
    # The first playbook run builds the cluster, and the second gathers facts that only exist afterwards. Only the
    # recording of the third run, which changes nothing, is kept.
    for _ in range(3):
        _play([1], Job.NOTHING, "record")
    _play([1], Job.ADD, "record")


def replay(clusters: int) -> list[Measure]:
    """Time each scenario's playbook against 1, FEW and `clusters` simulated clusters.

    In the largest run, a node of the first cluster becomes unreachable.
    """
    healthy = range(1, clusters)
    measures = []
    for job, title, cpu_budget, memory_budget in (
        (Job.NOTHING, "nothing to do", 9, 700),
        (Job.ADD, "a VIP added by vips.yml", 16, 900),
    ):
        one = _play([1], job, "replay")
        few = _play(range(1, FEW + 1), job, "replay")
        many = _play([answers.BROKEN, *healthy], job, "replay")
        among_few = Series(((few.cpu - one.cpu) / (FEW - 1),), "s")
        # Compute the CPU time per cluster without counting the cluster with the unreachable node: that one ends early,
        # and would lower the average.
        each = Series(((many.cpu - one.cpu) / (len(healthy) - 1),), "s")
        first, *others = (many.tasks[answers.name(number)] for number in healthy)
        usual = few.tasks[answers.name(2)]
        alone = one.tasks[answers.name(1)]
        # The first healthy cluster may have higher task counts than the others, because Ansible's recap attributes
        # run-once tasks to it.
        harmed = sum(tasks != usual for tasks in others) + (not usual <= first <= alone)
        measures += [
            Measure(f"{title}: controller's CPU for the first cluster", "", Series((one.cpu,), "s"), None, 60),
            Measure(f"for each further one of {clusters}", "", each, None, cpu_budget),
            Measure("the same", f"each further one of {FEW}", each, among_few, 1.25),
            Measure(f"wall-clock time for {FEW}", "", Series((few.wall,), "s"), None, None),
            Measure(f"wall-clock time for {clusters}", "", Series((many.wall,), "s"), None, None),
            Measure(f"memory of all processes for {FEW}", "", Series((few.memory,), "MB"), None, None),
            Measure(f"memory of all processes for {clusters}", "", Series((many.memory,), "MB"), None, memory_budget),
            Measure("memory of the largest one", "", Series((many.largest,), "MB"), None, 500),
            Measure("clusters whose run the broken one changes", "", Series((harmed,), "clusters"), None, 0),
        ]
    return measures
