# SPDX-License-Identifier: GPL-3.0-or-later
"""In a plain network, clients follow a VIP only because the new holder announces it."""

import pytest

from tests.lab.lan.story import BOTH, KEEPALIVED, PACEMAKER
from tests.lab.support.drills import assert_drill_passes, move_without_a_gap
from tests.lab.support.recipe import on, soak
from tests.lab.support.traffic import ask, without_loss

NEW_VIP = "10.20.1.52"


@on(*BOTH)
def test_a_planned_move_loses_no_packet(cluster):
    move_without_a_gap(cluster)


@on(*BOTH)
@pytest.mark.usefixtures("cluster")
@pytest.mark.parametrize("fault", ["kill", "freeze", "hang", "linkdown", "partition"])
def test_one_node_serves_all_clients_after_a_fault(lab, fault):
    assert_drill_passes(lab.drill(fault))


@on(PACEMAKER, soak(KEEPALIVED))
def test_a_vip_is_added_without_a_loss_and_all_survive_a_power_cut(cluster, lab):
    cluster.vips.append({"name": "mail", "address": NEW_VIP, "prefix": 24})

    with without_loss(cluster):
        cluster.run("site.yml")

    assert [ask(client, NEW_VIP) for client in ("neighbour", "office")] == [cluster.holder] * 2
    assert_drill_passes(lab.drill("kill"))
