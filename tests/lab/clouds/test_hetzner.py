# SPDX-License-Identifier: GPL-3.0-or-later
"""A pair moves floating IPs with the example script and the real `hcloud`."""

import pytest

from lab.hetzner.api import TOKEN
from tests.lab.clouds.story import (
    EXAMPLE_SCRIPT,
    FIVE_IPS,
    FIVE_IPS_PACEMAKER,
    FLOATING_IPS,
    HETZNER,
    HETZNER_PACEMAKER,
    floating_ip_answers,
    hcloud,
)
from tests.lab.support.cluster import other
from tests.lab.support.drills import assert_drill_passes, fails_over, move_without_a_gap
from tests.lab.support.inventories import extra
from tests.lab.support.lab import wait_until
from tests.lab.support.recipe import builds, on, soak
from tests.lab.support.traffic import ask, without_loss

VIP = "198.18.113.11"
MUTE = """command -v nft || apt-get install --yes nftables
nft 'table ip mute { chain out { type filter hook output priority 0; ip protocol 112 drop; }; }'"""


@on(soak(HETZNER_PACEMAKER))
def test_an_idle_run_changes_nothing(cluster):
    holder = cluster.holder

    assert cluster.run("site.yml").changed == dict.fromkeys(cluster.nodes, 0)
    assert ask("client", FLOATING_IPS[0]) == cluster.holder == holder


@on(HETZNER)
def test_a_node_without_vrrp_adverts_takes_the_vip_only_when_the_holder_is_dead(cluster):
    """A removed machine whose API token still works also receives no adverts."""
    cluster.spoil()
    holder, lone = cluster.holder, cluster.standby

    def boot():
        """Start the node, and return whether it stays in FAULT instead of claiming the VIP."""
        cluster.control.nemesis("start", lone)
        journal = "journalctl -b -t cloudvip | grep -E 'stays in FAULT|operation=claim'"
        return "FAULT" in wait_until("its decision", lambda: cluster.sh(lone, journal, check=False), 60)

    cluster.control.nemesis("kill", lone)
    cluster.sh(holder, MUTE)
    assert boot()
    # The node must not take the VIP even after its timeout for a silent holder.
    assert cluster.stays(20)
    assert ask("client", VIP) == holder

    cluster.control.nemesis("kill", holder)
    wait_until("the takeover", lambda: ask("client", VIP) == lone, 60)
    cluster.control.nemesis("kill", lone)
    assert not boot()
    wait_until("the only node to serve", lambda: ask("client", VIP) == lone)


@builds(FIVE_IPS, soak(FIVE_IPS_PACEMAKER))
def test_added_vips_are_served_by_the_holder(cluster):
    with without_loss(cluster):
        cluster.converge()

    assert floating_ip_answers() == [cluster.holder] * 5


@on(FIVE_IPS, soak(FIVE_IPS_PACEMAKER))
def test_a_planned_move_has_no_gap(cluster):
    move_without_a_gap(cluster)


@on(FIVE_IPS, soak(FIVE_IPS_PACEMAKER))
@pytest.mark.usefixtures("cluster")
def test_all_vips_survive_a_power_cut(lab):
    fails_over(lab, "kill")


@on(FIVE_IPS, soak(FIVE_IPS_PACEMAKER))
def test_one_node_answers_on_all_floating_ips_after_a_network_split_has_healed(cluster, lab):
    assert_drill_passes(lab.drill("partition"))

    assert floating_ip_answers() == [cluster.holder] * 5


@pytest.mark.parametrize(("recipe", "script"), [(FIVE_IPS, "prints gone"), soak(FIVE_IPS_PACEMAKER, "fails")])
def test_a_deleted_floating_ip_blocks_neither_maintenance_nor_a_move(cluster, script):
    old = cluster.holder
    cluster.spoil()
    if script == "fails":
        file = cluster.inventory.parent / "script"
        file.write_text(EXAMPLE_SCRIPT.replace("echo gone", "exit 1"))
        cluster.run("site.yml", *extra(cloudvip_command=str(file)))
    hcloud(cluster, old, "delete vip1")
    wait_until("a report", lambda: "create the address" in cluster.sh(old, "cloudvip doctor", check=False), 80)

    cluster.sh(old, "cloudvip maintenance on")
    assert floating_ip_answers() == [None, *[other(old)] * 4]

    cluster.sh(old, "cloudvip maintenance off")
    wait_until("its return", lambda: cluster.status(old).get("would_take_over"), 120)
    cluster.sh(other(old), "cloudvip move")
    assert floating_ip_answers() == [None, *[old] * 4]


@on(FIVE_IPS)
def test_a_teardown_leaves_neither_an_address_nor_the_token_on_the_nodes(cluster, lab):
    assigned = lab.holders()
    copies = f"grep -rlsF -D skip {TOKEN} /etc /home /root /run /tmp /var/lib /var/log /var/tmp"
    assert all(cluster.sh(node, copies, check=False) for node in cluster.nodes)

    cluster.tear_down()

    assert [cluster.sh(node, copies, check=False) for node in cluster.nodes] == ["", ""]
    assert [lab.addresses(node) & set(FLOATING_IPS) for node in cluster.nodes] == [set(), set()]
    # The floating IPs belong to the user.
    assert lab.holders() == assigned
