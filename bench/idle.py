# SPDX-License-Identifier: GPL-3.0-or-later
"""Measure the CPU and memory of cloudvip's systemd units on an idle node, compared with Pacemaker or keepalived."""

from __future__ import annotations

import contextlib
import re
import time
from collections.abc import Mapping
from pathlib import Path

from bench.rig import Node
from bench.routers import NODES, Routers
from bench.stats import Measure, Series
from lab.nodes import inside

_ENGINE = ("corosync", "pacemaker", "keepalived")
# systemd removes the cgroup of a timer-started service after each run. Put each such service into its own slice, whose
# cgroup accumulates the CPU time of all runs.
_SLICES = r"""
for unit in $(cd /etc/systemd/system && basename -s .timer cloudvip-*.timer); do
    mkdir -p /run/systemd/system/$unit.service.d
    printf '[Service]\nSlice=%s.slice\n' $unit > /run/systemd/system/$unit.service.d/bench.conf
done
systemctl daemon-reload
"""


def _cgroups(node: str) -> dict[str, Path]:
    """Return the cgroup paths of cloudvip's systemd units and of corosync, Pacemaker and keepalived, by unit name."""
    mount = re.findall(r"(\S+) cgroup2 ", Path("/proc/mounts").read_text())[0]
    init = Path(f"/proc/{inside.init(node)}/cgroup").read_text().partition("0::/")[2].strip()
    root = Path(mount, init).parent
    found = [*root.glob("system.slice/**/*.service"), *root.glob("cloudvip.slice/*.slice")]
    return {path.stem: path for path in found if path.stem.startswith(("cloudvip-", *_ENGINE))}


def _cpu_seconds(node: str) -> dict[str, float]:
    return {unit: int((path / "cpu.stat").read_text().split()[1]) / 1e6 for unit, path in _cgroups(node).items()}


def _megabytes(cgroup: Path) -> float:
    """Return a cgroup's memory in MB, as the sum of its processes' proportional set sizes (PSS).

    The memory controller cannot be used: with cgroup v1, the units inside a container have none.
    """
    total = 0
    for pid in (cgroup / "cgroup.procs").read_text().split():
        with contextlib.suppress(OSError):
            total += sum(map(int, re.findall(r"\nPss: +(\d+)", Path(f"/proc/{pid}/smaps_rollup").read_text())))
    return total / 1000


def watch(nodes: Mapping[str, str], seconds: float = 120) -> list[Measure]:
    """Measure the nodes' CPU and memory use for `seconds`. Raises BenchError.

    `nodes` maps each node to its label in the report. `seconds` should be a multiple of the systemd timers' intervals.
    """
    for node in nodes:
        Node(node).sh(_SLICES)
    before = {node: _cpu_seconds(node) for node in nodes}
    time.sleep(seconds)
    measures = []
    for node, title in nodes.items():
        cpu = {unit: (used - before[node].get(unit, 0)) * 100 / seconds for unit, used in _cpu_seconds(node).items()}
        memory = {unit: _megabytes(path) for unit, path in _cgroups(node).items()}
        ours, engine = sorted(set(cpu) - set(_ENGINE)), [unit for unit in _ENGINE if unit in cpu]
        percent = [Series((sum(cpu[unit] for unit in units),), "%") for units in (ours, engine)]
        size = [Series((sum(memory.get(unit, 0) for unit in units),), "MB") for units in (ours, engine)]
        measures += [
            Measure(f"{title}: memory of our units", " and ".join(engine), size[0], size[1], None),
            Measure(f"{title}: share of a core", " and ".join(engine), percent[0], percent[1], None),
            *(Measure(f"  {unit}", "", Series((cpu[unit],), "%"), None, None) for unit in ours),
        ]
    return measures


def idle(engine: str) -> list[Measure]:
    """Build two routers, and measure the idle CPU and memory of both. Raises BenchError."""
    standby = Routers(engine).standby(0)
    # Wait, because cloudvip's health service polls more often for half a minute after a playbook run, which would
    # inflate the idle figures.
    time.sleep(35)
    return watch({node: f"idle {'standby' if node == standby else 'holder'}" for node in NODES})
