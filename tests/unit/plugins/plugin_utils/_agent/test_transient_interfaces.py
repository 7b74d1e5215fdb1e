# SPDX-License-Identifier: GPL-3.0-or-later
"""The run's plan for an interface whose address would not be restored after a reboot."""

import json

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._network import instance_metadata, l2
from ansible_collections.cloudvip.ha.plugins.module_utils._network.host import Host
from ansible_collections.cloudvip.ha.plugins.module_utils._network.persistence import Persistence
from ansible_collections.cloudvip.ha.plugins.plugin_utils._agent import network
from ansible_collections.cloudvip.ha.plugins.plugin_utils._agent.bindings import configured_interfaces
from ansible_collections.cloudvip.ha.plugins.plugin_utils._run.changes import changes

OWN, VIP, MAC = "10.0.5.5", "10.0.5.9", "02:00:17:00:00:05"
NONE, POD = frozenset(), frozenset({"ens5"})


def host(*further, routes=(), connected=NONE, **fields):
    """Return a node whose ens5 was given its address by hand. The subnet of ensN is 10.0.N.0/24."""
    by_hand = frozenset({OWN, *further})
    addresses = {f"ens{n}": {a for a in ("10.0.3.5", *by_hand) if a.startswith(f"10.0.{n}.")} for n in (3, 5)}
    plain = Host({"02:00:17:00:00:03": "ens3", MAC: "ens5"}, addresses, {}, {}, [], {}, NONE, {}, "ens3", NONE, NONE)
    persistence = Persistence(by_hand, by_hand, connected, {"ens5": routes})
    return plain._replace(**{"persistence": persistence, "mtus": {"ens5": 1500}, **fields})


def fact_of(node, cloud):
    networks = [(mac, name, f"10.0.{name[-1]}") for mac, name in node.interfaces.items()]
    if cloud in ("oci", "aws"):
        keys = ("vnicId", "macAddr", "privateIp", "subnetCidrBlock", "virtualRouterIp")
        entries = [dict(zip(keys, (mac, mac, f"{n}.5", f"{n}.0/24", f"{n}.1"), strict=True)) for mac, _, n in networks]
        return {"vnics": [instance_metadata.interface_fact(entry, node) for entry in entries]}
    address = {"family": "inet", "prefixlen": 24, "scope": "global"}
    links = [
        {"ifname": name, "address": mac, "link_type": "ether", "addr_info": [{**address, "local": f"{n}.5"}]}
        for mac, name, n in networks
    ]
    return l2.gather(node, lambda argv: json.dumps(links if "address" in argv else []), cloud == "openstack")


class Plan:
    def __init__(self, node, cloud="oci", vips=(VIP,)):
        bindings = {"n1": {"vnic_id": MAC, "interface": "ens5"}}
        bound = [{"name": "shop", "address": vip, "prefix": 24, "bindings": bindings} for vip in vips]
        model = {"cluster": "web", "nodes": ["n1"], "engine": "pacemaker", "profile": "fast", "router": False}
        model |= {"cloud": cloud, "interfaces": {"n1": "ens3"}, "groups": [{"name": "main", "vips": bound}]}
        model["addresses"] = {"n1": "10.0.3.5"}
        fact = fact_of(node, cloud)
        self.configured = configured_interfaces(model, "n1", fact["vnics"])["interfaces"]
        self.changes = [line for line in changes(model, {"n1": fact}, "") if "interface" in line]
        self.warnings = list(network.reboot_warnings(model, "n1", fact))
        self.needs_ocid = network.needs_ocid(model, "n1", fact)


@pytest.mark.parametrize("cloud", ["oci", "aws", "openstack"])
@pytest.mark.parametrize("served", [NONE, {MAC}], ids=["first run", "running cluster"])
def test_in_a_cloud_cloudvip_adopts_an_interface_whose_address_a_reboot_would_lose_and_keeps_its_mtu(cloud, served):
    first = Plan(host(served=served), cloud)

    (entry,) = first.configured
    assert (entry["address"], entry["mtu"], entry["vips"]) == (OWN, 1500, [VIP])
    assert (first.changes, first.warnings) == (["web: interface ens5 of n1 now configured by cloudvip"], [])

    second = Plan(host(configured={MAC: entry}, tables={MAC: entry["table"]}, mtus={"ens5": 1400}), cloud)
    assert (second.configured, second.changes, second.warnings) == ([entry], [], [])


@pytest.mark.parametrize("cloud", ["oci", "aws", "openstack", "none"])
def test_an_interface_that_the_boot_configures_is_left_alone(cloud):
    plan = Plan(host(persistence=Persistence()), cloud)

    assert (plan.configured, plan.changes, plan.warnings) == ([], [], [])


@pytest.mark.parametrize(
    "arguments",
    [(host(), "none"), (host(), "oci", [VIP, "2001:db8::9"]), (host(VIP, connected=POD),)],
    ids=["a plain network", "an IPv6 VIP", "NetworkManager would remove a served VIP"],
)
def test_a_run_warns_of_an_address_that_a_reboot_would_lose_if_cloudvip_cannot_adopt_its_interface(arguments):
    plan = Plan(*arguments)

    (warning,) = plan.warnings
    assert f"After a reboot, ens5 of n1 would lack the address {OWN}." in warning
    assert (plan.configured, plan.changes) == ([], [])


def test_cloudvip_adopts_an_interface_without_vips_whose_network_profile_does_not_start_at_boot():
    assert [entry["address"] for entry in Plan(host(connected=POD)).configured] == [OWN]


def test_taking_over_an_interface_warns_of_the_addresses_and_routes_that_a_reboot_would_lose():
    (warning,) = Plan(host("10.0.5.77", VIP, routes=["198.51.100.0/24"])).warnings

    assert "would lack the address 10.0.5.77, the route to 198.51.100.0/24." in warning


@pytest.mark.parametrize(
    ("further", "vips", "is_taken_over", "needs_ocid"),
    [
        pytest.param([], [VIP], True, False, id="only the primary address"),
        pytest.param([VIP], [VIP], True, False, id="a VIP that is served already"),
        pytest.param([], [], False, True, id="an interface without VIPs"),
        pytest.param(["10.0.3.77"], [VIP], True, True, id="a secondary IP on the primary VNIC"),
        pytest.param(["10.0.5.77"], [VIP], False, True, id="a secondary IP beside the VIP"),
    ],
)
def test_ocid_keeps_configuring_vnics_while_an_address_depends_on_it(further, vips, is_taken_over, needs_ocid):
    plan = Plan(host(*further, left_to_ocid=POD), vips=vips)

    assert (bool(plan.configured), plan.needs_ocid, plan.warnings) == (is_taken_over, needs_ocid, [])
