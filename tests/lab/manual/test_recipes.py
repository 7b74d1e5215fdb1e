# SPDX-License-Identifier: GPL-3.0-or-later
"""The recipes of docs/recipes.md work beside the routers' own rules, and so does a VIP's new address."""

import socket
import time

import yaml

from lab.fabric.ns import socket_in
from lab.paths import client_netns
from tests.lab.manual.story import blocks
from tests.lab.routers.story import ADDRESSES, ALLOWED_PATHS, KEEPALIVED, TRANSIT, reachable
from tests.lab.support.lab import wait_until
from tests.lab.support.leaks import udp_socket, waiting
from tests.lab.support.recipe import on
from tests.lab.support.traffic import ask, without_loss

FROM_CSV = "recipes.md", "Read the customers from a CSV file"
CUSTOMERS, LIMIT, FORWARD = blocks(*FROM_CSV, language="text")
(VARIABLE,) = blocks(*FROM_CSV, language="yaml")
# The page's limit in bytes per second. nftables admits a burst of as many bytes again.
RATE = 1250 * 1024


def load(cluster, table):
    cluster.spoil()
    cluster.everywhere(f"nft -f - <<END\n{table}END")


def received_rate(customer, seconds=3):
    """Send a customer datagrams from the vendor, faster than the limit. Return the bytes per second that arrive."""
    payload, arrived = bytes(1400), 0
    with udp_socket("vendor") as sender, udp_socket(customer) as receiver:
        receiver.bind((ADDRESSES[customer], 9000))
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            sender.sendto(payload, (ADDRESSES[customer], 9000))
            arrived += len([*waiting(receiver)])
    return arrived * len(payload) / seconds


def tcp_socket(client):
    channel = socket_in(client_netns(client), socket.AF_INET, socket.SOCK_STREAM)
    channel.settimeout(2)
    return channel


def connects(address, port):
    with tcp_socket("vendor") as client:
        return client.connect_ex((address, port)) == 0


@on(KEEPALIVED)
def test_the_customers_come_from_a_csv_file_and_a_deleted_line_removes_one(cluster):
    file = cluster.inventory / "group_vars/customers.csv"
    file.write_text(CUSTOMERS)
    cluster.settings |= yaml.safe_load(VARIABLE)
    for pod in cluster.vips[1:]:
        pod["networks"] = f"{{{{ customers.{pod['name']} }}}}"

    assert set(cluster.run("playbooks/vips.yml").changed.values()) == {0}

    file.write_text(CUSTOMERS.replace("customer2,pod1,172.16.2.0/24\n", ""))
    transit, pod1, _pod2 = cluster.vips
    transit["routes"] = [{**transit["routes"][0], "destination": f"172.16.{number}.0/24"} for number in (1, 3)]
    del pod1["routes"][1]
    cluster.run("playbooks/vips.yml")

    assert reachable() == {path for path in ALLOWED_PATHS if "customer2" not in path}


@on(KEEPALIVED)
def test_a_bandwidth_limit_slows_only_its_customer_and_all_stays_well(cluster):
    load(cluster, LIMIT)

    assert RATE / 2 < received_rate("customer1") < 1.5 * RATE < received_rate("customer2")
    assert "All is well" in cluster.run("playbooks/status.yml").output


@on(KEEPALIVED)
def test_a_forwarded_port_reaches_the_customer_also_after_a_power_cut(cluster):
    with tcp_socket("customer1") as server:
        server.bind((ADDRESSES["customer1"], 443))
        server.listen()
        assert not connects(TRANSIT, 8443)

        load(cluster, FORWARD)

        assert connects(TRANSIT, 8443)
        assert "All is well" in cluster.run("playbooks/status.yml").output
        cluster.cut_the_power()
        wait_until("the port on the new holder", lambda: connects(TRANSIT, 8443))


@on(KEEPALIVED)
def test_a_pods_vip_gets_a_new_address_by_the_steps_of_the_manual(cluster):
    """Follow "Change the address of a VIP" in docs/operations.md."""
    old = cluster.vips[1]
    new = {"name": "pod1b", "address": "10.0.0.10/28"}
    cluster.vips.append(new)
    with without_loss(cluster):
        cluster.run("site.yml")

    new |= {key: old.pop(key) for key in ("routes", "networks", "snat", "isolated")}
    old["state"] = "absent"
    assert "All is well" in cluster.run("site.yml").output

    assert reachable() == ALLOWED_PATHS
    assert ask("customer1", "10.0.0.4") is None
