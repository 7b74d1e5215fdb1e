# SPDX-License-Identifier: GPL-3.0-or-later
"""Kill all nodes except one that is in maintenance, and force that node to serve the VIPs."""

import re

from tests.lab.support.lab import wait_until
from tests.lab.support.traffic import Traffic

FORCE = "cloudvip maintenance off --force"
RELEASES = "journalctl -b -t cloudvip | grep operation=release"


def votes(cluster, node):
    """Return corosync's expected votes and quorum on a node, or an empty list with another engine."""
    return re.findall(r"^(?:Expected votes|Quorum):.*", cluster.sh(node, "corosync-quorumtool -s", check=False), re.M)


def force_the_last_node(cluster, also_dead=(), meanwhile=lambda _old: None):
    """Assert that the node serves alone, and that it keeps the VIPs and has its usual quorum when the others return."""
    old, last = cluster.holder, cluster.standby
    before = votes(cluster, last)
    cluster.sh(last, f"cloudvip maintenance on && systemctl disable --now {cluster.units}")
    for node in set(cluster.nodes) - {last}:
        cluster.hit("kill", node)
    for host in also_dead:
        cluster.control.nemesis("kill", host)

    output = cluster.sh(last, FORCE)

    assert cluster.wait_for_move(old, 30) == last
    with Traffic(cluster) as traffic:
        wait_until("answers", traffic.answers)
    assert ("split brain" in output, "No group has to move" in output) == (True, False), output
    releases = cluster.sh(last, RELEASES, check=False)
    meanwhile(old)
    cluster.heal()
    cluster.wait_until_well()
    wait_until("the usual quorum", lambda: all(votes(cluster, node) == before for node in cluster.nodes), 60)
    assert (cluster.holder, cluster.sh(last, RELEASES, check=False)) == (last, releases)
