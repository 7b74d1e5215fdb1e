# SPDX-License-Identifier: GPL-3.0-or-later
"""Two nodes with keepalived miss each other's adverts for moments, again and again.

The standby may then claim a group, and the old master gets no event for that. Afterwards the cloud, VRRP and the
interfaces must agree soon. Ten groups flap at once. `--flaps` sets the count, and `--seed` repeats a run.
"""

import math
import random
import subprocess
import time
from collections.abc import Callable
from dataclasses import replace
from functools import partial
from typing import NamedTuple, Self

import pytest

from lab.fabric import ns
from lab.nodes import image
from tests.lab.pair.story import KEEPALIVED
from tests.lab.support.recipe import on
from tests.lab.support.vrrp import VrrpGroups

pytestmark = pytest.mark.timed
# Half of the groups prefer the one node, half the other.
GROUPS = [
    {
        "name": f"vip{n}",
        "address": f"10.10.1.{50 + n}",
        "prefix": 24,
        "group": f"group{n}",
        "preferred_node": f"n{n % 2 + 1}",
    }
    for n in range(10)
]
# Limits for the time from the end of a flap until the cloud, VRRP and the interfaces agree: for the 99th percentile,
# and for every flap.
USUAL_SECONDS, LONGEST_SECONDS = 3.0, 10.0
API_FAULTS = [
    {"effect": "status", "status": 429, "probability": 0.7},
    {"effect": "status", "status": 500, "probability": 0.7},
    {"effect": "latency", "latency_ms": 300, "jitter_ms": 1500},
]
TEN_GROUPS = KEEPALIVED.then("ten-groups", cloudvip_vips=GROUPS)
OTHER_RELEASES = [
    replace(TEN_GROUPS, name=f"ten-groups-{release}", up=f"--topology pair --release {release}", parent=None)
    for release in image.DEBIAN[1:]
]


class Step(NamedTuple):
    """An action and its time, in seconds from the start of a round."""

    at: float
    do: Callable[[], object]


class AdvertFilter:
    """Drops a node's VRRP adverts for some groups."""

    _TABLE = "table inet adverts"

    def __init__(self, cluster) -> None:
        self._netns = {node: cluster.lab.netns(node) for node in cluster.nodes}
        self._rules: list[str] = []

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.end()

    def add(self, source: str, router: int) -> None:
        """Drop the adverts of `source` for a virtual router."""
        # The second byte of an advert is the router's id.
        address = {"n1": "10.10.1.11", "n2": "10.10.1.12"}[source]
        self._rules.append(f"ip saddr {address} ip protocol vrrp @th,8,8 {router} drop\n")
        chain = f"chain input {{\ntype filter hook input priority -300\n{''.join(self._rules)}}}\n"
        self._apply(f"{self._TABLE} {{\n{chain}}}\n")

    def end(self) -> None:
        self._rules.clear()
        self._apply("")

    def _apply(self, table: str) -> None:
        rules = f"{self._TABLE}\ndelete {self._TABLE}\n{table}"
        for netns in self._netns.values():
            with ns.enter(netns):
                subprocess.run(["nft", "--file", "-"], input=rules, text=True, check=True)


def draw(chance, shortest, longest):
    """Draw a duration from a log-uniform distribution."""
    return math.exp(chance.uniform(math.log(shortest), math.log(longest)))


def flap(cluster, seed, count, upset):
    """Make `count` flaps, and return the seconds from the end of each one until its group has a single holder.

    The flaps of a round end together. `upset` returns a further Step for each round, or None.
    """
    chance = random.Random(seed)
    groups = VrrpGroups(cluster)
    took: list[float] = []
    with AdvertFilter(cluster) as adverts:
        while len(took) < count:
            what = f"round {len(took) // len(GROUPS) + 1} of seed {seed}"
            if chance.random() < 0.5:
                # Without a restart, the preferred node would always be the master, because it wins whenever two masters
                # meet.
                cluster.sh(chance.choice(cluster.nodes), "systemctl restart keepalived")
                groups.wait_for_agreement(f"before {what}")
            flaps = [
                (draw(chance, 0.2, 6), victim(cluster, chance, holders.masters), groups.router_ids[group])
                for group, holders in groups.holders().items()
            ]
            longest = max(seconds for seconds, _, _ in flaps)
            steps = [Step(longest - seconds, partial(adverts.add, *of)) for seconds, *of in flaps]
            more = upset(cluster, chance, longest)
            play([*steps, more] if more else steps, longest)
            adverts.end()
            cluster.heal()
            took += groups.wait_for_agreement(what, LONGEST_SECONDS)
    return took


def victim(cluster, chance, masters):
    """Choose the node whose adverts are dropped: mostly the master, because a standby sends none."""
    (master,) = masters
    return master if chance.random() < 0.8 else next(n for n in cluster.nodes if n != master)


def play(steps, seconds):
    """Run each step at its time, and return after `seconds`."""
    began = time.monotonic()
    for step in sorted([*steps, Step(seconds, lambda: None)], key=lambda step: step.at):
        time.sleep(max(0.0, began + step.at - time.monotonic()))
        step.do()


def summary(name, seed, took):
    mean = sum(took) / len(took)
    times = f"mean {mean:.2f}, 99 % within {percentile(took, 99):.2f}, worst {max(took):.2f} s"
    return f"{len(took)} {name}, seed {seed}: agreed after {times}"


def percentile(values, percent):
    return sorted(values)[math.ceil(len(values) * percent / 100) - 1]


def nothing_else(_cluster, _chance, _seconds):
    pass


def kill_a_consumer(cluster, chance, seconds):
    kill = "systemctl kill --signal=KILL cloudvip-vrrp.service"
    return Step(chance.uniform(0, seconds), partial(cluster.sh, chance.choice(cluster.nodes), kill))


def break_the_api(cluster, chance, _seconds):
    return Step(0, partial(cluster.fault, **chance.choice(API_FAULTS), service="api"))


@on(TEN_GROUPS, *(pytest.param(recipe, marks=pytest.mark.long) for recipe in OTHER_RELEASES))
def test_the_cloud_vrrp_and_the_interfaces_agree_soon_after_each_random_loss_of_adverts(cluster, show, seed, request):
    took = flap(cluster, seed, request.config.getoption("--flaps"), nothing_else)
    show(summary("flaps", seed, took))
    assert percentile(took, 99) <= USUAL_SECONDS, sorted(took)[-5:]


@on(TEN_GROUPS)
@pytest.mark.parametrize("upset", [kill_a_consumer, break_the_api])
def test_each_vip_group_gets_one_holder_after_lost_adverts_combined_with_a_second_fault(
    cluster, show, seed, request, upset
):
    took = flap(cluster, seed, math.ceil(request.config.getoption("--flaps") / 5), upset)
    show(summary(f"flaps with {upset.__name__}", seed, took))


@on(TEN_GROUPS)
def test_each_vip_group_has_one_lasting_holder_after_a_freeze(cluster, show, seed, request):
    chance = random.Random(seed)
    took: list[float] = []
    groups = VrrpGroups(cluster)
    for number in range(1, request.config.getoption("--freezes") + 1):
        node, seconds = chance.choice(cluster.nodes), draw(chance, 0.5, 60)
        cluster.hit("freeze", node)
        time.sleep(seconds)
        cluster.heal()
        what = f"freeze {number} of seed {seed}, {node} for {seconds:.1f} s"
        took.append(max(groups.wait_for_agreement(what, LONGEST_SECONDS)))
        assert cluster.stays(5)
    show(summary("freezes", seed, took))
