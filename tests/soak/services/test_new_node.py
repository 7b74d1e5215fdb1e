# SPDX-License-Identifier: GPL-3.0-or-later
"""A node that has just joined a cluster with fencing takes the VIPs over as fast as an old member."""

from tests.lab.support.lab import wait_until
from tests.lab.support.recipe import Recipe, on_bare, topology
from tests.lab.support.traffic import Traffic

SETTINGS = {"cloudvip_fencing": "oci", "cloudvip_profile": "balanced", "firewall_provider": "auto"}
WITH_SPARE = Recipe("fenced-with-spare", "lab-pair", f"{topology('pairs')} --nodes 3 --preinstalled", SETTINGS)
FENCING_DELAY_MS = 10_000
BUSY = "echo '20.00 20.00 20.00 1/100 1' >/run/loadavg && mount --bind /run/loadavg /proc/loadavg"
# Pacemaker logs this when it has first read the load, 30 s after its start.
HAS_READ_LOAD = "grep 'New throttle mode' /var/log/pacemaker/pacemaker.log"


def lose_the_holder(cluster):
    """Kill the holder, shut it down once the fencing has restarted it, and return it."""
    dead = cluster.cut_the_power()
    wait_until("the fenced node to rejoin", lambda: cluster.status(dead).get("would_take_over"), 120)
    # After another power cut, the fencing would start the node again.
    cluster.control.nemesis("stop", dead)
    return dead


def replace_by_a_busy_machine(cluster, dead, machine):
    """Replace a dead node by a bare machine with a high load average, under the same name, as the manual describes."""
    old, new = (cluster.control.status().node(each).vnics[0].address for each in (dead, machine))
    (host,) = (host for host in cluster.hosts.values() if host["ansible_host"] == old)
    host["ansible_host"], cluster.nodes[cluster.nodes.index(dead)] = new, machine
    cluster.sh(machine, BUSY)
    cluster.run("site.yml")
    wait_until("Pacemaker to read the load", lambda: cluster.succeeds(machine, HAS_READ_LOAD), 60)


@on_bare(WITH_SPARE)
def test_a_replacement_node_under_load_takes_over_without_waiting_for_the_dead_node_to_be_fenced(cluster, show):
    cluster.converge()
    replace_by_a_busy_machine(cluster, lose_the_holder(cluster), "n3")

    with Traffic(cluster) as traffic:
        dead = cluster.cut_the_power()
        wait_until("answers", traffic.answers)
        outage = max(traffic.outages().values())

    show(f"outage after a replacement: {outage:.0f} ms")
    assert outage < FENCING_DELAY_MS
    wait_until("the restart by the fencing", lambda: cluster.control.power(dead) == "RUNNING", 60)
