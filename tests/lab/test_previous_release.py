# SPDX-License-Identifier: GPL-3.0-or-later
"""A Debian pair with keepalived, which the previous release has built. The tests run in this order."""

import pytest

from tests.lab.conftest import ROOT, wait_until
from tests.lab.inventories import extra, unpack
from tests.lab.moves import slow_cloud, without_a_gap, without_loss
from tests.lab.sites import ask
from tests.lab.testbed import Cluster

PREVIOUS_RELEASE = "8c6c1723"
NEW_VIP = "10.10.1.51"


@pytest.fixture(scope="module")
def pair(lab, tmp_path_factory):
    checkout = tmp_path_factory.mktemp("release")
    unpack(PREVIOUS_RELEASE, checkout)
    pair = Cluster(lab, tmp_path_factory.mktemp("pair"), "inventory/lab-pair", "keepalived", checkout)
    # With the profile `fast`, a busy machine makes failovers of its own.
    pair.settings["cloudvip_profile"] = "balanced"
    lab.down()
    lab.run("up", "--topology", "pair", "--preinstalled")
    pair.run("site.yml")
    lab.control.clear_faults()
    pair.checkout = ROOT
    return pair


def test_the_upgrade_loses_no_packet(pair):
    with without_loss(pair.lab):
        play = pair.run("site.yml")

    assert "cloudvip updated" in play.output
    assert "All is well" in play.output


def test_a_new_vip_is_served_and_the_old_one_loses_no_packet(pair):
    pair.settings["cloudvip_vips"].append({"name": "new", "address": f"{NEW_VIP}/24"})

    with without_loss(pair.lab):
        pair.run("site.yml")

    assert ask("client", NEW_VIP) == pair.holder


def test_a_planned_move_in_a_slow_cloud_has_no_gap(pair):
    target = pair.standby

    with slow_cloud(pair.lab), without_a_gap(pair.lab) as clients:
        pair.run("playbooks/move.yml", *extra(move_to=target))
        clients.wait_for(target)


def test_the_standby_answers_after_a_power_cut_of_the_holder(pair):
    pair.wait_until_well()
    standby = pair.standby

    pair.cut_the_power()

    wait_until("answers of the standby", lambda: {ask("client", vip) for vip in pair.lab.holders()} == {standby})
