# SPDX-License-Identifier: GPL-3.0-or-later
"""Benchmarks of cloudvip's node agent, which moves VIPs through the cloud's API.

The compared tools run alternately, so that load on the machine affects them equally.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass
from typing import Any

from bench.rig import AGENT, COMMAND, NODE, OCF_ENVIRONMENT, BenchError, Rig, Run, eighth_of_a_core
from bench.stats import Measure, Series, calls, first_put, is_source_check, parse_depends, per_minute, required
from lab.cloud.auth import TOKEN_TTL

LATENCIES_MS = (0, 150, 1000)
# The agent grows with its features, and a command imports only what it needs. The limit is there to expose files that
# are installed by mistake.
INSTALLED_KB = 1750
_ASSIGN = "oci network vnic assign-private-ip"
_STEADY_NODES = ("n1", "n2")
# The period in which API calls are counted. It spans several audits, which compare the VIPs with the cloud.
_STEADY_SECONDS = 180.0
# The holder reads each of its three VNICs twice a minute, and the standby once. That makes 9 calls, and up to 11 in a
# period that begins and ends with a reading of each node.
_SOURCE_CHECKS_PER_MINUTE = 11
_INSTALLED = (
    "/usr/lib/cloudvip", "/usr/lib/ocf/resource.d/cloudvip", "/usr/sbin/cloudvip", "/usr/lib/tmpfiles.d/cloudvip.conf",
    "/etc/systemd/system/cloudvip-token.*",
)  # fmt: skip
_PACKAGES = ("python3", "openssl", "iproute2")
# The engines' own programs are on every node that has the engine. Their dependencies are not exempt.
_ENGINE_PACKAGES = {"corosync", "keepalived", "pacemaker", "pacemaker-cli-utils"}


@dataclass(frozen=True)
class Claims:
    """Timings of moving one VIP at a given API latency, with cloudvip (`ours`) and Oracle's CLI (`theirs`)."""

    latency_ms: int
    ours: Series
    theirs: Series
    ours_put: Series
    theirs_put: Series
    ours_peak: Series
    theirs_peak: Series

    def to_json(self) -> dict[str, Any]:
        return {
            "latency_ms": self.latency_ms,
            "start_to_done": {"ours": self.ours.to_json(), "cli": self.theirs.to_json()},
            "start_to_first_put": {"ours": self.ours_put.to_json(), "cli": self.theirs_put.to_json()},
        }


def turns(repetitions: int, *contenders: Callable[[], None]) -> None:
    """Call each of the compared functions `repetitions` times, reversing their order in every second round."""
    for number in range(repetitions):
        for contender in contenders if number % 2 == 0 else reversed(contenders):
            contender()


def _ms(runs: Iterable[Run]) -> Series:
    return Series(tuple(r.ms for r in runs), "ms")


def _cpu(runs: Iterable[Run]) -> Series:
    return Series(tuple(r.cpu * 1000 for r in runs), "ms")


def _peak(runs: Iterable[Run]) -> Series:
    return Series(tuple(r.peak / 1e6 for r in runs), "MB")


def claims(rig: Rig, repetitions: int, latency_ms: int, cgroup: int = -1) -> Claims:
    """Time moving one VIP to the node, alternating between cloudvip's resource agent and Oracle's CLI."""
    ours: list[tuple[Run, float]] = []
    theirs: list[tuple[Run, float]] = []

    def timed(run: Run) -> tuple[Run, float]:
        rig.check_claimed([rig.one])
        put = first_put(rig.control.events(run.began), NODE, run.began)
        if put is None:
            raise BenchError(f"a claim without an UpdatePrivateIp\n{run.output[-3000:]}")
        return run, put

    def mover() -> None:
        ours.append(timed(rig.claim("one", cgroup)))
        rig.release("one")

    def cli() -> None:
        theirs.append(timed(rig.assign(cgroup)))
        rig.put_away([rig.one])

    with rig.latency(latency_ms, NODE):
        turns(repetitions, mover, cli)
    return Claims(
        latency_ms,
        _ms(r for r, _ in ours), _ms(r for r, _ in theirs),
        Series(tuple(put for _, put in ours), "ms"), Series(tuple(put for _, put in theirs), "ms"),
        _peak(r for r, _ in ours), _peak(r for r, _ in theirs),
    )  # fmt: skip


def limited(rig: Rig, repetitions: int) -> Claims:
    """Time moving one VIP to the node, as `claims` does, in a cgroup that is limited to an eighth of a core."""
    with eighth_of_a_core() as cgroup:
        return claims(rig, repetitions, 0, cgroup)


def first_put_measure(name: str, found: Claims, limit: float) -> Measure:
    return Measure(name, _ASSIGN, found.ours_put, found.theirs_put, limit)


def memory(found: Claims) -> Measure:
    return Measure("peak memory of a claim", _ASSIGN, found.ours_peak, found.theirs_peak, 1 / 4)


def many(rig: Rig, repetitions: int) -> Measure:
    """Compare the time to move 32 VIPs on three VNICs to a node with the time to move one VIP."""
    group: list[Run] = []
    single: list[Run] = []

    def claim_many() -> None:
        group.append(rig.claim("many"))
        rig.check_claimed(rig.many)
        rig.release("many")

    def claim_one() -> None:
        single.append(rig.claim("one"))
        rig.check_claimed([rig.one])
        rig.release("one")

    with rig.latency(150, NODE):
        turns(repetitions, claim_many, claim_one)
    name = f"claim of {len(rig.many)} VIPs on 3 VNICs at 150 ms per call"
    return Measure(name, "claim of 1 VIP", _ms(group), _ms(single), 1.6)


def monitor(rig: Rig, repetitions: int) -> Measure:
    """Compare the CPU time of the monitor action of two resource agents: cloudvip's with 32 VIPs, ocivip with one."""
    ours: list[Run] = []
    theirs: list[Run] = []
    rig.claim("many")
    rig.assign()
    turns(
        repetitions,
        lambda: ours.append(rig.node.monitor("many")),
        lambda: theirs.append(rig.ocivip_monitor()),
    )
    rig.release("many")
    rig.put_away([rig.one])
    name = f"CPU of a monitor for {len(rig.many)} VIPs"
    return Measure(name, "ocivip monitor, 1 VIP", _cpu(ours), _cpu(theirs), 1 / 10)


class Window:
    """A period in which the cloud API requests of the idle cluster's nodes are counted.

    The node that runs the timed commands has left the cluster, and its requests do not count.
    """

    def __init__(self, rig: Rig) -> None:
        self._rig = rig
        self._began = time.monotonic_ns()

    def close(self) -> tuple[list[Mapping[str, Any]], float]:
        """Wait until the counting period is over. Return the API requests made during it, and its length in seconds."""
        lasted = (time.monotonic_ns() - self._began) / 1e9
        time.sleep(max(0.0, _STEADY_SECONDS - lasted))
        now = time.monotonic_ns()
        return calls(self._rig.control.events(self._began), _STEADY_NODES, self._began, now), (now - self._began) / 1e9


def another_run(first: float, again: float) -> Measure:
    """Compare the duration of a playbook run that changes nothing with that of the run that builds the cluster."""
    return Measure(
        "another run of the playbook",
        "the run that builds the cluster",
        Series((again,), "s"),
        Series((first,), "s"),
        1 / 2,
    )


def traffic(rig: Rig, steady: Window) -> list[Measure]:
    """Measure the idle cluster's calls per minute to the cloud's API and metadata service, including token renewals.

    The readings of the source/destination check count separately, because only routers make them.
    """
    window, seconds = steady.close()
    began = time.monotonic_ns()
    rig.node.sh(f"{COMMAND} token refresh")
    renewal = len(calls(rig.control.events(began), [NODE], began, time.monotonic_ns()))
    others = per_minute([e for e in window if not is_source_check(e)], seconds, renewal, TOKEN_TTL / 2)
    checks = Series((sum(map(is_source_check, window)) * 60 / seconds,), "calls/min")
    return [
        Measure("source/destination checks of 3 VNICs", "", checks, None, _SOURCE_CHECKS_PER_MINUTE),
        Measure("other cloud and metadata calls, 32 VIPs", "", Series((others,), "calls/min"), None, 6),
    ]


def size(rig: Rig) -> Measure:
    """Measure the size of cloudvip's files on a node: source, bytecode, entry points and systemd units."""
    listed = rig.node.sh(f"find {' '.join(_INSTALLED)} -type f -printf '%s\\n'")
    return Measure("installed size", "", Series((sum(map(int, listed.split())) / 1000,), "kB"), None, INSTALLED_KB)


def packages(rig: Rig) -> tuple[Measure, list[str]]:
    """Count and list the unexpected Debian packages whose files cloudvip's node agent uses.

    Expected are those in _PACKAGES, Debian's essential packages, the dependencies of both, and the engine's programs.
    """
    ocf = {**OCF_ENVIRONMENT, "OCF_RESKEY_group": "one", "OCF_RESKEY_CRM_meta_timeout": "60000"}
    files: set[str] = set()
    for argv, environment in (
        ([COMMAND, "token", "refresh"], OCF_ENVIRONMENT),
        ([AGENT, "start"], ocf),
        ([AGENT, "monitor"], ocf),
        ([AGENT, "monitor"], {**ocf, "OCF_CHECK_LEVEL": "10", "OCF_RESKEY_CRM_meta_interval": "60000"}),
        ([AGENT, "stop"], ocf),
    ):
        files |= set(rig.node.trace(argv, environment))
    rig.release("one")
    foreign = sorted(f for f in files if not f.startswith(_INSTALLED[:3]))
    owners = set(rig.node.sh(f"for f in {' '.join(foreign)}; do {_OWNER}; done").split())
    known: dict[str, list[str]] = {}
    roots = set(_PACKAGES)
    for line in rig.node.sh(r"dpkg-query -W -f '${Package}\t${Essential}\t${Pre-Depends}, ${Depends}\n'").splitlines():
        name, essential, depends = line.split("\t")
        known[name] = parse_depends(depends)
        if essential == "yes":
            roots.add(name)
    beyond = sorted(owners - required(known, roots) - _ENGINE_PACKAGES)
    name = f"packages beyond {', '.join(_PACKAGES)} and the engine"
    return Measure(name, "", Series((float(len(beyond)),), "packages"), None, 0), beyond


# Prints the package that owns $f, or $f itself if none does. With a merged /usr, dpkg may list the file without /usr.
_OWNER = '{ dpkg-query -S "$f" || dpkg-query -S "${f#/usr}" || echo "$f:"; } 2>/dev/null | head -n 1 | cut -d: -f1'
