# SPDX-License-Identifier: GPL-3.0-or-later
"""Sample failovers for the tests of the HTML report."""

from __future__ import annotations

from ansible_collections.cloudvip.ha.plugins.plugin_utils._reports.page import (
    Failover,
    HolderPeriod,
    JournalLine,
    Lane,
    Outage,
)

HOSTILE = "<script>alert(1)</script><img src=x onerror=alert(1)> \"'&"


def failover(outage: float = 3400, *, ends: bool = True, problems: tuple[str, ...] = (), name: str = "web") -> Failover:
    """Return a failover in which vr1 loses power and vr2 takes over."""
    lanes = [
        Lane(
            name,
            "10.0.0.4",
            (Outage(0, outage if ends else None),) if outage else (),
            (HolderPeriod("vr1", -2000, 0), *([HolderPeriod("vr2", outage, 9000)] if ends else [])),
        ),
        Lane("pod1-client → pod2-client", "172.20.136.140", ()),
    ]
    journal = (
        JournalLine(2200, "vr2", "corosync", "[TOTEM ] A new membership (2.3) was formed. Members left: 1"),
        JournalLine(
            outage - 50, "vr2", "cloudvip", "operation=claim group=main outcome=success requests=" + "ab12cd34" * 20
        ),
    )
    return Failover("power cut of vr1", 1_700_000_000, tuple(lanes), journal, 9000, 6000, 10, ("pacemaker",), problems)
