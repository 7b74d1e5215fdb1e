# SPDX-License-Identifier: GPL-3.0-or-later
"""Have systemd compute the boot, and report an ordering cycle, which it would break by dropping a job at random.

The journal cannot tell: it loses the boot's first lines, and keeps them after a repair.
"""

import contextlib
import os
import re
from typing import Iterator, List, Sequence

from cloudvip.base import process
from cloudvip.base.findings import PLAYBOOK, Finding, defect, untested
from cloudvip.engines.registry import ENGINES
from cloudvip.report.doctor.node import ExaminedNode

_SUBJECT, _FILE = "boot", "boot-cycles"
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
    loaded, known = os.stat(_SYSTEMD).st_mtime_ns, node.mover.state.read(_FILE) or {}
    if known.get("loaded") == loaded:
        return list(known["cycles"])
    # By default, the computation would omit the generators' output, which enables cloud-init.
    found = cycles(process.run(["systemd-analyze", "unit-paths"]).decode("utf-8", "replace").split())
    # prerequisites.py reports an unwritable runtime directory.
    with contextlib.suppress(OSError):
        node.mover.state.write(_FILE, {"loaded": loaded, "cycles": found})
    return found
