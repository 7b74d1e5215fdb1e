# SPDX-License-Identifier: GPL-3.0-or-later
"""Two clusters in one inventory share a quorum device, and are updated at once."""

import json

import pytest

from lab.probe import Probe, plan_targets
from tests.lab.lifecycle.story import WITNESS, add_witness, cut_off, lacks_quorum
from tests.lab.support.lab import wait_until
from tests.lab.support.recipe import Recipe, on, topology

MAIL = {"n3": {"ansible_host": "10.10.1.13"}, "n4": {"ansible_host": "10.10.1.14"}}
PAIR_VIP, MAIL_VIP = "10.10.1.50", "10.10.1.60"
REASON = "/run/reboot-required"


def add_mail_cluster(inventory):
    add_witness(inventory)
    vips = [{"name": "mail", "address": MAIL_VIP, "prefix": 24}]
    mail = {"hosts": MAIL, "vars": {"cloudvip_profile": "fast", "cloudvip_vips": vips}}
    groups = {"cloudvip": {"children": {"mail": mail}, "vars": {"cloudvip_quorum_device": WITNESS}}}
    (inventory / "mail.json").write_text(json.dumps(groups))


TWO_CLUSTERS = Recipe("two-clusters", "lab-pair", f"{topology('pairs')} --preinstalled", edit=add_mail_cluster)


@pytest.fixture(autouse=True)
def _both_are_well(cluster):
    cluster.spoil()
    wait_until("the second cluster", lambda: all(cluster.succeeds(node, "cloudvip doctor") for node in MAIL), 180)


@on(TWO_CLUSTERS)
def test_one_quorum_device_decides_the_splits_of_two_clusters(cluster, lab, traffic):
    holders = lab.holders()

    for holder in holders.values():
        cut_off(cluster, holder)

    for node in {*cluster.nodes, *MAIL} - {*holders.values()}:
        wait_until(f"{node} to stop", lambda n=node: lacks_quorum(cluster, n))
    assert (traffic.lost(), lab.holders()) == ({}, holders)


@on(TWO_CLUSTERS)
def test_a_failed_update_stops_only_its_own_cluster_and_the_other_cluster_is_updated(cluster, lab):
    before, nodes = lab.holders(), (*cluster.nodes, *MAIL)
    (broken,) = set(MAIL) - {before[MAIL_VIP]}
    # After an interrupted dpkg, apt's simulation still succeeds. So the update fails only after the node has entered
    # maintenance.
    cluster.sh(broken, "touch /var/lib/dpkg/updates/0000")
    for node in nodes:
        cluster.sh(node, f"touch {REASON}")

    with Probe(targets := plan_targets(cluster.control.status())) as probe:
        play = cluster.play("playbooks/update.yml")

    outages = {target.address: len(probe.measure(target).outages) for target in targets}
    assert play.returncode != 0
    assert f"{broken} is out of service, and the other nodes of cluster mail were left" in play.output, play.failure
    assert {node for node in nodes if cluster.sh(node, f"ls {REASON}", check=False)} == set(MAIL)
    assert (lab.holders()[MAIL_VIP], outages[MAIL_VIP]) == (before[MAIL_VIP], 0)
    assert lab.holders()[PAIR_VIP] not in (None, before[PAIR_VIP])
    assert outages[PAIR_VIP] <= 1
