# SPDX-License-Identifier: GPL-3.0-or-later
"""Compare this version with release 0.9.0: the duration of a takeover and a move, and failovers' outages."""

from __future__ import annotations

import json
import shlex
from collections.abc import Callable
from functools import partial
from pathlib import Path

from bench.measures import turns
from bench.provisioning import BASELINE, RELEASE_BUDGET, Site
from bench.rig import BenchError
from bench.stats import Measure, Series

_GROUP = "crm_resource --resource cloudvip-main"
_SETTLE = "crm_resource --wait --timeout=60s"
# Pacemaker's monitor interval.
_MONITOR_SECONDS = 5
# The length of a round of the health service.
_ROUND_SECONDS = 2
_AGENT = "OCF_ROOT=/usr/lib/ocf OCF_RESKEY_group=main /usr/lib/ocf/resource.d/cloudvip/vips"
_IS_RECORDING = '[ "$(ls /run/cloudvip/events)" ] || pgrep -f "cloudvip histor[y]" >&2'
_UNTIL_RECORDED = f"timeout 30 sh -c 'while {_IS_RECORDING}; do sleep 0.05; done'"


def claim(site: Site) -> float:
    """Stop and start the VIPs' resource agent on the first node, and return the start's duration in ms.

    Raises BenchError.
    """
    timed = f"began=$(date +%s%N) && {_AGENT} start >&2 && echo $(($(date +%s%N) - began))"
    # The stop wakes the history service. In a takeover that happens on another node, so let it finish.
    return int(site.run(f"{_AGENT} stop >&2 && {_UNTIL_RECORDED} && {timed}")) / 1e6


def monitor(site: Site) -> float:
    """Return the CPU time in ms of the resource agent's monitor action on the first node. Raises BenchError."""
    timer = shlex.quote(Path(__file__).with_name("timed.py").read_text(encoding="utf-8"))
    took = json.loads(site.run(f"python3 -c {timer} -1 /usr/bin/env {_AGENT} monitor"))
    if took["status"] != 0:
        raise BenchError(f"The monitor has ended with status {took['status']}: expected that vr1 has the VIPs")
    return float(took["cpu"]) * 1000


def takeovers(before: Site, now: Site, repetitions: int) -> list[Measure]:
    """Time the resource agent's start and monitor actions, alternating between release 0.9.0 and this version.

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
        Measure("takeover of three VIPs", BASELINE, *claims, RELEASE_BUDGET),
        Measure("CPU of a monitor", BASELINE, *monitors, RELEASE_BUDGET),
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
    """Measure the VIPs' outage after a power cut, alternating between release 0.9.0 and this version."""
    theirs: list[float] = []
    ours: list[float] = []
    turns(repetitions, lambda: theirs.append(cut_power(before)), lambda: ours.append(cut_power(now)))
    outages = Series(tuple(ours), "ms"), Series(tuple(theirs), "ms")
    return [Measure("outage when the holder was the coordinator", BASELINE, *outages, RELEASE_BUDGET)]


def _holder(site: Site) -> str:
    """Wait until each node would take over, and return the holder. Raises BenchError."""
    for node in ("vr1", "vr2", "vr3"):
        site.run("for _ in $(seq 90); do cloudvip doctor >/dev/null && exit; sleep 1; done; cloudvip doctor", node)
    return str(json.loads(site.run("cloudvip status --json"))["groups"]["main"]["vips"][0]["cloud_node"])


def _drill(site: Site, phase: float, kind: str) -> float:
    """Return the longest outage of any VIP in ms. phase: the part of Pacemaker's monitor interval to wait first."""
    holder = _holder(site)
    if site.engine == "pacemaker":
        site.run(
            f"until pgrep -f 'cloudvip/vip[s] monitor'; do sleep 0.01; done; sleep {phase * _MONITOR_SECONDS}", holder
        )
    report = json.loads(site.lab("drill", kind, "--json", *(["--interface", "ens5"] if kind == "linkdown" else [])))
    return max(float(vip["outage_ms"]) for vip in report["vips"])


def _move(site: Site, phase: float) -> float:
    """Return the duration of `cloudvip move` in ms. phase: the part of the health service's round to wait first."""
    timed = "began=$(date +%s%N) && cloudvip move >&2 && echo $(($(date +%s%N) - began))"
    return int(site.run(f"sleep {phase * _ROUND_SECONDS} && {timed}", _holder(site))) / 1e6


def engines(before: Site, now: Site, repetitions: int) -> list[Measure]:
    """Measure a power cut, a lost link and a planned move with each engine, alternating between the versions."""
    trials: dict[str, Callable[[Site, float], float]] = {
        "outage of a power cut": partial(_drill, kind="kill"),
        "outage of a lost link": partial(_drill, kind="linkdown"),
        "duration of a planned move": _move,
    }
    found = []
    for engine in ("pacemaker", "keepalived"):
        for site in (before, now):
            site.engine = engine
            site.play()
        for name, trial in trials.items():
            took: dict[Site, list[float]] = {now: [], before: []}
            for number in range(repetitions):
                for site in (now, before) if number % 2 else (before, now):
                    took[site].append(trial(site, number / repetitions))
            ours, theirs = (Series(tuple(each), "ms") for each in took.values())
            found.append(Measure(f"{name}, {engine}", BASELINE, ours, theirs, RELEASE_BUDGET))
    return found
