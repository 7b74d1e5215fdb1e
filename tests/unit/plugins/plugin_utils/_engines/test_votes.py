"""A run never removes a vote that the quorum depends on."""

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._engines.pacemaker.plan import PacemakerCluster

ADDRESSES, DEVICE = {"n1": "192.0.2.11", "n2": "192.0.2.12"}, "192.0.2.99"
MODEL = {"engine": "pacemaker", "cluster": "web", "nodes": [*ADDRESSES], "addresses": ADDRESSES, "quorum_device": "q"}
CONF = f"# ours\n cluster_name: web\n knet_ping_timeout: 1000\n host: {DEVICE}\n" + "".join(
    f"node {{\n name: {name}\n nodeid: {name[1]}\n ring0_addr: {address}\n}}\n" for name, address in ADDRESSES.items()
)
RUNNING = f"totem.interface.0.knet_ping_timeout (u32) = 4000\nquorum.device.net.host (str) = {DEVICE}\n" + "".join(
    f"nodelist.node.{name[1]}.name (str) = {name}\nnodelist.node.{name[1]}.ring0_addr (str) = {address}\n"
    for name, address in ADDRESSES.items()
)
# The nodes, the expected votes, the quorum, and the device's votes.
WHOLE, WITH_DEVICE, FORCED = (2, 3, 2, 1), (1, 3, 2, 1), (1, 1, 1, 0)


def cluster(votes, device=DEVICE, quorate="Yes"):
    """Return a pair whose corosync.conf has another ping timeout than the running corosync."""
    unit = {"state": "active", "enabled": True, "installed": False}
    state = {
        "key": "same", "conf": CONF, "resources": [], "references": [],
        "running": f"{RUNNING}quorum.device.votes (u32) = {votes[3]}\n",
        "quorum": "Nodes: {}\nExpected votes: {}\nQuorum: {}\n".format(*votes) + f"Quorate: {quorate}\n",
        "services": dict.fromkeys(("pacemaker", "corosync", "corosync-qdevice", "cloudvip-vrrp"), unit),
    }  # fmt: skip
    return PacemakerCluster({**MODEL, "groups": []}, {"n1": state}, "ours", device=device)


@pytest.mark.parametrize("votes", [WHOLE, WITH_DEVICE, FORCED])
def test_a_pending_corosync_reload_is_postponed_while_quorum_depends_on_the_quorum_device(votes):
    work = cluster(votes).work_on("n1", CONF)

    assert (work["needs_reload"], work["postpones_reload"]) == (votes == WHOLE, votes != WHOLE)
    assert work["needs_qdevice"] is (votes != FORCED)


def test_a_dead_node_is_replaced_without_restarting_corosync_qdevice():
    work = cluster(WITH_DEVICE).work_on("n1", CONF.replace(ADDRESSES["n2"], "192.0.2.13"))

    assert (work["needs_reload"], work["may_restart_qdevice"]) == (True, False)


@pytest.mark.parametrize("votes", [WHOLE, WITH_DEVICE, FORCED])
def test_changing_the_quorum_device_is_refused_while_a_node_is_missing(votes):
    assert cluster(votes).problems == []
    assert any("The VIPs would stop" in each for each in cluster(votes, "192.0.2.98").problems) is (votes != WHOLE)


@pytest.mark.parametrize(("quorate", "is_refused"), [("No", True), ("Yes", False)])
def test_a_run_is_refused_while_absent_nodes_cost_the_quorum(quorate, is_refused):
    problems = cluster((1, 3, 2, 1), quorate=quorate).problems

    assert any("no quorum" in each and "Bring n2 back" in each for each in problems) is is_refused
