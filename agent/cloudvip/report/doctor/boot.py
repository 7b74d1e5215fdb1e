# SPDX-License-Identifier: GPL-3.0-or-later
"""Check that a boot would start the cluster, and the external elector without which this node never gets a group.

systemd would break an ordering cycle by dropping a job at random, so doctor has it compute the boot. The journal cannot
tell: it loses the boot's first lines, and keeps them after a repair.
"""

import contextlib
import os
import re
from typing import Iterator, List, Sequence

from cloudvip.base import process
from cloudvip.base.findings import PLAYBOOK, Finding, defect, untested
from cloudvip.base.systemd import show_values, unit_of_process
from cloudvip.engines.registry import ENGINES
from cloudvip.report.doctor.node import ExaminedNode

_SUBJECT = "boot"
_FILE = "boot-cycles"
# This directory changes whenever systemd reloads its units, because the generators' directories are made anew.
_SYSTEMD = "/run/systemd"
_SECONDS = 10.0
_NOT_COMPUTED = r"(?m)^(Failed to|systemd-analyze:|Unit multi-user.target|multi-user.target: Failed)|\A\s*\Z"
# A router's rules and the firewall rely on network-pre.target.
_RELEVANT = ("cloudvip-", "network-pre.target", *(name + ".service" for name in ENGINES))


def examine(node: ExaminedNode) -> Iterator[Finding]:
    """Report the first cycle that concerns the cluster."""
    try:
        found = _cached_cycles(node) if node.config.site else []
    except (process.ProcessError, OSError) as error:
        yield untested(_SUBJECT, f"the boot is untested ({error})", "systemd-analyze verify multi-user.target")
        return
    cycle = next((units for units in found if any(unit.startswith(_RELEVANT) for unit in units)), None)
    if cycle:
        remedy = f"remove one of these orderings, and run systemctl daemon-reload; after an upgrade, {PLAYBOOK}"
        if "firewalld.service" in cycle and any(unit.startswith("cloud-init") for unit in cycle):
            remedy = "use another firewall, or: touch /etc/cloud/cloud-init.disabled; systemctl daemon-reload"
        yield defect(_SUBJECT, f"has an ordering cycle, so systemd skips one of {', '.join(cycle)}", remedy)


def cycles(unit_path: Sequence[str]) -> List[List[str]]:
    """Return the units of each cycle in a boot with the units of these directories. Raises ProcessError."""
    # systemd-analyze also reads the units of its working directory. Its exit status does not show a cycle.
    environment = ["env", "--chdir=/", "SYSTEMD_UNIT_PATH=" + ":".join(unit_path)]
    verify = ["systemd-analyze", "verify", "--man=no", "multi-user.target"]
    status, output = process.run_unchecked([*environment, *verify], b"", _SECONDS)
    reports = re.findall(r"Found ordering cycle.*(?:\n.*Found dependency.*)*", output)
    # The status is 1 for a fault in any unit too, but the boot has been computed then.
    if not reports and (status not in (0, 1) or (status and re.search(_NOT_COMPUTED, output))):
        raise process.ProcessError(f"systemd-analyze failed with status {status}: {output.strip()[-200:]}")
    return [re.findall(r"(\S+)/start", report) for report in reports]


def _cached_cycles(node: ExaminedNode) -> List[List[str]]:
    loaded = os.stat(_SYSTEMD).st_mtime_ns
    known = node.mover.state.read(_FILE) or {}
    if known.get("loaded") == loaded:
        return list(known["cycles"])
    # By default, the computation would omit the generators' output, which enables cloud-init.
    found = cycles(process.run(["systemd-analyze", "unit-paths"]).decode("utf-8", "replace").split())
    # prerequisites.py reports an unwritable runtime directory.
    with contextlib.suppress(OSError):
        node.mover.state.write(_FILE, {"loaded": loaded, "cycles": found})
    return found


def examine_elector(node: ExaminedNode) -> Iterator[Finding]:
    """Find the unit that listens at the port of the elector's URL, and report it if no boot would start it."""
    # The status reports a failing ss, and the engine a silent elector.
    with contextlib.suppress(process.ProcessError):
        for port in re.findall(r"^\w+://[^/]*:(\d+)(?:/|$)", node.config.elector or ""):
            shown = process.run(["ss", "-Hltnp", f"sport = :{port}"]).decode("utf-8", "replace")
            units = set(map(unit_of_process, re.findall(r"pid=(\d+)", shown)))
            node.elector_unit = unit = units.pop() if len(units) == 1 else ""
            starters = "UnitFileState,WantedBy,RequiredBy,TriggeredBy"
            if unit and show_values(starters, [unit + ".service"], _SECONDS) == ["disabled"]:
                yield defect("elector", f"{unit} would not start after a reboot", f"systemctl enable {unit}")
