# SPDX-License-Identifier: GPL-3.0-or-later
"""The nodes of a running cluster get the next Debian, one after the other, as docs/maintenance.md says.

In between, the cluster mixes Pacemaker 2.0 and 2.1, keepalived 2.1 and 2.2, and Python 3.9 and 3.11.
"""

import json
import time
from dataclasses import replace

from tests.lab.pair.story import BOTH
from tests.lab.support import engines
from tests.lab.support.lab import wait_until
from tests.lab.support.recipe import on_bare

OLD, NEW = "bullseye", "bookworm"
# The longest acceptable outages: of a planned handover, and of a takeover after a power cut.
HANDOVER_MS, TAKEOVER_MS = 5_000, 15_000
# These commands run after `maintenance on`, so that no package's script starts the engine.
LEAVING = {"pacemaker": ("systemctl disable --now pacemaker corosync",), "keepalived": ()}
_APT = "DEBIAN_FRONTEND=noninteractive apt-get --yes -o Dpkg::Options::=--force-confold"
UPGRADE = (
    f"sed -i s/{OLD}/{NEW}/ /etc/apt/sources.list",
    "apt-get update",
    f"{_APT} full-upgrade",
    f"{_APT} autoremove",
)
NOTHING_LEFT = "0 upgraded, 0 newly installed, 0 to remove and 0 not upgraded."
OLD_PAIRS = [replace(pair, up=f"--topology pair --release {OLD}", parent=None) for pair in BOTH]


def upgrade(cluster, traffic, node):
    """Upgrade one node: only its groups move, once, and no other packet is lost."""
    held = cluster.holder == node
    began = time.monotonic_ns()
    cluster.sh(node, "cloudvip maintenance on")
    if held:
        cluster.wait_for_move(node, 30)
        wait_until("an answer from every target", traffic.answers)
    wait_until(f"no VIP on {node}", lambda: cluster.lab.addresses(node).isdisjoint(cluster.vip_ids))
    outages = traffic.outages(began)
    assert max(outages.values()) < HANDOVER_MS, outages
    assert len(cluster.moves(began)) == (len(cluster.vip_ids) if held else 0)

    cluster.since = traffic.since = time.monotonic_ns()
    for command in (*LEAVING[cluster.engine], *UPGRADE):
        cluster.sh(node, command)
    cluster.reboot(node)
    assert cluster.sh(node, ". /etc/os-release && echo $VERSION_CODENAME").strip() == NEW
    assert cluster.sh(node, "dpkg --audit") == ""
    assert NOTHING_LEFT in cluster.sh(node, "apt-get --simulate full-upgrade")
    findings = json.loads(cluster.sh(node, "cloudvip doctor --json", check=False))
    assert {finding["subject"] for finding in findings if finding["level"] == "failure"} == {"cluster"}, findings
    cluster.sh(node, "cloudvip maintenance off")
    cluster.wait_until_well()
    cluster.sh(node, "cloudvip doctor --wait 60")
    assert cluster.moves() == []
    assert traffic.lost() == {}


def change_holders(cluster, traffic, old, new):
    """Move the group from the node with the old Debian to the upgraded one, and kill that one, so that it moves back.

    The node with the old Debian must stay up: once no old node is a member, Pacemaker refuses to let one join.
    """
    engines.move(cluster)
    cluster.wait_for_move(old, 30)
    engines.clear_move(cluster)
    cluster.wait_until_well()
    assert cluster.holder == new
    began = time.monotonic_ns()
    cluster.hit("kill", new)
    cluster.wait_for_move(new, 30)
    wait_until("an answer from every target", traffic.answers)
    cluster.heal()
    cluster.wait_until_well()
    assert cluster.holder == old
    outages = traffic.outages(began)
    assert max(outages.values()) < TAKEOVER_MS, outages


@on_bare(*OLD_PAIRS)
def test_a_cluster_gets_the_next_debian_node_by_node_and_keeps_its_vips(cluster, request):
    cluster.converge()
    cluster.begin()
    traffic = request.getfixturevalue("traffic")
    last = cluster.holder
    (first,) = cluster.standbys
    upgrade(cluster, traffic, first)
    change_holders(cluster, traffic, last, first)
    upgrade(cluster, traffic, last)
    assert cluster.holder == first

    cluster.since = traffic.since = time.monotonic_ns()
    cluster.run("site.yml")
    cluster.wait_until_well()
    assert cluster.moves() == []
    assert traffic.lost() == {}
    again = cluster.run("site.yml")
    assert set(again.changed.values()) == {0}, again.output
    cluster.hit("kill", first)
    cluster.wait_for_move(first, 30)
