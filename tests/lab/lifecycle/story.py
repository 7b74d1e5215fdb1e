# SPDX-License-Identifier: GPL-3.0-or-later
"""Clusters from the first run to the teardown, on hosts that have other people's files, units and rules.

SERVERS has Pacemaker and a service, and is built from the installed package. TRIO has keepalived and no service, so
that its planned moves have no gap, and an ordinary user runs its playbooks.
"""

import json
from concurrent.futures import ThreadPoolExecutor

from tests.lab.support import foreign_state
from tests.lab.support.canary import traces
from tests.lab.support.recipe import Recipe, topology
from tests.lab.support.web import SECRET, SERVICE, WEB_HOOK, install_service

VIP, SECOND_VIP, WITNESS = "10.10.1.50", "10.10.1.51", "witness"
VERBOSE = "--diff", "-vv"
# The snapshots ignore this directory, and a saved cluster keeps it.
BEFORE = "/var/tmp/before.json"


def add_foreign_state(cluster, *machines):
    """Install other people's files, units and rules on bare machines (default: all nodes), and save a snapshot."""

    def one(machine):
        install_service(cluster, machine)
        foreign_state.add_foreign_state(cluster.lab, machine)
        state = json.dumps(foreign_state.snapshot(cluster.lab, machine))
        cluster.lab.run("exec", machine, "--", "sh", "-c", f"cat >{BEFORE}", stdin=state)

    with ThreadPoolExecutor() as pool:
        list(pool.map(one, machines or cluster.nodes))


def assert_is_as_before(cluster, machine, removal):
    """Assert that a machine differs from its snapshot only in packages and in the leftovers that the run listed."""
    before, after = json.loads(cluster.sh(machine, f"cat {BEFORE}")), foreign_state.snapshot(cluster.lab, machine)
    found = foreign_state.unexplained(before, after, removal.output)
    assert not found, "\n".join([*found, removal.output[-3000:]])
    assert traces(cluster, machine, SECRET) == []


def add_witness(inventory):
    (inventory / "witness.yml").write_text("ungrouped: {hosts: {witness: {ansible_host: 10.10.1.15}}}")


def add_third_node(inventory):
    with (inventory / "hosts.yml").open("a") as hosts:
        hosts.write("        n3: {ansible_host: 10.10.1.13}\n")


def cut_off(cluster, node):
    """Partition a node from its peers, but not from the quorum device's host."""
    cluster.hit("partition", node)
    cluster.control.nemesis("heal", WITNESS)


def lacks_quorum(cluster, node):
    return "the cluster has no quorum" in cluster.sh(node, "cloudvip status", check=False)


_VIPS = [{"name": "first", "address": VIP, "prefix": 24}, {"name": "second", "address": SECOND_VIP, "prefix": 24}]
_COMMON = {**WEB_HOOK, "cloudvip_profile": "balanced", "cloudvip_vips": _VIPS}
SERVERS = Recipe("servers", "lab-pair", topology("servers"), _COMMON | SERVICE, add_witness, add_foreign_state)
WITH_DEVICE = SERVERS.then("quorum-device", cloudvip_quorum_device=WITNESS, cloudvip_profile="fast")
TRIO = Recipe(
    "trio",
    "lab-pair",
    f"{topology('pairs')} --nodes 3",
    _COMMON | {"cloudvip_engine": "keepalived"},
    add_third_node,
    add_foreign_state,
)
