# SPDX-License-Identifier: GPL-3.0-or-later
"""Detect drift from the files, units, users and kernel settings that the roles have listed in the node's record."""

import hashlib
import os
from typing import Any, Dict, Iterator, List, Sequence

from cloudvip.base.config import ConfigError, read
from cloudvip.base.findings import PLAYBOOK, Finding, defect, ok
from cloudvip.base.process import ProcessError, has_user
from cloudvip.base.systemd import RUNNING, properties_of_units, systemctl
from cloudvip.engines.engine import STANDBY
from cloudvip.engines.registry import ENGINES
from cloudvip.report.doctor import kernel_settings
from cloudvip.report.doctor.node import ExaminedNode

RECORD = "/var/lib/cloudvip-record/record.json"
_SUBJECT = "installation"
_SECONDS = 5.0


def examine(node: ExaminedNode) -> Iterator[Finding]:
    """Report the roles' files, units, users and kernel settings that were deleted, edited, stopped or disabled."""
    if not node.config.site:
        return
    try:
        found = list(_differences(node, read(RECORD)))
    except (ConfigError, ProcessError, OSError) as error:
        found = [defect(_SUBJECT, f"cannot be examined: {error}", PLAYBOOK)]
    yield from found or [ok(_SUBJECT, "has all files, units and users that the roles declare")]


def _differences(node: ExaminedNode, record: Dict[str, Any]) -> Iterator[Finding]:
    kinds = {obstacle.kind for obstacle in node.engine_status.obstacles}
    is_standby = STANDBY in kinds or node.mover.maintenance.in_force()
    units: List[str] = []
    for role, entry in record.get("converged", {}).items():
        # Skip the role of an engine that is no longer used: it stays in the record until a teardown.
        if "declared" not in entry or (role in ENGINES and role != node.config.site.get("engine")):
            continue
        declared = entry["declared"]
        for path in declared["files"]:
            # Skip a file that is not in the record, because its role has deleted it on purpose.
            if path in record["files"] or os.path.dirname(path) in record.get("trees", ()):
                yield from _file(node, path, record["files"].get(path, {}).get("digests", ()))
        yield from (defect("user " + name, "is missing", PLAYBOOK) for name in declared["users"] if not has_user(name))
        if not (role in ENGINES and is_standby):
            units += declared["units"]
    yield from _units(units) if units else ()


def _file(node: ExaminedNode, path: str, digests: Sequence[str]) -> Iterator[Finding]:
    if not os.path.isfile(path):
        yield defect(path, "is missing", PLAYBOOK)
        return
    with open(path, "rb") as stream:
        content = stream.read()
    if digests and hashlib.sha256(content).hexdigest() not in digests:
        yield defect(path, "is not as the playbook has written it", PLAYBOOK)
    elif os.path.basename(os.path.dirname(path)) == "sysctl.d":
        yield from kernel_settings.differences(path, content.decode("utf-8", "replace"), node.has_routing)


def _units(units: Sequence[str]) -> Iterator[Finding]:
    shown = systemctl(["show", "--property=ActiveState,UnitFileState,Job", "--", *units], _SECONDS)
    for unit, state in zip(units, properties_of_units(shown)):
        at_boot = state.get("UnitFileState", "")
        if not at_boot:
            yield defect(unit, "is missing", PLAYBOOK)
        elif at_boot.startswith("masked"):
            yield defect(unit, "is masked", f"systemctl unmask {unit}; systemctl enable --now {unit}")
        elif at_boot not in ("enabled", "static"):
            yield defect(unit, "would not start at the next boot", f"systemctl enable --now {unit}")
        # A unit with a queued systemd job is not a defect: it is waiting to be started during boot.
        elif state["ActiveState"] not in RUNNING and state.get("Job", "") in ("", "0"):
            yield defect(unit, f"does not run ({state['ActiveState']})", f"systemctl restart {unit}")
