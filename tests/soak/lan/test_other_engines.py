# SPDX-License-Identifier: GPL-3.0-or-later
"""Nodes that have a corosync and a keepalived of their own."""

from tests.lab.support.lab import wait_until
from tests.lab.support.recipe import Recipe, on_bare

NODES = {"n1": "10.20.1.11", "n2": "10.20.1.12"}
RESOLVER = "10.20.1.53"
MEMBERS = "".join(f"node {{\nname: {n}\nnodeid: {n[1]}\nring0_addr: {address}\n}}\n" for n, address in NODES.items())
COROSYNC = f"""totem {{
version: 2
cluster_name: hypervisors
secauth: on
}}
nodelist {{
{MEMBERS}}}
quorum {{
provider: corosync_votequorum
}}
"""
VRRP = f"""vrrp_instance resolver {{
interface eth0
virtual_router_id 53
priority %s
advert_int 1
virtual_ipaddress {{
{RESOLVER}/24
}}
}}
"""


def state(cluster, daemon):
    """Return a daemon's PID, its unit's enablement and the checksums of its configuration, for each node."""
    shown = f"systemctl show -p MainPID -p UnitFileState {daemon}; find /etc/{daemon} -type f | sort | xargs md5sum"
    return [cluster.sh(node, shown) for node in cluster.nodes]


def serving(cluster):
    # After a move, the address lingers on the old holder's loopback interface.
    return [node for node in cluster.nodes if cluster.sh(node, f"ip -oneline address show dev eth0 to {RESOLVER}")]


def make_hypervisors(cluster):
    """Set the nodes up like hypervisors, with their own corosync, and a keepalived that serves a resolver's address."""
    cluster.everywhere("apt-get update && apt-get install --yes --no-install-recommends corosync keepalived")
    for node in cluster.nodes:
        cluster.sh(node, f"printf '{COROSYNC}' > /etc/corosync/corosync.conf; printf %0256d 7 > /etc/corosync/authkey")
        cluster.sh(node, f"printf '{VRRP}' {node[1]}0 > /etc/keepalived/keepalived.conf")
        cluster.sh(node, "systemctl enable corosync keepalived && systemctl restart corosync keepalived")
    wait_until(
        "the nodes' own keepalived serves on the node with the higher priority", lambda: serving(cluster) == ["n2"]
    )


# A new firewall would block the traffic of the nodes' own corosync cluster.
SETTINGS = {"firewall_provider": "none", "cloudvip_vips": [{"name": "dns", "address": RESOLVER, "prefix": 24}]}
HYPERVISORS = Recipe("hypervisors", "lab-l2", "--cloud none", SETTINGS, prepare=make_hypervisors)


@on_bare(HYPERVISORS)
def test_a_users_running_corosync_or_keepalived_is_refused_and_replacing_keepalived_leaves_corosync_alone(cluster):
    corosync, keepalived = state(cluster, "corosync"), state(cluster, "keepalived")
    for engine, message in (
        ("pacemaker", "in the corosync cluster 'hypervisors' (it runs; members: 10.20.1.11, 10.20.1.12)"),
        ("keepalived", f"vrrp_instance resolver: {RESOLVER}/24"),
    ):
        cluster.settings["cloudvip_engine"] = engine
        play = cluster.play("site.yml")
        assert message in play.output, play.failure
        assert (play.returncode != 0, set(play.changed.values())) == (True, {0})
        assert (state(cluster, "corosync"), state(cluster, "keepalived")) == (corosync, keepalived)

    assert "This plan replaces a keepalived of somebody else" in " ".join(
        cluster.run("site.yml", "--check").output.split()
    )
    assert (serving(cluster), state(cluster, "keepalived")) == (["n2"], keepalived)

    cluster.everywhere("systemctl disable keepalived && systemctl kill --signal=KILL keepalived")
    cluster.run("site.yml")
    assert (serving(cluster), state(cluster, "corosync")) == (["n2"], corosync)
    cluster.sh("n2", "cloudvip move")
    assert serving(cluster) == ["n1"]

    cluster.run("playbooks/update.yml")
    cluster.tear_down()
    assert state(cluster, "corosync") == corosync
