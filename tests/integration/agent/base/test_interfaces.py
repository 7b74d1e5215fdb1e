# SPDX-License-Identifier: GPL-3.0-or-later
"""The agent configures interfaces, routes and routing rules in a real kernel."""

from __future__ import annotations

import json

from ansible_collections.cloudvip.ha.plugins.module_utils._network.host import tables_by_source
from cloudvip.base.interfaces import (
    VipInterface,
)

from tests.unit.agent.base.test_interfaces import ALL, POD2, PROGRAM, in_namespaces

SCRIPT = """
set -e
ip link set lo up
ip link add ens7 address 02:00:17:00:00:07 type veth peer name fabric
ip link set fabric up
ip address add 10.0.2.9/32 dev ens7 noprefixroute
ip address add 192.0.2.77/32 dev ens7
exec "$@"
"""


def test_an_interface_is_configured_and_removed_and_other_addresses_on_it_survive() -> None:

    applied, routes, configured, connected, in_use, removed, left, rules = in_namespaces(
        SCRIPT, PROGRAM, json.dumps(POD2)
    )

    assert applied == [ALL, []]
    assert [(route["gateway"], route["dev"]) for route in routes] == [("10.0.2.1", "ens7")] * 2
    assert configured == ["10.0.2.5/28", "10.0.2.9/32", "192.0.2.77/32"]
    # Forwarded packets for the subnet use the main table.
    assert "dev ens7" in connected
    assert in_use[0] == []
    # The playbook recognises by this rule that the agent configures the interface, and by its absence that it has
    # stopped.
    assert tables_by_source(in_use[1])["10.0.2.5"] == 7000
    assert tables_by_source(rules) == {}
    assert [bool(lines) for lines in removed] == [True, False]
    assert left == ["192.0.2.77/32"]


# A server whose second VNIC already has its address from another program, and a Docker bridge.
SERVER = """
set -e
ip link set lo up
for n in 3 5; do
  ip link add ens$n address 02:00:17:00:00:0$n mtu 1500 type veth peer name fabric$n
  ip link set ens$n up
  ip link set fabric$n up
  ip address add 10.0.$n.5/24 dev ens$n
done
ip route add default via 10.0.3.1
ip link add docker0 type bridge
ip link set docker0 up
ip address add 172.17.0.1/16 dev docker0
ip address add 10.0.5.9/32 dev ens5 noprefixroute
ip address add 2001:db8:5::9/128 dev ens5 nodad noprefixroute
ip -6 route add default via fe80::1 dev ens3
exec "$@"
"""
WAYS = """
import json, subprocess, sys
from cloudvip.base.clock import Clock
from cloudvip.base.interfaces import InterfaceConfigurator, VipInterface

def ways():
    found = []
    for target in ("198.51.100.1", "10.0.3.77", "10.0.5.77", "172.17.0.2", "2001:db8:ffff::1"):
        source = "2001:db8:5::9" if ":" in target else "10.0.5.9"
        (way,) = json.loads(subprocess.check_output(["ip", "-json", "route", "get", target, "from", source]))
        found.append(way["dev"])
    return found

def addresses():
    links = json.loads(subprocess.check_output(["ip", "-json", "-4", "address"]))
    return [(link["ifname"], link["mtu"], link["addr_info"]) for link in links]

vnics, interfaces = [VipInterface(*entry) for entry in json.loads(sys.argv[1])], InterfaceConfigurator(Clock())
before = [ways(), addresses()]
applied = [interfaces.apply(vnics, 0) for _ in range(2)]
after = [ways(), addresses()]
gone = [interfaces.apply([], 0)]
subprocess.check_call("ip address del 10.0.5.9/32 dev ens5; ip address del 2001:db8:5::9/128 dev ens5", shell=True)
gone += [interfaces.apply([], 0) for _ in range(2)]
left = [subprocess.check_output(["ip", family, "rule"]).decode() for family in ("-4", "-6")]
print(json.dumps([before, applied, after, gone, left]))
"""


def test_a_vips_replies_leave_by_its_vnic_although_another_program_has_configured_that_vnic() -> None:
    """Replies into the cloud ignore the main table. Replies to the node's local networks keep their routes."""
    vnics = [
        VipInterface("02:00:17:00:00:03", "10.0.3.5", 24, "10.0.3.1", 7000, (), None),
        VipInterface(
            "02:00:17:00:00:05", "10.0.5.5", 24, "10.0.5.1", 7001, ("10.0.5.9", "2001:db8:5::9"), None,
            ("2001:db8:5::/64", "fe80::1"),
        ),
    ]  # fmt: skip

    before, applied, after, gone, left = in_namespaces(SERVER, WAYS, json.dumps(vnics))

    assert before[0] == ["ens3", "ens3", "ens5", "docker0", "ens3"]
    assert after[0] == ["ens5", "ens5", "ens5", "docker0", "ens5"]
    # The agent leaves the addresses and the MTU of such an interface alone.
    assert after[1] == before[1]
    assert [bool(lines) for lines in applied] == [True, False]
    # Routes and rules stay while the VIP is on the interface, and are removed after it has gone.
    assert [any("route" in line or "rule" in line for line in lines) for lines in gone] == [False, True, False]
    assert not any("700" in rules or "699" in rules for rules in left)


ROUTER = """
import json, subprocess, sys
from cloudvip.base.clock import Clock
from cloudvip.base.interfaces import InterfaceConfigurator, VipInterface

def ip(line):
    return json.loads(subprocess.check_output(["ip", "-json", "-4", *line.split()]) or "[]")

def ways(source):
    return [ip(f"route get {client} from {source}")[0]["dev"] for client in ("10.9.9.9", "10.0.5.77", "198.51.100.1")]

pod, interfaces = VipInterface(*json.loads(sys.argv[1])), InterfaceConfigurator(Clock())
interfaces.apply([pod._replace(via_main_table=())], 0)
interfaces.apply([pod], 0)
found = {"vip": ways("10.0.5.9"), "own": ways("10.0.5.5"), "while held": interfaces.apply([], 0)}
ip("address delete 10.0.5.9/32 dev ens5")
# The owner's copy of the VIP needs none of our routes and rules.
ip("address add 10.0.5.9/32 dev lo")
interfaces.apply([], 0)
left = [each["local"] for each in ip("address show dev ens5")[0]["addr_info"]]
print(json.dumps({**found, "left": [*left, *interfaces.read([]).routes, *interfaces.read([]).rules]}))
"""


def test_a_routers_vip_replies_to_the_configured_networks_through_the_main_routing_table():
    pod = VipInterface("02:00:17:00:00:05", "10.0.5.5", 24, "10.0.5.1", 7000, ("10.0.5.9",), 1500)

    found = in_namespaces(SERVER, ROUTER, json.dumps(pod._replace(via_main_table=("10.0.0.0/8", "203.0.113.7/32"))))

    assert found == {"vip": ["ens3", "ens5", "ens5"], "own": ["ens5"] * 3, "while held": [], "left": ["10.0.5.5"]}
