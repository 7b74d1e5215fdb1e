# SPDX-License-Identifier: GPL-3.0-or-later
"""A slow cloud for planned moves, and what clients see of them."""

import contextlib
import json
import subprocess
import time

from lab import paths
from lab.probe import NS_PER_S, Probe, plan_targets
from tests.lab.conftest import wait_until

SLOW_CLOUD = ({"effect": "latency", "service": "api", "latency_ms": 1500}, {"effect": "slow_turn", "delay_s": 0.5})


@contextlib.contextmanager
def slow_cloud(lab):
    """Each call of Oracle's API takes 1.5 s, and the packets turn 0.5 s after its answer."""
    for fault in SLOW_CLOUD if lab.control.status().cloud == "oci" else ():
        lab.control.add_fault(fault)
    try:
        yield
    finally:
        lab.control.clear_faults()


class Clients:
    """Ask all VIPs every 10 ms."""

    def __init__(self, probe):
        self._probe = probe

    def wait_for(self, node):
        """Wait until this node has answered everything for half a second."""

        def answering():
            since = time.monotonic_ns() - NS_PER_S // 2
            return {s.by for t in self._probe.targets for s in self._probe.samples(t, since)[:-10]}

        wait_until(f"answers of {node}", lambda: answering() == {node})

    def measured(self):
        return [self._probe.measure(target) for target in self._probe.targets]


@contextlib.contextmanager
def without_loss(lab):
    """Assert that the present VIPs do not move during the block, and that they and the flows lose no packet."""
    holders, targets = lab.holders(), plan_targets(lab.control.status())
    with Probe(targets) as probe:
        yield
    measured = {target.name: probe.measure(target) for target in targets}
    assert min(each.sent for each in measured.values()) > 100
    assert {name: each.outages for name, each in measured.items() if each.lost} == {}
    assert holders.items() <= lab.holders().items()


def dropped_for_their_source(lab):
    """How many packets the source check of an emulated cloud has dropped."""
    if lab.control.status().cloud not in ("oci", "aws", "hetzner"):
        return 0
    argv = ["ip", "netns", "exec", paths.VCN_NETNS, "nft", "--json", "list", "counter", "inet", "cvl", "spoofed"]
    return json.loads(subprocess.run(argv, capture_output=True, check=True).stdout)["nftables"][-1]["counter"][
        "packets"
    ]


@contextlib.contextmanager
def without_a_gap(lab, kinds=("vip", "flow")):
    """Insist that one node answers each packet to a VIP meanwhile.

    An answer that the old holder sends at the moment when the packets turn does not arrive: the cloud drops it.
    """
    before = dropped_for_their_source(lab)
    with Probe([target for target in plan_targets(lab.control.status()) if target.kind in kinds]) as probe:
        clients = Clients(probe)
        yield clients
    measured, dropped = clients.measured(), dropped_for_their_source(lab) - before
    assert all(each.sent > 40 and not each.duplicates for each in measured), measured
    outages = [outage for each in measured for outage in each.outages]
    assert sum(outage.lost for outage in outages) <= dropped, (outages, dropped)
    assert all(outage.before != outage.after and outage.ms < 100 for outage in outages), outages
