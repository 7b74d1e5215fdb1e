# SPDX-License-Identifier: GPL-3.0-or-later
"""Compare this version with the previous release: a VIP takeover's duration, and the outage of a power cut."""

from __future__ import annotations

import json
import shlex
from pathlib import Path

from bench.measures import turns
from bench.provisioning import BASELINE, Site
from bench.rig import BenchError
from bench.stats import Measure, Series

_GROUP = "crm_resource --resource cloudvip-main"
_SETTLE = "crm_resource --wait --timeout=60s"
_AGENT = "OCF_ROOT=/usr/lib/ocf OCF_RESKEY_group=main /usr/lib/ocf/resource.d/cloudvip/vips"


def claim(site: Site) -> float:
    """Stop and start the VIPs' resource agent on the first node, and return the start's duration in ms.

    Raises BenchError.
    """
    timed = f"began=$(date +%s%N) && {_AGENT} start >&2 && echo $(($(date +%s%N) - began))"
    return int(site.run(f"{_AGENT} stop >&2 && {timed}")) / 1e6


def monitor(site: Site) -> float:
    """Return the CPU time in ms of the resource agent's monitor action on the first node. Raises BenchError."""
    timer = shlex.quote(Path(__file__).with_name("timed.py").read_text(encoding="utf-8"))
    took = json.loads(site.run(f"python3 -c {timer} -1 /usr/bin/env {_AGENT} monitor"))
    if took["status"] != 0:
        raise BenchError(f"The monitor has ended with status {took['status']}: expected that vr1 has the VIPs")
    return float(took["cpu"]) * 1000


def takeovers(before: Site, now: Site, repetitions: int) -> list[Measure]:
    """Time the resource agent's start and monitor actions, alternating between the previous release and this version.

    Pacemaker is in maintenance mode meanwhile.
    """
    theirs: list[float] = []
    ours: list[float] = []
    their_cpu: list[float] = []
    our_cpu: list[float] = []
    for site in (before, now):
        site.run(f"{_GROUP} --move --node vr1; {_SETTLE} && {_GROUP} --clear")
        site.run(f"crm_attribute --name maintenance-mode --update true && {_SETTLE}")
    turns(repetitions, lambda: theirs.append(claim(before)), lambda: ours.append(claim(now)))
    turns(repetitions, lambda: their_cpu.append(monitor(before)), lambda: our_cpu.append(monitor(now)))
    for site in (before, now):
        site.run(f"crm_attribute --name maintenance-mode --delete && {_SETTLE}")
    claims = Series(tuple(ours), "ms"), Series(tuple(theirs), "ms")
    monitors = Series(tuple(our_cpu), "ms"), Series(tuple(their_cpu), "ms")
    return [
        Measure("takeover of three VIPs", BASELINE, *claims, 1.1),
        Measure("CPU of a monitor", BASELINE, *monitors, 1.2),
    ]


def cut_power(site: Site) -> float:
    """Move the VIPs to Pacemaker's designated controller, and cut that node's power.

    Return the longest outage of any VIP in ms. Raises BenchError.
    """
    coordinator = site.run(f"{_SETTLE} && crmadmin --dc_lookup --quiet")
    if site.run(f"{_GROUP} --locate --quiet") != coordinator:
        site.run(f"{_GROUP} --move --node {coordinator} && {_SETTLE} && {_GROUP} --clear && {_SETTLE}")
    report = json.loads(site.lab("drill", "kill", "--json"))
    if report["node"] != coordinator:
        raise BenchError(f"{report['node']} had the VIPs: expected the coordinator, {coordinator}")
    return max(float(vip["outage_ms"]) for vip in report["vips"])


def failovers(before: Site, now: Site, repetitions: int) -> list[Measure]:
    """Measure the VIPs' outage after a power cut, alternating between the previous release and this version."""
    theirs: list[float] = []
    ours: list[float] = []
    turns(repetitions, lambda: theirs.append(cut_power(before)), lambda: ours.append(cut_power(now)))
    outages = Series(tuple(ours), "ms"), Series(tuple(theirs), "ms")
    return [Measure("outage when the holder was the coordinator", BASELINE, *outages, 1.15)]
