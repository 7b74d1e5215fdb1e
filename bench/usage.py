# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs on a node: let it settle, watch it, and print what it has used as JSON. The arguments are the two durations."""

from __future__ import annotations

import collections
import contextlib
import json
import os
import re
import subprocess
import sys
import time
from pathlib import Path

# systemd removes the cgroup of a timer-started service after each run. Put each such service into its own slice, whose
# cgroup accumulates the CPU time of all runs.
_SLICES = r"""
for unit in $(cd /etc/systemd/system && basename -s .timer cloudvip-*.timer); do
    mkdir -p /run/systemd/system/$unit.service.d
    printf '[Service]\nSlice=%s.slice\n' $unit > /run/systemd/system/$unit.service.d/bench.conf
done
systemctl daemon-reload
"""
# The nodes share the kernel, and so its messages, with everything else on this machine.
_NOT_KERNEL = "_TRANSPORT=journal _TRANSPORT=syslog _TRANSPORT=stdout"
# Seconds of CPU time, by unit and by the inode of its cgroup or the ID of its process. A unit that restarts gets a new
# cgroup, which counts from zero, so only readings of the same counter can be subtracted.
Counters = dict[tuple[str, int], float]


def _sh(command: str) -> str:
    return subprocess.run(["sh", "-c", command], capture_output=True, text=True, check=False).stdout


def _cgroups() -> dict[str, Path]:
    """Return the cgroup paths of cloudvip's systemd units and of corosync, Pacemaker and keepalived, by unit name."""
    mount = re.findall(r"(\S+) cgroup2 ", Path("/proc/mounts").read_text())[0]
    root = Path(mount, Path("/proc/1/cgroup").read_text().partition("0::/")[2].strip()).parent
    found = [*root.glob("system.slice/**/*.service"), *root.glob("cloudvip.slice/*.slice")]
    return {p.stem: p for p in found if p.stem.startswith(("cloudvip-", "corosync", "pacemaker", "keepalived"))}


def _cpu_counters() -> Counters:
    """Read the CPU time of each unit, and that of the resource agents, which Pacemaker's executor runs."""
    counters = {}
    for unit, path in _cgroups().items():
        # A unit or a process may end at any moment.
        with contextlib.suppress(OSError):
            inode = path.stat().st_ino
            counters[unit, inode] = int((path / "cpu.stat").read_text().split()[1]) / 1e6
            if unit == "pacemaker":
                counters.update(_executor_counters(path))
    return counters


def _executor_counters(cgroup: Path) -> Counters:
    """Read the CPU time of the children of Pacemaker's executor. This starts no process, since those are counted."""
    counters = {}
    for pid in (cgroup / "cgroup.procs").read_text().split():
        with contextlib.suppress(OSError):
            fields = Path(f"/proc/{pid}/stat").read_text().split()
            # A child has the executor's name too until it executes its agent, but has no time of children.
            if fields[1] == "(pacemaker-execd)":
                counters["monitors", int(pid)] = sum(map(int, fields[15:17])) / os.sysconf("SC_CLK_TCK")
    return counters


def cpu_seconds(first: Counters, latest: Counters) -> dict[str, float]:
    """Return the CPU time of each unit between the first reading and the latest reading of each of its counters."""
    used: dict[str, float] = collections.defaultdict(float)
    for (unit, number), seconds in latest.items():
        used[unit] += seconds - first.get((unit, number), 0.0)
    if "monitors" in used:
        used["pacemaker"] -= used["monitors"]
    return dict(used)


def _megabytes(cgroup: Path) -> float:
    """Return a cgroup's memory in MB, as the sum of its processes' proportional set sizes (PSS).

    The memory controller cannot be used: with cgroup v1, the units inside a container have none.
    """
    total = 0
    for pid in (cgroup / "cgroup.procs").read_text().split():
        with contextlib.suppress(OSError):
            total += sum(map(int, re.findall(r"\nPss: +(\d+)", Path(f"/proc/{pid}/smaps_rollup").read_text())))
    return total / 1000


def main(settling: float, seconds: float) -> None:
    _sh(_SLICES)
    time.sleep(settling)
    cursor = _sh("journalctl --lines 0 --show-cursor").rpartition("cursor: ")[2].strip()
    first = _cpu_counters()
    latest = dict(first)
    first_pid = int(_sh("echo $$"))
    ours = [path for unit, path in _cgroups().items() if unit.startswith("cloudvip-") and path.suffix == ".service"]
    peak = 0.0
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        # A service that has ended has no cgroup.
        with contextlib.suppress(OSError):
            peak = max(peak, sum(_megabytes(path) for path in ours if path.exists()))
        time.sleep(max(0.0, min(0.5, end - time.monotonic())))
        # A cgroup may also vanish while the units are being listed.
        with contextlib.suppress(OSError):
            latest.update(_cpu_counters())
    # The node has a PID namespace of its own, in which the kernel numbers processes and threads consecutively.
    started = (int(_sh("echo $$")) - first_pid) % int(Path("/proc/sys/kernel/pid_max").read_text())
    usage = {
        "percent": {unit: used * 100 / seconds for unit, used in cpu_seconds(first, latest).items()},
        "megabytes": {unit: _megabytes(path) for unit, path in _cgroups().items()},
        "peak": peak,
        "processes": started * 60 / seconds,
        "lines": len(_sh(f"journalctl --quiet --after-cursor '{cursor}' {_NOT_KERNEL}").splitlines()) * 3600 / seconds,
    }
    json.dump(usage, sys.stdout)


if __name__ == "__main__":
    main(*map(float, sys.argv[1:]))
