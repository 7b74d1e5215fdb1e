# SPDX-License-Identifier: GPL-3.0-or-later
"""Check whether a cluster is healthy, and wait until it is."""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass

from lab import engines
from lab.clock import Clock
from lab.control import Status
from lab.drill import Controller, Prober
from lab.engines import View
from lab.probe import IN_FLIGHT_NS, NS_PER_S, Sample, Target, plan_targets
from lab.shell import Exec, attempt, exec_in

_POLL_SECONDS = 0.5
_STEADY_NS = NS_PER_S


@dataclass(frozen=True)
class Observation:
    """A snapshot of the cluster.

    `addresses` has the IP addresses on each node's interfaces, or None if the node could not be queried. `samples` are
    the latest probe packets sent to each VIP and routed flow.
    """

    status: Status
    engine: View
    addresses: Mapping[str, frozenset[str] | None]
    samples: Mapping[Target, Sequence[Sample]]


def problems(observation: Observation, ids: Mapping[str, str]) -> list[str]:
    """Return the cluster's problems, or an empty list if it is healthy. `ids` has each VIP's OCID at the start.

    A cluster is healthy if:

    - Every node is up.
    - Pacemaker: every node sees all nodes as full members of a cluster with quorum. Every resource runs on exactly one
      node, without failed actions or a fail count. A past failure has to expire by itself: one that needs a manual
      cleanup would block the node, which only shows at the next failure. No location constraint is left over.
    - keepalived: it runs on every node, each instance is MASTER on exactly one node, and none is in state FAULT.
    - Every VIP has its original OCID, and is delivered to a node that the engine reports as serving.
    - The VIP is configured on that node and on no other, not even on a loopback interface.
    - Every packet of the last second was answered, and only by that node.
    """
    return [*_cluster(observation), *_addresses(observation, ids), *_reachability(observation)]


def _cluster(observation: Observation) -> Iterator[str]:
    for node in observation.status.nodes:
        if node.state != "RUNNING":
            yield f"{node.name} is {node.state}"
    yield from observation.engine.problems


def _addresses(observation: Observation, ids: Mapping[str, str]) -> Iterator[str]:
    found = {ip.address: ip for ip in observation.status.floating}
    for address, ocid in ids.items():
        if address not in found:
            yield f"{address} is gone"
            continue
        if found[address].id != ocid:
            yield f"{address} was {ocid} and is {found[address].id}"
        holder = observation.status.holder(found[address])
        if holder is None:
            yield f"{address} is delivered to nobody"
        elif holder not in observation.engine.serving:
            yield f"{address} is delivered to {holder}, which runs nothing"
        configured = [name for name, addresses in observation.addresses.items() if addresses and address in addresses]
        if configured != [holder]:
            on = ", ".join(configured) or "no node"
            yield f"{address} is delivered to {holder or 'nobody'}, configured on {on}"
    for name, addresses in observation.addresses.items():
        if addresses is None:
            yield f"{name}: the interfaces cannot be looked at"


def _reachability(observation: Observation) -> Iterator[str]:
    holders = {ip.address: observation.status.holder(ip) for ip in observation.status.floating}
    for target, samples in observation.samples.items():
        silent = sum(not s.ok for s in samples)
        if silent or not samples:
            yield f"{target.name}: {silent} of the last {len(samples)} packets were not answered"
        if any(s.others for s in samples):
            yield f"{target.name}: packets were answered by two hosts"
        hosts = sorted({s.by for s in samples if s.ok and s.by})
        if target.kind == "vip" and samples and not silent and hosts != [holders.get(target.address)]:
            yield f"{target.name}: answered by {', '.join(hosts)}, delivered to {holders.get(target.address)}"


class Observer:
    """Polls the cluster until it is healthy.

    `ids` has the OCID that each VIP must have. With `lingering`, a node that has given up a VIP may still have it on
    `lo`.
    """

    def __init__(
        self,
        control: Controller,
        ids: Mapping[str, str],
        exec_on: Exec = exec_in,
        clock: Clock | None = None,
        *,
        lingering: bool = False,
    ) -> None:
        self._control = control
        self._ids = ids
        self._ignored = ["lo"] if lingering else []
        self._exec = exec_on
        self._clock = clock or Clock()

    def wait(self, prober: Prober, within: float) -> list[str]:
        """Wait until the cluster is healthy. Return the problems that remain after `within` seconds."""
        deadline = self._clock.now() + round(within * NS_PER_S)
        while wrong := problems(self.look(prober), self._ids):
            if self._clock.now() >= deadline:
                break
            self._clock.sleep(_POLL_SECONDS)
        return wrong

    def look(self, prober: Prober) -> Observation:
        """Return a snapshot of the cluster, with the probe's samples of the last second."""
        status = self._control.status()
        names = [n.name for n in status.nodes]
        view = engines.find(names, self._exec).view(names)
        addresses = {n: self._addresses(n) for n in names}
        end = self._clock.now() - IN_FLIGHT_NS
        begin = end - _STEADY_NS
        return Observation(
            status, view, addresses,
            {t: [s for s in prober.samples(t, begin) if s.sent <= end] for t in plan_targets(status)},
        )  # fmt: skip

    def _addresses(self, node: str) -> frozenset[str] | None:
        text = attempt(self._exec, node, ["ip", "-json", "address"])
        if text is None:
            return None
        links = (link for link in json.loads(text) if link.get("ifname") not in self._ignored)
        return frozenset(address["local"] for link in links for address in link["addr_info"])
