# SPDX-License-Identifier: GPL-3.0-or-later
"""All other nodes die while one is in maintenance, and a person forces that one to serve."""

import re

from tests.lab.conftest import wait_until

FORCE = "cloudvip maintenance off --force"
RELEASES = "journalctl -b -t cloudvip | grep operation=release"


def votes(scene, node):
    """The expected votes and the quorum that corosync has on a node; empty with another engine."""
    return re.findall(r"^(?:Expected votes|Quorum):.*", scene.sh(node, "corosync-quorumtool -s", check=False), re.M)


def force_the_last_node(scene, units="pacemaker corosync", also_dead=(), meanwhile=lambda _old: None):
    """Insist that the node serves alone, and that it keeps the VIPs and has its usual quorum when the others return."""
    old, last = scene.holder, scene.others[0]
    before = votes(scene, last)
    scene.sh(last, f"cloudvip maintenance on && systemctl disable --now {units}")
    for node in set(scene.nodes) - {last}:
        scene.hit("kill", node)
    for host in also_dead:
        scene.control.nemesis("kill", host)

    output = scene.sh(last, FORCE)

    assert scene.wait_for_takeover(old) == last
    wait_until("answers", scene.answers)
    assert ("split brain" in output, "No group has to move" in output) == (True, False), output
    releases = scene.sh(last, RELEASES, check=False)
    meanwhile(old)
    scene.heal()
    scene.well()
    wait_until("the usual quorum", lambda: all(votes(scene, node) == before for node in scene.nodes), 60)
    assert (scene.holder, scene.sh(last, RELEASES, check=False)) == (last, releases)
