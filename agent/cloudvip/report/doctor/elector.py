# SPDX-License-Identifier: GPL-3.0-or-later
"""Check that a boot would start the external elector, without which this node never gets a group."""

import contextlib
import re
from typing import Iterator

from cloudvip.base import process
from cloudvip.base.findings import Finding, defect
from cloudvip.base.systemd import systemctl, unit_of_process
from cloudvip.report.doctor.node import ExaminedNode

_SECONDS = 10.0


def examine(node: ExaminedNode) -> Iterator[Finding]:
    """Find the unit that listens at the port of the elector's URL, and report it if nothing starts it."""
    # The status reports a failing ss, and the engine a silent elector.
    with contextlib.suppress(process.ProcessError):
        for port in re.findall(r"^\w+://[^/]*:(\d+)(?:/|$)", node.config.elector or ""):
            shown = process.run(["ss", "-Hltnp", f"sport = :{port}"]).decode("utf-8", "replace")
            units = set(map(unit_of_process, re.findall(r"pid=(\d+)", shown)))
            node.elector_unit = unit = units.pop() if len(units) == 1 else ""
            query = ["show", "--property=UnitFileState,WantedBy,RequiredBy,TriggeredBy", "--value", unit + ".service"]
            if unit and systemctl(query, _SECONDS).split() == [b"disabled"]:
                yield defect("elector", f"{unit} would not start after a reboot", f"systemctl enable {unit}")
