# SPDX-License-Identifier: GPL-3.0-or-later
"""Compare the everyday commands and playbooks between few and many VIPs, on a keepalived pair in a plain network."""

from __future__ import annotations

import json
import shutil
from collections.abc import Callable, Mapping
from ipaddress import IPv4Address

from bench.provisioning import Took, refuse_changes, timed
from bench.rig import CACHE, COMMAND, ENVIRONMENT, ROOT, Node, new_lab
from bench.stats import Measure, Series

FEW = 3
MANY = 300
_FIRST = IPv4Address("10.20.2.1")
_INVENTORY = CACHE / "vips"
# A hundred times the VIPs may cost this many times the CPU.
_BUDGET = 2.0


def _write_inventory(count: int) -> None:
    vips = [{"name": f"vip{number}", "address": f"{_FIRST + number}/21"} for number in range(count)]
    variables = {"cloudvip_engine": "keepalived", "cloudvip_cloud": "none", "cloudvip_vips": vips}
    shutil.copytree(ROOT / "bench" / "inventory_plain", _INVENTORY, dirs_exist_ok=True)
    (_INVENTORY / "group_vars" / "plain.yml").write_text(json.dumps(variables), encoding="utf-8")


def _play(count: int, playbook: str, *options: str) -> Took:
    _write_inventory(count)
    return timed(["ansible-playbook", playbook, "--inventory", str(_INVENTORY), *options])


def _idle(count: int) -> Took:
    took = _play(count, "site.yml")
    refuse_changes()
    return took


def _on_holder(command: str) -> Took:
    holder = next(node for node in map(Node, ("n1", "n2")) if node.sh(f"ip -oneline address show to {_FIRST}"))
    run = holder.time([COMMAND, command], ENVIRONMENT)
    return Took(run.ms / 1000, run.cpu)


_JOBS: Mapping[str, Callable[[int], Took]] = {
    "cloudvip status": lambda _count: _on_holder("status"),
    "cloudvip doctor": lambda _count: _on_holder("doctor"),
    "status.yml": lambda count: _play(count, "playbooks/status.yml"),
    "plan for one more VIP": lambda count: _play(count + 1, "site.yml", "--check", "--diff"),
    "run with nothing to do": _idle,
}


def _time_jobs(count: int, runs: int) -> dict[str, list[Took]]:
    _play(count, "site.yml")
    return {name: [job(count) for _ in range(runs)] for name, job in _JOBS.items()}


def vips(runs: int) -> list[Measure]:
    """Build the pair with FEW VIPs, extend it to MANY, and time each job with both. Raises BenchError."""
    new_lab("--cloud", "none", "--preinstalled", "--topology", str(ROOT / "bench" / "topology_vips.yml"))
    few = _time_jobs(FEW, runs)
    many = _time_jobs(MANY, runs)
    measures = []
    for name in _JOBS:
        cpu = [Series(tuple(run.cpu for run in took[name]), "s") for took in (many, few)]
        wall = [Series(tuple(run.wall for run in took[name]), "s") for took in (many, few)]
        measures += [
            Measure(f"{name}, CPU with {MANY} VIPs", f"{FEW} VIPs", cpu[0], cpu[1], _BUDGET),
            Measure("the same, wall-clock time", f"{FEW} VIPs", wall[0], wall[1], None),
        ]
    return measures
