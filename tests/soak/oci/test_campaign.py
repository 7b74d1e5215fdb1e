# SPDX-License-Identifier: GPL-3.0-or-later
"""A short history of overlapping faults, and random faults with keepalived. `make campaign` runs more of both."""

import json

import pytest

from lab.campaign.model import Step
from lab.campaign.pair import Pair
from lab.campaign.player import Player
from tests.lab.support.recipe import Recipe, on

COUNT = 100
# The steps are listed, because a seed's history changes with the generator's weights.
HISTORY = (Step("kill", 0), Step("add VIP", 1), Step("revive", 0), Step("stop proxy", 1), Step("start proxy", 1))


def test_a_node_that_was_off_when_a_vip_was_added_serves_only_while_its_peers_health_check_fails(lab, tmp_path):
    lab.current = None
    pair = Pair(lab.control, "keepalived", "none")
    pair.build()

    results = list(Player(pair, tmp_path).play([dict(enumerate(HISTORY, 1))]))

    assert [result.problems for result in results] == [[]] * len(HISTORY), "\n".join(map(str, results))
    assert all(result.could_serve for result in results)


@on(Recipe("demo-keepalived", "lab", "--preinstalled", {"cloudvip_engine": "keepalived"}))
@pytest.mark.long
@pytest.mark.timeout(3 * 3600)
def test_after_each_random_fault_the_cluster_is_well_by_itself(cluster, lab, tmp_path, seed):
    run = lab.run(
        "campaign", "--seed", str(seed), "--count", str(COUNT), "--save", str(tmp_path / "evidence"), "--json"
    )

    assert [json.loads(line)["ok"] for line in run.stdout.splitlines()] == [True] * COUNT
    cluster.tear_down()
    assert lab.holders() == {}
