# SPDX-License-Identifier: GPL-3.0-or-later
"""Planned moves, the lab's drills, and faults of the cloud that several stories use."""

import contextlib

from tests.lab.support.traffic import without_a_gap

# keepalived replaces a silent master after at most 1.2 s; the rest is the margin for a busy machine.
KEEPALIVED_TAKEOVER_MS = 5_000
STORM = [
    {"effect": "status", "service": "api", "status": 429, "probability": 0.5},
    {"effect": "status", "service": "api", "status": 503, "latency_ms": 200, "probability": 0.5},
    {"effect": "hang", "service": "api", "probability": 0.3},
    {"effect": "drop", "service": "api"},
]


@contextlib.contextmanager
def slow_cloud(cluster):
    """Each call of Oracle's API takes 1.5 s, and a move takes effect 0.5 s after its response."""
    cluster.fault("latency", service="api", latency_ms=1500)
    cluster.fault("slow_turn", delay_s=0.5)
    try:
        yield
    finally:
        cluster.control.clear_faults()


def move_without_a_gap(cluster, kinds=("vip", "flow")):
    """Move a pair's group with `cloudvip move`, and assert that these kinds of targets have no gap."""
    old, new = cluster.holder, cluster.standby
    with without_a_gap(cluster, kinds) as clients:
        cluster.sh(old, "cloudvip move")
        clients.wait_for(new)


def assert_drill_passes(report):
    """Assert that a drill went well. Its report covers the VIPs' ids, their interfaces and duplicate answers."""
    assert report["ok"], report["problems"]
    assert len({vip["holder_after"] for vip in report["vips"]}) == 1


def fails_over(lab, *drill):
    """Run a drill, assert that all VIPs have left the holder, and return the longest outage in ms."""
    report = lab.drill(*drill)
    assert_drill_passes(report)
    assert report["node"] not in {vip["holder_moved"] for vip in report["vips"]}
    # Healing may cost packets too: when two masters meet, the one with the higher priority takes the group.
    return max(max(each["outage_ms"], each["healing_ms"]) for each in (*report["vips"], *report["flows"]))
