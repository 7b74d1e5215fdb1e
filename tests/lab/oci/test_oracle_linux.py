# SPDX-License-Identifier: GPL-3.0-or-later
"""The main job, which CI runs: two routers like Oracle Linux 9 with bare VNICs get a POD with a mapped customer."""

import pytest

from lab.topology import ocid
from tests.lab.oci.story import CUSTOMER1, CUSTOMER3, HAS_CLI, ORACLE, POD1, POD2, POD3, TRANSIT, VENDOR, WITH_POD
from tests.lab.routers.story import leftovers
from tests.lab.support.lab import wait_until
from tests.lab.support.recipe import builds, on
from tests.lab.support.traffic import Traffic, ask, held_connections, without_loss
from tests.lab.support.vnics import detach_pod, pending


def is_served_by(cluster, node):
    """Return whether this node answers the vendor at every VIP, and packets pass between the vendor and the PODs."""
    expected = {("vendor", vip): node for vip in cluster.lab.holders()}
    expected |= {("vendor", CUSTOMER1): "customer1", ("customer1", VENDOR): "vendor", ("customer1", POD1): node}
    if "cloudvip_pods" in cluster.settings:
        expected |= {("vendor", CUSTOMER3): "customer3", ("customer3", VENDOR): "vendor"}
    return all(ask(*question) == answer for question, answer in expected.items())


def pod_addresses(cluster):
    return [address for node in cluster.nodes for address in cluster.lab.addresses(node) if address.startswith("10.")]


def mtus(cluster):
    """Return the MTU of each node's VNICs, of which the new POD's is the last."""
    return [
        [int(cluster.sh(node.name, f"cat /sys/class/net/{vnic.interface}/mtu")) for vnic in node.vnics]
        for node in cluster.control.status().nodes
    ]


@builds(ORACLE)
def test_the_first_run_serves_the_vips_and_the_customer(cluster, lab):
    assert pod_addresses(cluster) == []

    play = cluster.converge()

    assert "All is well" in play.output
    assert "WARNING" not in play.output
    assert set(lab.holders()) == {TRANSIT, POD1, POD2}
    assert is_served_by(cluster, cluster.holder)
    assert cluster.succeeds("vr1", "oci --version") is HAS_CLI


@on(ORACLE)
def test_an_idle_run_changes_nothing(cluster):
    holder = cluster.holder

    play = cluster.run("site.yml")

    assert (play.changed, cluster.holder) == ({"vr1": 0, "vr2": 0}, holder), play.output
    assert "WARNING" not in play.output


@builds(WITH_POD)
def test_a_new_pod_is_served_with_the_printed_security_rules_and_the_others_lose_no_packet(cluster, lab):
    holder = cluster.holder

    with without_loss(cluster):
        cluster.converge()

    assert lab.holders()[POD3] == holder
    assert is_served_by(cluster, holder)
    # The cloud's rules admit the pings to both, and only the new customer has a filter.
    lab.shell(f"lab exec vendor -- ping -c1 -W1 {CUSTOMER1}")
    lab.shell(f"lab exec vendor -- ping -c1 -W1 {CUSTOMER3}", status=1)
    assert mtus(cluster) == [[9000, 9000, 9000, 1500]] * 2


@on(WITH_POD)
def test_the_standby_reboots_without_loss_and_takes_over_after_a_power_cut(cluster):
    holder, standby = cluster.holder, cluster.standby
    with without_loss(cluster):
        cluster.reboot(standby)
        cluster.wait_until_well()
    assert mtus(cluster) == [[9000, 9000, 9000, 1500]] * 2

    cluster.hit("kill", holder)

    wait_until("the standby to serve every VIP and customer", lambda: is_served_by(cluster, standby))


@pytest.mark.slow
@on(WITH_POD)
def test_a_pod_that_is_detached_from_all_nodes_costs_no_other_customer_and_a_run_attaches_it_again(cluster):
    old, standby = cluster.holder, cluster.standby
    # New VNICs join the security group with the customer's rules only if the POD names it.
    vnic = cluster.lab.network().get_vnic(cluster.control.status().node(old).vnics[-1].vnic_id).data
    cluster.settings["cloudvip_pods"][0]["nsg_ids"] = vnic.nsg_ids

    with Traffic(cluster, without=[POD3]) as traffic, held_connections(cluster, 20) as connections:
        detach_pod(cluster, "pod3")
        wait_until("the holder to notice", lambda: POD3 in pending(cluster, old))
        assert f"{POD3} is pending: no interface has the MAC address" in cluster.verdict()
        assert (traffic.lost(), connections.survival().survived) == ({}, 20)

        cluster.control.nemesis("kill", old)
        wait_until("a takeover", lambda: ask("vendor", TRANSIT) == standby)
        wait_until("the customer's packets", traffic.answers)

    with without_loss(cluster, without=[POD3]):
        cluster.control.nemesis("start", old)
        wait_until(
            f"{old} to join", lambda: cluster.status(old).get("engine") and not cluster.status(standby)["unheard"], 120
        )
        cluster.run("site.yml")

    assert is_served_by(cluster, standby)


@on(WITH_POD)
def test_teardown_leaves_nothing_on_the_nodes_or_in_the_cloud(cluster, lab):
    # A teardown refuses to delete a VIP that is the target of a route rule which cloudvip has not created.
    for subnet in ("vendor", "customer1", "pod1", "pod2"):
        lab.network().update_route_table(ocid("routetable", subnet), {"routeRules": []})

    cluster.tear_down()

    assert (lab.holders(), leftovers(cluster)) == ({}, "")
    assert [len(node.vnics) for node in cluster.control.status().nodes] == [3, 3]
    assert pod_addresses(cluster) == []
