# SPDX-License-Identifier: GPL-3.0-or-later
"""Measure how much a quorum device and fencing slow down a failover, by comparing two clusters with and without."""

from __future__ import annotations

import functools
import time
from collections.abc import Mapping

from bench.failover import until
from bench.measures import turns
from bench.rig import COMMAND, ROOT, Bed, BenchError, new_lab
from bench.stats import Measure, Series
from lab import engines
from lab.probe import NS_PER_MS, Probe, Target, analyse
from lab.shell import attempt, exec_in

SIMPLE = "simple"
CERTAIN = "certain"
CLUSTERS: Mapping[str, tuple[str, str]] = {SIMPLE: ("n1", "n2"), CERTAIN: ("n3", "n4")}
VIPS = {SIMPLE: "10.10.1.50", CERTAIN: "10.10.1.60"}
# The text in `cloudvip status` when all votes are present, including the quorum device's.
_WHOLE = "one more node can be lost"
_STEADY_NS = 500 * NS_PER_MS


class Pairs(Bed):
    """Two clusters of two nodes. Each has a VIP."""

    def build(self) -> None:
        """Reset the lab and build both clusters. Raises BenchError."""
        new_lab("--topology", str(ROOT / "tests/lab/support/topologies/pairs.yml"))
        self.play("inventory_certainty")

    def cut_power(self, cluster: str) -> float:
        """Cut the power of the node with the cluster's VIP, and boot it again. Return the VIP's outage in ms.

        Raises BenchError.
        """
        until(functools.partial(self._well, CLUSTERS[cluster]), f"a whole cluster {cluster}", 120)
        status = self.control.status()
        holder = str(next(status.holder(ip) for ip in status.floating if ip.address == VIPS[cluster]))
        target = Target("vip", cluster, "client", VIPS[cluster])
        with Probe([target]) as probe:

            def answered(since: int) -> bool:
                return probe.steady(target, time.monotonic_ns(), _STEADY_NS, since)

            until(functools.partial(answered, time.monotonic_ns()), f"answers of {cluster}")
            fault = time.monotonic_ns()
            self.control.nemesis("kill", holder)
            try:
                until(functools.partial(answered, time.monotonic_ns()), f"answers of {cluster} without {holder}")
            finally:
                self.control.nemesis("start", holder)
        outages = analyse(probe.samples(target, fault)).outages
        if not outages:
            raise BenchError(f"{cluster} went on without {holder}")
        return max(outage.ms for outage in outages)

    @staticmethod
    def _well(nodes: tuple[str, str]) -> bool:
        said = [attempt(exec_in, node, [COMMAND, "status"]) or "" for node in nodes]
        return all(_WHOLE in text for text in said) and engines.Pacemaker(exec_in).whole(nodes)


def failovers(pairs: Pairs, repetitions: int) -> list[Measure]:
    """Measure the VIP's outage after a power cut, alternating between the clusters with and without fencing."""
    found: dict[str, list[float]] = {name: [] for name in CLUSTERS}

    def cut(name: str) -> None:
        found[name].append(pairs.cut_power(name))

    turns(repetitions, *(functools.partial(cut, name) for name in CLUSTERS))
    simple, certain = (Series(tuple(found[name]), "ms") for name in (SIMPLE, CERTAIN))
    return [Measure("outage with a quorum device and fencing", "the same without", certain, simple, 1.25)]
