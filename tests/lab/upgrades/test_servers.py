# SPDX-License-Identifier: GPL-3.0-or-later
"""Pairs with two groups, a public IP and a health check; later releases add a service, a hook and fencing."""

import json
import time

from tests.lab.support.cluster import other
from tests.lab.support.lab import wait_until
from tests.lab.support.recipe import on_bare, soak
from tests.lab.support.web import WEB_HOOK, install_service, pid
from tests.lab.upgrades.story import build_with_the_release, release, upgrade

# The VIP with which the service runs.
SERVED = "10.10.1.50"
DAMPING = "ls /run/cloudvip-health; cibadmin --query --scope constraints | grep cloudvip-damping"


def two_groups(commit, engine, cloud="oci", **settings):
    public = {"public_ip": True, "tags": {"team": "shop"}} if cloud == "oci" else {}
    settings |= {
        "cloudvip_cloud": cloud,
        # On a busy machine, a node may be silent for a while, and the released version's check may start late.
        "cloudvip_profile": "tolerant",
        "cloudvip_checks": [{"name": "ssh", "type": "tcp", "port": 22, "interval": 10, "timeout": 10}],
        "cloudvip_vips": [
            {"name": "web", "address": SERVED, "prefix": 24, **public},
            {"name": "api", "address": "10.10.1.51", "prefix": 24},
            {"name": "db", "address": "10.10.1.52", "prefix": 24, "group": "db", "preferred_node": "n2"},
        ],
    }
    return release(commit, engine, up=f"--cloud {cloud} --topology pair", **settings)


def with_service(commit, engine):
    fencing = {"cloudvip_fencing": "oci", "cloudvip_fencing_scope": "compartment"} if engine == "pacemaker" else {}
    services = [{"name": "site", "unit": "web", "group": "main"}]
    return two_groups(commit, engine, **WEB_HOOK, **fencing, cloudvip_services=services)


def start_damping(cluster, holder):
    """Bring version 0.4.0 to its limit of failures, at which it mutes keepalived's checks or bans the services."""
    times = json.dumps({"times": [time.time()] * 3})
    for node in cluster.nodes:
        for counter in ("check-main", "check-db", "service-main"):
            cluster.sh(node, f"echo '{times}' >/run/cloudvip/damping-{counter}.json")
        cluster.sh(node, "rm -f /run/cloudvip/service-failures-main.json")
    wait_until("the damping", lambda: cluster.sh(holder, DAMPING, check=False), 60)


# In a plain network, the claims of 766c948 identify interfaces by their MAC address.
@on_bare(
    two_groups("d1d1889", "keepalived"),
    soak(two_groups("d1d1889", "pacemaker")),
    soak(two_groups("766c948", "keepalived", "none")),
)
def test_a_pair_of_an_early_release_is_upgraded(cluster):
    build_with_the_release(cluster)

    upgrade(cluster)


@on_bare(
    with_service("766c948", "pacemaker"),
    with_service("9108459b", "pacemaker"),
    soak(with_service("9108459b", "keepalived")),
    soak(with_service("8c6c1723", "pacemaker")),
    soak(with_service("8c6c1723", "keepalived")),
)
def test_a_pair_with_a_service_a_hook_fencing_and_a_history_is_upgraded(cluster, lab, hook):
    for node in cluster.nodes:
        install_service(cluster, node)
    build_with_the_release(cluster)
    old = lab.holders()[SERVED]
    processes = {node: pid(cluster, node) for node in cluster.nodes}
    events = {node: cluster.history(node) for node in cluster.nodes}
    assert [node for node in cluster.nodes if processes[node]] == [old]
    assert events[old]
    if cluster.recipe.release == "9108459b":
        start_damping(cluster, old)

    upgrade(cluster)

    assert cluster.sh(old, DAMPING, check=False) == ""
    assert {node: pid(cluster, node) for node in cluster.nodes} == processes
    assert {node: cluster.history(node) for node in cluster.nodes} == events
    if cluster.engine == "pacemaker":
        assert "allowed" in cluster.sh("n1", "cloudvip doctor --verbose | grep 'fencing of n2'")
    hook.events.clear()
    cluster.control.nemesis("kill", old)
    wait_until("the service on the other node", lambda: pid(cluster, other(old)), 90)
    wait_until("the hook to be called", lambda: f"moved {other(old)}" in hook.summaries())
