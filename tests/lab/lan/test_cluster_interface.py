# SPDX-License-Identifier: GPL-3.0-or-later
"""A pair with equal NAT interfaces, as under Vagrant, which then gets a heartbeat link."""

import json
import re

from tests.lab.lan.story import VAGRANT, WEB, sole_holder
from tests.lab.support.cluster import other
from tests.lab.support.drills import fails_over
from tests.lab.support.lab import wait_until
from tests.lab.support.recipe import builds, on
from tests.lab.support.traffic import without_loss

# A step of a refusal, in Ansible's output.
STEP = re.compile(r"\d\. (?:Then, o|O)n (one|every) node: (.+?)\s*(?=\d\. )")


def addresses(cluster):
    return json.loads(cluster.sh("n1", "cat /etc/cloudvip/config.json"))["site"]["addresses"]


def follow(cluster, refusal):
    """Run the commands that a refusal lists."""
    steps = dict.fromkeys(STEP.findall(" ".join(refusal.output.replace("\\n", " ").split())))
    assert (bool(steps), set(refusal.changed.values())) == (True, {0}), refusal.failure
    for where, command in steps:
        for node in cluster.nodes[: 1 if where == "one" else None]:
            cluster.sh(node, command)


@builds(*VAGRANT)
def test_the_nodes_talk_by_the_vips_interface_if_their_default_routes_have_one_address(cluster):
    assert all("src 10.0.2.15" in route for route in cluster.everywhere("ip route get 203.0.113.1"))

    assert "All is well" in cluster.converge().output

    assert addresses(cluster) == {"n1": "10.20.1.11", "n2": "10.20.1.12"}


@on(*VAGRANT)
def test_the_pair_fails_over_before_and_after_it_changes_to_a_heartbeat_link_without_a_lost_packet(cluster, lab):
    fails_over(lab, "kill")
    cluster.wait_until_well()
    cluster.settings["cloudvip_interface"] = "eth1"

    with without_loss(cluster):
        follow(cluster, cluster.play("site.yml"))
        assert "All is well" in cluster.run("site.yml").output

    assert addresses(cluster) == {"n1": "10.20.4.11", "n2": "10.20.4.12"}
    cluster.wait_until_well()
    holder = cluster.holder

    # A cable between the two nodes is pulled.
    with without_loss(cluster):
        cluster.everywhere("ip link set eth1 down")
        wait_until("the alarm", lambda: not cluster.succeeds(other(holder), "cloudvip doctor"))
        assert "heartbeat link" in cluster.command(other(holder), "cloudvip doctor")[1]
        assert cluster.stays(15)
        assert cluster.carriers(WEB) == [holder]
    cluster.everywhere("ip link set eth1 up")
    cluster.accepts_failures = True
    cluster.wait_until_well()

    # The heartbeats go on while the holder's link to the clients is down.
    holder = cluster.holder
    cluster.sh(holder, "ip link set eth0 down")
    wait_until("the other node to serve", lambda: sole_holder(cluster) == other(holder), 30)
    cluster.sh(holder, "ip link set eth0 up")
    cluster.wait_until_well()
    fails_over(lab, "kill")


@on(VAGRANT[0])
def test_a_running_corosync_gets_other_totem_options_without_a_lost_packet(cluster):
    cluster.settings["pacemaker_totem"] = {"netmtu": 1400, "join": 60, "block_unlisted_ips": True}

    with without_loss(cluster):
        cluster.run("site.yml")

    for running in cluster.everywhere("corosync-cmapctl runtime.config.totem"):
        assert "join (u32) = 60" in running
        assert "token_retransmits_before_loss_const (u32) = 4" in running
    assert cluster.run("site.yml").changed == {"n1": 0, "n2": 0}
