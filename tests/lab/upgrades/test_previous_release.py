# SPDX-License-Identifier: GPL-3.0-or-later
"""The upgrade that CI runs: a Debian pair with keepalived from the previous release."""

from lab.cloud.names import COMPARTMENT_ID
from tests.lab.support.drills import slow_cloud
from tests.lab.support.inventories import extra
from tests.lab.support.lab import wait_until
from tests.lab.support.ports import NAMED, assert_only_the_named_port_is_served, fetch, start_servers
from tests.lab.support.recipe import on_bare, soak
from tests.lab.support.traffic import ask, without_a_gap, without_loss
from tests.lab.upgrades.story import build_with_the_release, release

OLD_VIP, NEW_VIP = "10.10.1.50", "10.10.1.51"


def open_ports(cluster):
    """Return the rules of the nodes' firewalls, and those of the security groups."""
    network = cluster.lab.network()
    groups = network.list_network_security_groups(compartment_id=COMPARTMENT_ID).data
    in_cloud = [network.list_network_security_group_security_rules(group.id).data for group in groups]
    return cluster.everywhere("nft --stateless list table inet firewalld"), in_cloud


@on_bare(
    release("978522ec", "keepalived"),
    soak(release("3bb9b85a", "keepalived")),
    soak(release("514825ec", "keepalived")),
    soak(release("3752d82d", "keepalived")),
)
def test_the_pair_is_upgraded_and_then_gets_a_vip_a_move_and_a_power_cut(cluster, lab, subtests):
    build_with_the_release(cluster)

    with subtests.test("the upgrade loses no packet, and opens and closes no port"):
        before = open_ports(cluster)
        with without_loss(cluster):
            play = cluster.run("site.yml")
        assert "cloudvip updated" in play.output
        assert "All is well" in play.output
        assert open_ports(cluster) == before

    with subtests.test("a new VIP is served at its port, and the old one loses no packet"):
        cluster.vips.append(
            {"name": "new", "address": f"{NEW_VIP}/24", "ports": [{"port": NAMED, "from": "0.0.0.0/0"}]}
        )
        start_servers(cluster)
        with without_loss(cluster):
            cluster.run("site.yml")
        assert ask("client", NEW_VIP) == cluster.holder
        assert_only_the_named_port_is_served("client", NEW_VIP, cluster.holder)
        assert fetch("client", OLD_VIP) is None

    with subtests.test("a planned move in a slow cloud has no gap"):
        target = cluster.standby
        with slow_cloud(cluster), without_a_gap(cluster) as clients:
            cluster.run("playbooks/move.yml", *extra(move_to=target))
            clients.wait_for(target)

    with subtests.test("the standby answers after a power cut"):
        cluster.wait_until_well()
        standby = cluster.standby
        cluster.cut_the_power()
        wait_until("answers of the standby", lambda: {ask("client", vip) for vip in lab.holders()} == {standby})
        assert_only_the_named_port_is_served("client", NEW_VIP, standby)
