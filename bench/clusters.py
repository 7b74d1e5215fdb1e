# SPDX-License-Identifier: GPL-3.0-or-later
"""What a run of a playbook takes for many clusters. Three nodes answer, and their answers are used for the others."""

from __future__ import annotations

import enum
import json
import os
import re
import shutil
import subprocess
import time
from collections import Counter, defaultdict
from collections.abc import Iterable, Sequence
from typing import NamedTuple

from bench import answers
from bench.rig import CACHE, ROOT, BenchError, host
from bench.stats import Measure, Series

_ANSWERS = CACHE / "answers"
_INVENTORY = CACHE / "clusters"
_LOG = CACHE / "clusters.log"
# The exit status of a run in which a node has not answered.
_UNREACHABLE = 4


class Job(enum.Enum):
    """What is done to every cluster: a playbook, and the last parts of its VIPs' addresses."""

    NOTHING = ("site.yml", (140, 141))
    ADD = ("playbooks/vips.yml", (140, 141, 142))


class Took(NamedTuple):
    """Seconds of wall-clock time and of the controller's processors, and the MB of its largest process.

    tasks: for each cluster, how many tasks its nodes have passed and changed, and how many failed in either way.
    """

    wall: float
    cpu: float
    memory: float
    tasks: dict[str, Counter[str]]


def _cluster(number: int, vips: Iterable[int]) -> dict[str, object]:
    name, subnet = answers.name(number), f"{answers.network(number)}136"
    return {
        "hosts": {f"{name}n{node}": {"ansible_host": f"{subnet}.{130 + node}"} for node in (1, 2, 3)},
        "vars": {
            "cloudvip_cloud": "none",
            "cloudvip_vips": [{"name": f"vip{last}", "address": f"{subnet}.{last}", "prefix": 28} for last in vips],
        },
    }


def _tasks(log: str) -> dict[str, Counter[str]]:
    """Add up Ansible's recap by cluster, without the task that one node runs for all."""
    tasks: dict[str, Counter[str]] = defaultdict(Counter)
    for cluster, line in re.findall(r"^(\w+)n\d +: (ok=.*)", log, re.MULTILINE):
        tasks[cluster].update({kind: int(n) for kind, n in re.findall(r"(ok|changed|unreachable|failed)=(\d+)", line)})
    tasks[answers.name(1)]["ok"] -= 1
    return tasks


def _play(clusters: Sequence[int], job: Job, mode: str) -> Took:
    """Do a job to the clusters with these numbers. Raises BenchError."""
    folder = _ANSWERS / job.name.lower()
    if mode == "record":
        shutil.rmtree(folder, ignore_errors=True)
        folder.mkdir(parents=True)
    for count in folder.glob("*.count"):
        count.unlink()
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
        _, status, after = os.wait4(process.pid, 0)
    if os.waitstatus_to_exitcode(status) != (_UNREACHABLE if answers.BROKEN in clusters else 0):
        raise BenchError(f"{' '.join(argv)}: status {os.waitstatus_to_exitcode(status)}; see {_LOG}")
    wall = time.monotonic() - began
    return Took(wall, after.ru_utime + after.ru_stime, after.ru_maxrss / 1000, _tasks(_LOG.read_text(encoding="utf-8")))


def record() -> None:
    """Build a cluster in a fresh lab, and keep what its nodes answer to each job. Raises BenchError."""
    shutil.rmtree(_INVENTORY, ignore_errors=True)
    variables = _INVENTORY / "group_vars"
    variables.mkdir(parents=True)
    shutil.copy(ROOT / "inventory" / "lab-l2" / "group_vars" / "all.yml", variables)
    host("lab", "down")
    host("lab", "up", "--cloud", "none", "--topology", "vrouters")
    # The second run learns what only a node with a cluster knows.
    for _ in range(3):
        _play([1], Job.NOTHING, "record")
    _play([1], Job.ADD, "record")


def replay(clusters: int) -> list[Measure]:
    """Do each job to one cluster, and to many, of which the first one breaks."""
    healthy = range(1, clusters)
    measures = []
    for job, title in ((Job.NOTHING, "nothing to do"), (Job.ADD, "a VIP added by vips.yml")):
        one, all_of_them = _play([1], job, "replay"), _play([answers.BROKEN, *healthy], job, "replay")
        # The broken cluster takes less time, which must not make the others look cheaper.
        each = (all_of_them.cpu - one.cpu) / (len(healthy) - 1)
        harmed = sum(all_of_them.tasks[answers.name(number)] != one.tasks[answers.name(1)] for number in healthy)
        measures += [
            Measure(f"{title}: controller's CPU for the first cluster", "", Series((one.cpu,), "s"), None, 60),
            Measure(f"for each of {len(healthy) - 1} others", "", Series((each,), "s"), None, 10),
            Measure(f"wall-clock time for all {clusters}", "", Series((all_of_them.wall,), "s"), None, None),
            Measure("memory of the largest process", "", Series((all_of_them.memory,), "MB"), None, 500),
            Measure("clusters whose run the broken one changes", "", Series((harmed,), "clusters"), None, 0),
        ]
    return measures
