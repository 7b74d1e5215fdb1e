# SPDX-License-Identifier: GPL-3.0-or-later
"""The outage when the holder dies and is Pacemaker's coordinator too: this version against the released one."""

from __future__ import annotations

import json

from bench.measures import turns
from bench.provisioning import Site
from bench.rig import BenchError
from bench.stats import Measure, Series

_GROUP = "crm_resource --resource cloudvip-main"
_SETTLE = "crm_resource --wait --timeout=60s"


def cut_power(site: Site) -> float:
    """Bring the VIPs to the coordinator and cut its power. Returns the longest outage in ms. Raises BenchError."""
    coordinator = site.run(f"{_SETTLE} && crmadmin --dc_lookup --quiet")
    if site.run(f"{_GROUP} --locate --quiet") != coordinator:
        site.run(f"{_GROUP} --move --node {coordinator} && {_SETTLE} && {_GROUP} --clear && {_SETTLE}")
    report = json.loads(site.lab("drill", "kill", "--json"))
    if report["node"] != coordinator:
        raise BenchError(f"{report['node']} had the VIPs: expected the coordinator, {coordinator}")
    return max(float(vip["outage_ms"]) for vip in report["vips"])


def failovers(before: Site, now: Site, repetitions: int) -> list[Measure]:
    """Power cuts of the two clusters, in turns."""
    theirs: list[float] = []
    ours: list[float] = []
    turns(repetitions, lambda: theirs.append(cut_power(before)), lambda: ours.append(cut_power(now)))
    outages = Series(tuple(ours), "ms"), Series(tuple(theirs), "ms")
    return [Measure("outage when the holder was the coordinator", "the released version", *outages, 0.75)]
