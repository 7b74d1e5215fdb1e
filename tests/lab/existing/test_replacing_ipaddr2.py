# SPDX-License-Identifier: GPL-3.0-or-later
"""Our agent replaces IPaddr2 beside IPsrcaddr, with the owner's own monitor and rule, and a node that joins later."""

import re
from dataclasses import replace

import pytest

from lab.cloud.names import ocid
from tests.lab.existing.story import (
    ACTIONS,
    IPADDR2,
    NAMES,
    PREPARE,
    SECOND_VIP,
    VIP,
    documented,
    untouched,
)
from tests.lab.support.lab import wait_until
from tests.lab.support.recipe import on_bare
from tests.lab.support.traffic import ask, without_loss

LAGS = "crm_attribute --name lagging --lifetime reboot --node"


def assign(cluster, node):
    """Have the cloud deliver the address to a node, as a patched IPaddr2 does when it starts there."""
    network, details = cluster.lab.network(), {"vnicId": cluster.control.status().node(node).vnics[0].vnic_id}
    found = network.list_private_ips(subnet_id=ocid("subnet", "app"), ip_address=VIP).data
    if found:
        network.update_private_ip(found[0].id, details)
    else:
        network.create_private_ip({**details, "ipAddress": VIP})
    wait_until("the VIP", lambda: ask("client", VIP) == node)


def wait_for_group_on(cluster, node):
    is_up = f"crm_resource --resource share --locate | grep {NAMES[node]}"
    wait_until(f"the group on {node}", lambda: cluster.succeeds(node, is_up), 60)
    assert f"src {VIP}" in cluster.sh(node, "ip route show default")


def move(cluster, node):
    cluster.sh(node, f"crm_resource --resource files --move --node {NAMES[node]}")
    wait_for_group_on(cluster, node)
    cluster.sh(node, "crm_resource --resource files --clear")


def add_the_agent(cluster):
    with untouched(cluster), without_loss(cluster):
        output = cluster.run("site.yml").output
    assert "new cluster" not in output
    assert cluster.carriers(SECOND_VIP) == []


def back_out_after_a_failover(cluster):
    move(cluster, "n2")
    assign(cluster, "n2")
    with untouched(cluster), without_loss(cluster, without=[SECOND_VIP]):
        cluster.tear_down()


def run_steps(cluster, *blocks):
    actions = cluster.everywhere(ACTIONS)
    with without_loss(cluster, without=[SECOND_VIP]):
        for block in blocks:
            cluster.sh("n1", block)
            status = cluster.sh("n1", "crm_mon --one-shot")
            assert not re.search("ORPHANED|FAILED|Stopped", status), status
        cluster.sh("n1", "crm_resource --wait")
    assert cluster.everywhere(ACTIONS) == actions


def swap(cluster, shell="pcs"):
    commands, end_maintenance = documented("Replace ocivip or IPaddr2", shell)
    run_steps(cluster, commands.replace("vips group=main", "vips group=main op monitor interval=10s"), end_maintenance)
    # Only an audit claims that VIP, and no monitor of the owner's has the depth 10.
    assert "OCF_CHECK_LEVEL" not in cluster.sh("n1", "cibadmin --query --scope resources")
    wait_until("the new VIP", lambda: ask("client", SECOND_VIP), 120)


def keep_the_group_off_the_standby(cluster):
    standby = NAMES[cluster.standby]
    cluster.sh("n1", f"{LAGS} {standby} --update yes")
    with untouched(cluster):
        summary = cluster.run("site.yml").output.rpartition("PLAY RECAP")[2]
    cluster.sh("n1", f"{LAGS} {standby} --delete")
    assert re.search("untested: .*Pacemaker would not start vips-main", summary), summary
    assert "All is well" in summary


def move_three_times(cluster):
    for _ in range(3):
        target = cluster.standby
        move(cluster, target)
        assert [ask("client", vip, 2) for vip in (VIP, SECOND_VIP)] == [target, target]


def add_a_node(cluster):
    cluster.sh("n3", PREPARE)
    join = "pcs cluster node add db-c addr=10.10.1.13 --start --enable --wait && crm_resource --wait"
    cluster.sh("n1", f"pcs host auth db-c addr=10.10.1.13 -u hacluster -p lab-secret && {join}")
    wait_until("the probe", lambda: cluster.succeeds("n3", "cibadmin --query | grep 'rc-code=\"5\"'"), 60)
    cluster.hosts["n3"] = {"ansible_host": "10.10.1.13"}
    cluster.nodes.append("n3")
    with untouched(cluster):
        summary = cluster.run("site.yml").output.rpartition("PLAY RECAP")[2]
    assert "All is well" not in summary
    cluster.sh("n3", re.search("-> (pcs resource cleanup .*)", summary)[1] + " && crm_resource --wait")
    assert "All is well" in cluster.verdict()


def leave_only_the_new_node(cluster):
    (other,) = set(cluster.standbys) - {"n3"}
    cluster.sh("n3", f"pcs node standby {NAMES[other]}")
    cluster.cut_the_power()
    wait_for_group_on(cluster, "n3")
    assert [ask("client", vip, 2) for vip in (VIP, SECOND_VIP)] == ["n3", "n3"]


@on_bare(IPADDR2)
def test_the_neighbours_of_ipaddr2_notice_nothing_and_a_new_node_takes_over(cluster):
    assign(cluster, "n1")
    add_the_agent(cluster)
    back_out_after_a_failover(cluster)
    add_the_agent(cluster)
    swap(cluster)
    keep_the_group_off_the_standby(cluster)
    move_three_times(cluster)
    add_a_node(cluster)
    leave_only_the_new_node(cluster)


@pytest.mark.soak
@on_bare(replace(IPADDR2, name="ipaddr2-trixie", up=f"{IPADDR2.up} --release trixie"))
def test_the_swap_and_the_way_back_work_with_pcs_0_12_and_pacemaker_3(cluster):
    assign(cluster, "n1")
    add_the_agent(cluster)
    swap(cluster)
    move_three_times(cluster)
    run_steps(cluster, *documented("Back out", "pcs"))
    with untouched(cluster), without_loss(cluster, without=[SECOND_VIP]):
        cluster.tear_down()


@pytest.mark.soak
@on_bare(IPADDR2)
def test_an_address_that_the_cloud_does_not_know_gets_a_remedy_and_is_swapped_with_crmsh(cluster):
    # The cloud would drop all that the node sends from such an address.
    cluster.sh("n1", "pcs resource disable source --wait && apt-get install --yes --no-install-recommends crmsh")
    with untouched(cluster):
        failed = cluster.play("site.yml", "-e", "vip_agent_verify_timeout=5")
    assert "on n1, run there: cloudvip claim main" in failed.output, failed.output[-3000:]
    cluster.sh("n1", "cloudvip claim main && pcs resource enable source --wait")
    cluster.run("site.yml")
    swap(cluster, "crmsh")
    move_three_times(cluster)
    assert "All is well" in cluster.verdict()
    run_steps(cluster, *documented("Back out", "crmsh"))
