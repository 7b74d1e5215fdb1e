# SPDX-License-Identifier: GPL-3.0-or-later
"""What a run of a playbook takes for many clusters. Three nodes answer, and their answers are used for the others."""

from __future__ import annotations

import enum
import json
import os
import shutil
import subprocess
import time
from collections.abc import Iterable
from typing import NamedTuple

from bench import answers
from bench.rig import CACHE, ROOT, BenchError, host
from bench.stats import Measure, Series

_ANSWERS = CACHE / "answers"
_INVENTORY = CACHE / "clusters"
_LOG = CACHE / "clusters.log"


class Job(enum.Enum):
    """What is done to every cluster: a playbook, and the last parts of its VIPs' addresses."""

    NOTHING = ("site.yml", (140, 141))
    ADD = ("playbooks/vips.yml", (140, 141, 142))


class Took(NamedTuple):
    """Seconds of wall-clock time and of the controller's processors, and the MB of its largest process."""

    wall: float
    cpu: float
    memory: float


def _cluster(number: int, vips: Iterable[int]) -> dict[str, object]:
    name, subnet = answers.name(number), f"{answers.network(number)}136"
    return {
        "hosts": {f"{name}n{node}": {"ansible_host": f"{subnet}.{130 + node}"} for node in (1, 2, 3)},
        "vars": {
            "cloudvip_cloud": "none",
            "cloudvip_vips": [{"name": f"vip{last}", "address": f"{subnet}.{last}", "prefix": 28} for last in vips],
        },
    }


def _play(clusters: int, job: Job, mode: str) -> Took:
    """Do a job to so many clusters. Raises BenchError."""
    folder = _ANSWERS / job.name.lower()
    if mode == "record":
        shutil.rmtree(folder, ignore_errors=True)
        folder.mkdir(parents=True)
    for count in folder.glob("*.count"):
        count.unlink()
    playbook, vips = job.value
    children = {answers.name(number): _cluster(number, vips) for number in range(1, clusters + 1)}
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
    if status:
        raise BenchError(f"{' '.join(argv)}: status {os.waitstatus_to_exitcode(status)}; see {_LOG}")
    return Took(time.monotonic() - began, after.ru_utime + after.ru_stime, after.ru_maxrss / 1000)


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
        _play(1, Job.NOTHING, "record")
    _play(1, Job.ADD, "record")


def replay(clusters: int) -> list[Measure]:
    """Do each job to one cluster, and to many."""
    measures = []
    for job, title in ((Job.NOTHING, "nothing to do"), (Job.ADD, "a VIP added by vips.yml")):
        one, all_of_them = _play(1, job, "replay"), _play(clusters, job, "replay")
        each = (all_of_them.cpu - one.cpu) / (clusters - 1)
        measures += [
            Measure(f"{title}: controller's CPU for the first cluster", "", Series((one.cpu,), "s"), None, 60),
            Measure(f"for each of {clusters - 1} others", "", Series((each,), "s"), None, 10),
            Measure(f"wall-clock time for all {clusters}", "", Series((all_of_them.wall,), "s"), None, None),
            Measure("memory of the largest process", "", Series((all_of_them.memory,), "MB"), None, 500),
        ]
    return measures
