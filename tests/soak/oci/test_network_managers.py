# SPDX-License-Identifier: GPL-3.0-or-later
"""Each node has a different network manager, and cloudvip configures the POD's VNICs that the user has attached."""

import functools
import json
import time

import oci
import pytest

from lab.topology import ocid
from tests.lab.oci.story import DEMO, DEMO_VIPS, NEW_POD, POD3, VENDOR
from tests.lab.support import engines
from tests.lab.support.cluster import other
from tests.lab.support.engines import MONITOR_SECONDS
from tests.lab.support.lab import wait_until
from tests.lab.support.recipe import Recipe, on, on_bare, topology
from tests.lab.support.traffic import ask, without_loss
from tests.soak.oci.network_managers import MANAGERS, SUBNET, hand_over, reboot

SHOP = {"name": "shop", "address": "10.10.2.50", "prefix": 24}
# The VIP of POD 1, the interface that it is on, and a client on the internet.
VIP, INTERFACE, CLIENT = "10.0.0.4", "ens5", "198.51.100.1"
# The time until a monitor has restored a VIP.
MENDED_MS = 6_000


def attach(cluster):
    """Attach a VNIC to every node, as a user does in the console, without configuring it in the operating system."""
    models, compute = oci.core.models, cluster.lab.compute()
    for number, node in enumerate(cluster.control.status().nodes, 69):
        details = models.CreateVnicDetails(
            subnet_id=ocid("subnet", "pod3"),
            private_ip=f"10.0.0.{number}",
            skip_source_dest_check=True,
            assign_public_ip=False,
        )
        attached = compute.attach_vnic(
            models.AttachVnicDetails(instance_id=node.instance_id, create_vnic_details=details)
        ).data
        wait_until("the VNIC", functools.partial(is_attached, compute, attached.id))


def is_attached(compute, attachment_id):
    return bool(compute.get_vnic_attachment(attachment_id).data.lifecycle_state == "ATTACHED")


def configured(cluster, node):
    """Return whether both cloudvip and the kernel report the POD's interface as configured."""
    rules = cluster.sh(node, f"cloudvip interfaces >/dev/null && ip -json rule show from {POD3}", check=False)
    tables = [cluster.sh(node, f"ip route show table {rule['table']}") for rule in json.loads(rules or "[]")]
    return bool(tables) and all("default via 10.0.0.65" in routes for routes in tables)


def install_managers(cluster):
    for node, manager in MANAGERS.items():
        hand_over(cluster, node, manager)
    attach(cluster)
    cluster.everywhere("sh /usr/local/sbin/lab-links")


MANAGED = Recipe("managed", "lab", "--preinstalled", {"cloudvip_vips": [*DEMO_VIPS, NEW_POD]}, prepare=install_managers)
SERVERS = Recipe("servers", "lab-pair", f"{topology('servers')} --nodes 2 --preinstalled", {"cloudvip_vips": [SHOP]})


def hold(cluster, node):
    """Move the group to a node."""
    old = cluster.holder
    if old != node:
        engines.move(cluster, node)
        cluster.wait_for_move(old, 30)
        engines.clear_move(cluster)
        cluster.wait_until_well()
    assert cluster.holder == node


def wait_for_monitor(cluster, node):
    """Wait until a monitor has just run, so that the next one is a whole interval away."""
    cluster.sh(node, f"ip address delete {VIP}/32 dev {INTERFACE}")
    wait_until("a monitor", lambda: VIP in cluster.lab.addresses(node), 2 * MONITOR_SECONDS)


def served_by(cluster):
    """Return the node to which the cloud delivers the servers' VIP, or None if that node does not answer the client."""
    holder = cluster.lab.holders()[SHOP["address"]]
    return holder if ask("client", SHOP["address"]) == holder else None


@on(MANAGED)
def test_an_idle_run_changes_nothing(cluster):
    again = cluster.run("site.yml")
    assert set(again.changed.values()) == {0}, again.output


@on(MANAGED)
@pytest.mark.timed
@pytest.mark.parametrize(
    ("node", "command", "most_ms"),
    [
        ("vr1", "nmcli general reload && nmcli connection reload && systemctl restart NetworkManager", 0),
        # NetworkManager removes the addresses that the connection does not list, including the VIP.
        ("vr1", f"nmcli device reapply {INTERFACE}", MENDED_MS),
        ("vr1", f"nmcli connection up {INTERFACE}", MENDED_MS),
        ("vr2", "systemctl restart systemd-networkd && networkctl reload", 0),
        # systemd-networkd removes and adds the interface's own address, but keeps the VIP. netplan rewrites its file at
        # each reload of systemd, and systemd-networkd treats that as a change.
        ("vr2", "systemctl daemon-reload && networkctl reload", 1_000),
        ("vr2", f"networkctl reconfigure {INTERFACE}", 1_000),
        ("vr2", "netplan apply", 1_000),
    ],
)
def test_a_restart_of_a_network_manager_moves_nothing_and_does_not_touch_the_pod(
    cluster, traffic, node, command, most_ms
):
    hold(cluster, node)
    wait_for_monitor(cluster, node)
    cluster.since = time.monotonic_ns()
    cluster.sh(node, command)
    assert cluster.stays(MONITOR_SECONDS + 1)
    cluster.wait_until_well()
    assert cluster.moves() == []
    names = {ip.address: ip.display_name or ip.address for ip in cluster.control.status().floating}
    outages = traffic.outages(cluster.since)
    assert outages.pop(names[POD3]) == 0
    assert max(outages.values()) <= most_ms, outages


@on(MANAGED)
@pytest.mark.timed
def test_ifupdown_takes_the_links_down_and_the_vips_are_back_soon(cluster, traffic):
    """If a monitor finds a link without a carrier, Pacemaker restarts the group, on this node or on another one."""
    hold(cluster, "vr3")
    wait_for_monitor(cluster, "vr3")
    cluster.since = time.monotonic_ns()
    cluster.sh("vr3", "systemctl restart networking")
    # Let one monitor run, which may cause a further outage.
    time.sleep(MONITOR_SECONDS + 1)
    cluster.wait_until_well()
    assert max(traffic.outages(cluster.since).values()) <= MENDED_MS


@on(MANAGED)
@pytest.mark.parametrize("node", MANAGERS)
def test_a_node_can_take_over_after_a_reboot_with_each_network_manager(cluster, node):
    if cluster.holder == node:
        hold(cluster, cluster.standby)
    reboot(cluster, node, MANAGERS[node])
    wait_until(f"cloudvip interfaces on {node}", lambda: configured(cluster, node), 60)
    cluster.wait_until_well()
    hold(cluster, node)
    # The client is in the subnet of another interface than the one with the VIP.
    assert ask("pod1-client", POD3) == node
    (asked,) = (v.interface for v in cluster.control.status().node(node).vnics if v.subnet == SUBNET)
    cluster.sh(node, MANAGERS[node].leaves.format(asked))
    (way,) = json.loads(cluster.sh(node, f"ip -json route get {CLIENT} from {POD3}"))
    assert way["dev"] == asked


@on_bare(SERVERS)
@pytest.mark.parametrize("names", [("vr1", "vr2"), ("vr3",)], ids=["NM-netplan", "ifupdown-none"])
def test_a_vip_on_the_second_vnic_serves_another_subnet_after_reboots_too(cluster, names):
    """Without a manager, the lab gives the interfaces their addresses and nothing else, as cloud-init does."""
    for node, name in zip(cluster.nodes, names, strict=False):
        hand_over(cluster, node, MANAGERS[name])
    cluster.run("site.yml")
    again = cluster.run("site.yml")
    assert set(again.changed.values()) == {0}, again.output
    # In the second round, the node that has just booted takes over.
    for _ in cluster.nodes:
        old = wait_until("an answer from the VIP", lambda: served_by(cluster), 60)
        cluster.control.nemesis("stop", old)
        wait_until("a takeover", lambda old=old: served_by(cluster) == other(old), 60)
        cluster.control.nemesis("start", old)
        wait_until(f"{old} to be well", lambda old=old: cluster.succeeds(old, "cloudvip doctor"), 90)


@on(DEMO)
@pytest.mark.parametrize("attached_by", ["a person", "the playbook"])
def test_adding_and_removing_a_pod_costs_the_other_vips_no_packet(cluster, lab, attached_by):
    pod = dict(NEW_POD)

    def converge():
        with without_loss(cluster, without=[POD3]):
            cluster.run("site.yml")
        assert set(cluster.run("site.yml").changed.values()) == {0}
        return sum(vnic.subnet == SUBNET for node in cluster.control.status().nodes for vnic in node.vnics)

    if attached_by == "a person":
        attach(cluster)
        cluster.vips.append(pod)
    else:
        pod["subnet_id"], cluster.settings["cloudvip_pods"] = ocid("subnet", "pod3"), [pod]
    assert ask("pod3-client", POD3) is None

    assert converge() == 3
    assert ask("pod3-client", VENDOR) == "isv-client"
    assert ask("isv-client", POD3) == ask("pod3-client", POD3) == cluster.holder

    pod["state"] = "absent"
    assert converge() == (3 if attached_by == "a person" else 0)
    assert POD3 not in lab.holders()
