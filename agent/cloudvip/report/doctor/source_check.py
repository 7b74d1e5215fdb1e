# SPDX-License-Identifier: GPL-3.0-or-later
"""Report the interfaces on which the cloud's source/destination check drops the packets that this node forwards.

Only the cloud's API shows the check, and the node's fitness must not wait for the API. So read() stores its result in a
state file, and examine() reports from that file.
"""

import contextlib
from typing import Any, Dict, Iterator, List

from cloudvip.base.findings import Finding, Level, failure
from cloudvip.base.state import State
from cloudvip.report.doctor.node import ExaminedNode
from cloudvip.report.verdict import NOT_FORWARDING

_FILE = "source-check"


def stored(state: State) -> Dict[str, Any]:
    """Return the finding and the affected addresses of each interface that is known to have the check, by MAC."""
    return dict((state.read(_FILE) or {}).get("interfaces", {}))


def read(node: ExaminedNode) -> List[Finding]:
    """Query the cloud, and store the interfaces that have the check. Return the findings about all others.

    An interface that cannot be read keeps its last result. Otherwise, a standby that is throttled would seem fitter
    than a holder with the same defect.
    """
    began = node.mover.clock.monotonic()
    found = node.driver.examine_source_checks(node)
    # A cloud may report a deleted interface as a denied call.
    results = [(vips, finding) for vips, finding in found if vips[0].interface not in node.detached]
    before = stored(node.state)
    interfaces = {}
    others = []
    for vips, finding in results:
        mac = vips[0].mac
        # A failure that names an operation is a denied call, which leaves the check unknown.
        if finding.level is Level.FAILURE and not finding.operation:
            fields = (finding.subject, finding.text, finding.remedy, finding.temporary)
            interfaces[mac] = {"addresses": [vip.address for vip in vips], "finding": fields}
            continue
        others.append(finding)
        if finding.level is not Level.OK and mac in before:
            interfaces[mac] = before[mac]
    node.source_checks = interfaces
    # A slow query must not bring back a defect after a later query has seen its repair.
    if (results or before) and (node.state.read(_FILE) or {}).get("at", began) <= began:
        # Ignore write errors: prerequisites.py reports an unwritable runtime directory.
        with contextlib.suppress(OSError):
            node.state.write(_FILE, {"at": began, "interfaces": interfaces})
    return others


def examine(node: ExaminedNode) -> Iterator[Finding]:
    """Yield a failure for each interface that had the check when it was last read. Makes no call to the cloud."""
    interfaces = stored(node.state) if node.source_checks is None else node.source_checks
    for mac, found in interfaces.items():
        vips = [vip for vip in node.attached_vips if vip.mac == mac and vip.address in found["addresses"]]
        if vips:
            yield node.cannot_serve(vips, failure(*found["finding"])._replace(kind=NOT_FORWARDING))
