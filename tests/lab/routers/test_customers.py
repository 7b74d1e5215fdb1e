# SPDX-License-Identifier: GPL-3.0-or-later
"""A mapped and filtered customer, and routers that share the load."""

import contextlib
from collections import Counter

from lab.connections import held
from lab.control import Flow
from lab.topology import ocid
from tests.lab.routers.story import ADDRESSES, ALLOWED_PATHS, BOTH, KEEPALIVED, POD2, TRANSIT, reachable
from tests.lab.support.lab import wait_until
from tests.lab.support.leaks import repeating, udp_socket, waiting
from tests.lab.support.recipe import on
from tests.lab.support.traffic import ask, without_loss

REAL, MAPPED = "172.16.0.10", "100.64.4.10"
OPEN, CLOSED, HELD = 9000, 9001, 5666
CUSTOMER = {
    "name": "customer4",
    "destination": "172.16.0.0/24",
    "mapped_to": "100.64.4.0/24",
    "inbound": [{"port": HELD, "from": "172.20.136.16/28"}, {"port": OPEN, "protocol": "udp"}],
    "outbound": [{"port": 7, "protocol": "udp", "to": ADDRESSES["vendor"]}],
}


def route(table, destination):
    return {"route_table_id": ocid("routetable", table), "destination": destination}


@contextlib.contextmanager
def counting_arrivals():
    """The vendor keeps sending to an open and a closed port of the customer. Yield what has arrived, by port."""
    arrived = Counter()
    with udp_socket("vendor") as sender, udp_socket("customer4") as opened, udp_socket("customer4") as closed:
        opened.bind((REAL, OPEN))
        closed.bind((REAL, CLOSED))

        def exchange():
            # The vendor's route also leads the real addresses to the routers.
            for destination in ((MAPPED, OPEN), (MAPPED, CLOSED), (REAL, CLOSED)):
                sender.sendto(b".", destination)
            arrived.update({OPEN: len([*waiting(opened)]), CLOSED: len([*waiting(closed)])})

        with repeating(exchange):
            yield arrived


@on(*BOTH)
def test_a_mapped_and_filtered_customer_costs_the_others_no_packet_and_survives_flushes_and_a_power_cut(cluster):
    transit, pod1, _pod2 = cluster.vips
    transit["routes"].append(route("vendor", CUSTOMER["mapped_to"]))
    transit["ports"] = [{"port": 8443, "from": "0.0.0.0/0"}]
    pod1["routes"].append(route("customer4", "172.16.0.0/12"))
    pod1["networks"].append(CUSTOMER)

    with counting_arrivals() as arrived:
        with without_loss(cluster):
            assert "All is well" in cluster.run("playbooks/vips.yml").output
        assert (ask("customer4", ADDRESSES["vendor"]), ask("vendor", MAPPED)) == ("vendor", None)
        assert "dport 8443" in cluster.sh(cluster.standby, "nft list table inet cloudvip")

        with held(Flow("vendor", "customer4", MAPPED), 100, HELD) as connections:
            for damage in ("nft flush table inet cloudvip", "nft delete table inet cloudvip") * 2:
                cluster.sh(cluster.holder, damage)
                assert connections.survival().survived == 100, damage
            cluster.wait_for_connections(100)
            cluster.cut_the_power()
            assert connections.survival().survived == 100
        before = arrived[OPEN]
        wait_until("packets through the new holder", lambda: arrived[OPEN] > before + 100)

    assert arrived[CLOSED] == 0
    assert reachable() == ALLOWED_PATHS


@on(KEEPALIVED)
def test_a_customers_open_flow_does_not_reach_the_customer_that_gets_its_mapped_range(cluster):
    transit, pod1, _pod2 = cluster.vips
    first = {**CUSTOMER, "inbound": [], "outbound": "all"}
    second = {**pod1["networks"].pop(), "mapped_to": first["mapped_to"], "inbound": []}
    transit["routes"].append(route("vendor", first["mapped_to"]))
    pod1["routes"].append(route("customer4", "172.16.0.0/12"))
    pod1["networks"].append(first)
    cluster.run("playbooks/vips.yml")
    with udp_socket("vendor") as server, udp_socket("customer4") as client, udp_socket("customer2") as stranger:
        server.bind((ADDRESSES["vendor"], OPEN))
        client.bind((REAL, CLOSED))
        stranger.bind((ADDRESSES["customer2"], CLOSED))
        client.sendto(b".", (ADDRESSES["vendor"], OPEN))
        with repeating(lambda: server.sendto(b".", (MAPPED, CLOSED))):
            wait_until("the vendor's answers", lambda: [*waiting(client)])

            pod1["networks"][-1] = second
            cluster.run("playbooks/vips.yml")

            assert ask("customer2", ADDRESSES["vendor"]) == "vendor"
        assert len([*waiting(stranger)]) == 0


@on(KEEPALIVED)
def test_two_groups_with_a_transit_vip_each_serve_all_customers_on_different_routers_and_after_their_loss(cluster, lab):
    cluster.settings["cloudvip_sync_connections"] = False
    cluster.vips[2]["group"] = "two"
    assert "let group 'two' have a VIP in the subnet of transit" in " ".join(cluster.play("site.yml").output.split())

    second = {"name": "transit2", "address": "172.20.136.141/28", "group": "two"}
    cluster.vips.append({**second, "routes": [route("vendor", "172.16.3.0/24")]})
    assert "All is well" in cluster.run("site.yml").output
    if lab.holders()[POD2] == lab.holders()[TRANSIT]:
        cluster.sh(lab.holders()[POD2], "cloudvip move two")
    assert lab.holders()[POD2] != lab.holders()[TRANSIT]
    wait_until("all customers", lambda: reachable() == ALLOWED_PATHS)

    # Without its own route, the customer's traffic enters through the other group, as in the refused inventory.
    network, table = lab.network(), ocid("routetable", "vendor")
    rules = network.get_route_table(table).data.route_rules
    network.update_route_table(table, {"routeRules": [rule for rule in rules if rule.destination != "172.16.3.0/24"]})
    wait_until("the customer to be cut off", lambda: ("vendor", "customer3") not in reachable())
    network.update_route_table(table, {"routeRules": rules})

    for vip in (POD2, TRANSIT):
        cluster.control.nemesis("kill", lab.holders()[vip])
        wait_until(f"all customers without the holder of {vip}", lambda: reachable() == ALLOWED_PATHS, 60)
