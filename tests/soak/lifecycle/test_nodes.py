# SPDX-License-Identifier: GPL-3.0-or-later
"""Nodes die, are replaced or drop out of the inventory, and a removed cluster is built again."""

from dataclasses import replace

from tests.lab.lifecycle.story import SECOND_VIP, SERVERS, TRIO, VIP, add_foreign_state, lacks_quorum
from tests.lab.support.inventories import extra
from tests.lab.support.lab import wait_until
from tests.lab.support.last_node import FORCE
from tests.lab.support.recipe import on, on_bare, topology
from tests.lab.support.traffic import Traffic, without_loss
from tests.lab.support.web import pid

NEW_VIP = "10.10.1.52"
# Each command prints a line when its engine has found out that it is alone.
ALONE = {
    "pacemaker": "crm_mon --one-shot | grep 'partition WITHOUT quorum'",
    "keepalived": "journalctl -b -t cloudvip | grep -E 'stays in FAULT|operation=claim .*outcome=failed'",
}
WITH_SPARE = replace(TRIO, name="keepalived", up=f"{topology('pairs')} --nodes 4 --preinstalled")
PACEMAKER_WITH_SPARE = replace(WITH_SPARE, name="pacemaker", settings=TRIO.settings | {"cloudvip_engine": "pacemaker"})


def refusal(cluster, *call):
    play = cluster.play(*call)
    assert (play.returncode != 0, any(play.changed.values())) == (True, False), play.failure
    return play.output


def replace_a_vip_without(cluster, dead, playbook):
    cluster.vips[1]["state"] = "absent"
    cluster.vips.append({"name": "new", "address": NEW_VIP, "prefix": 24})
    cluster.run(playbook, *extra(cloudvip_absent_nodes=dead))
    del cluster.vips[1]
    assert set(cluster.lab.holders()) == {VIP, NEW_VIP}


@on(TRIO)
def test_fence_agent_yml_a_teardown_with_the_wrong_cluster_name_and_an_inventory_without_the_holder_are_refused(
    cluster,
):
    message = "expected a node of a cluster that another program has built"
    assert message in refusal(cluster, "playbooks/fence_agent.yml", "--limit", "n1")
    message = "expected the name of the cluster to remove, pair"
    assert message in refusal(cluster, "playbooks/teardown.yml", *extra(cloudvip_teardown="other"))
    del cluster.hosts[cluster.holder]
    assert f"-e cloudvip_removed_node={cluster.holder}" in refusal(cluster, "site.yml")


@on(SERVERS, TRIO)
def test_vips_can_be_changed_while_a_dead_node_is_listed_as_absent(cluster):
    dead = cluster.cut_the_power()
    wait_until("the service to follow", lambda: pid(cluster, cluster.holder))

    with without_loss(cluster, without=[SECOND_VIP]):
        assert "All is well" not in refusal(cluster, "playbooks/status.yml")
        replace_a_vip_without(cluster, dead, "playbooks/vips.yml")
        cluster.control.nemesis("start", dead)
        wait_until(f"{dead} to boot", lambda: cluster.succeeds(dead, "systemctl is-active ssh"), 60)
        cluster.run("site.yml")


@on_bare(WITH_SPARE, replace(WITH_SPARE, name="pacemaker", settings=SERVERS.settings))
def test_a_dead_node_is_replaced_and_claims_nothing_when_it_returns(cluster, lab):
    cluster.converge()
    dead = cluster.cut_the_power()
    assert f"-e cloudvip_absent_nodes={dead}" in refusal(cluster, "site.yml")

    with without_loss(cluster, without=[SECOND_VIP]):
        replace_a_vip_without(cluster, dead, "site.yml")
        cluster.hosts[dead]["ansible_host"], cluster.nodes[cluster.nodes.index(dead)] = "10.10.1.14", "n4"
        add_foreign_state(cluster, "n4")
        cluster.run("site.yml")

        cluster.control.nemesis("start", dead)
        wait_until("the old machine to be alone", lambda: cluster.succeeds(dead, ALONE[cluster.engine]), 120)
        assert VIP not in lab.addresses(dead)
        cluster.everywhere("cloudvip doctor")


@on_bare(PACEMAKER_WITH_SPARE)
def test_the_last_of_three_nodes_gets_a_new_peer_by_following_the_refusal(cluster):
    cluster.converge()
    last, (removed, replaced) = cluster.holder, cluster.standbys
    for node in (removed, replaced):
        cluster.control.nemesis("kill", node)
    wait_until("the loss of quorum", lambda: lacks_quorum(cluster, last))
    cluster.sh(last, FORCE)
    wait_until("the forced quorum", lambda: not lacks_quorum(cluster, last))
    with Traffic(cluster) as traffic:
        wait_until("answers", traffic.answers)
    del cluster.hosts[removed]
    cluster.nodes[:] = last, "n4"
    add_foreign_state(cluster, "n4")
    dead, spare = cluster.hosts[replaced], {"ansible_host": "10.10.1.14"}

    with without_loss(cluster):
        cluster.hosts[replaced] = spare
        assert "keep a dead one in hosts.yml" in refusal(cluster, "site.yml", *extra(cloudvip_former_nodes=removed))
        cluster.hosts[replaced] = dead
        cluster.run("site.yml", *extra(cloudvip_former_nodes=removed, cloudvip_absent_nodes=replaced))
        cluster.hosts[replaced] = spare
        cluster.run("site.yml")

    assert cluster.cut_the_power() == last


@on(SERVERS)
def test_a_removed_cluster_can_be_built_again(cluster, lab):
    cluster.tear_down()

    cluster.run("site.yml")

    assert set(lab.holders()) == {VIP, SECOND_VIP}
