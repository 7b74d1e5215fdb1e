# SPDX-License-Identifier: GPL-3.0-or-later
"""VIPs on interfaces with several subnets, outside of all subnets, and on VLANs."""

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._agent.config import agent_config

from tests.unit.plugins.models import vip_model, vip_problems

WEB = {"name": "web", "address": "10.0.1.50/24"}
SECOND = {"name": "second", "address": "10.0.9.50/24"}
ROUTED = {"name": "routed", "address": "203.0.113.5/32", "interface": "eth0"}
DMZ = {"name": "dmz", "address": "10.0.3.50/24"}


def facts(number, vlan_gateway=None):
    mac = f"02:00:00:00:00:0{number}"
    common = {"vnic_id": mac, "mac": mac, "addressed": True, "owned": False, "table": None}
    others = [f"10.0.9.{number}/24", f"2001:db8:9::{number}/64"]
    return {
        "vnics": [
            {**common, "interface": name, "private_ip": f"{net}.{number}", "subnet_cidr": f"{net}.0/24", **more}
            for name, net, more in (
                ("eth0", "10.0.1", {"virtual_router_ip": "10.0.1.254", "other_addresses": others}),
                ("eth0.3", "10.0.3", {"virtual_router_ip": vlan_gateway}),
            )
        ]
    }


def inputs(cloud="none", **more):
    return {
        "cluster": "lan",
        "nodes": ["n1", "n2"],
        "cloud": cloud,
        "vnics": {f"n{n}": facts(n, **more) for n in (1, 2)},
    }


def config(*vips, **more):
    return agent_config(vip_model(list(vips), **inputs(**more)), "n1", facts(1, **more)["vnics"])


def test_vips_in_an_interfaces_additional_subnets_or_in_no_subnet_do_not_make_the_cluster_a_router():
    found = config(WEB, SECOND, ROUTED, {"name": "six", "address": "2001:db8:9::50/64"})

    assert {(vip["interface"], vip["primary"]) for vip in found["groups"]["main"]["vips"]} == {("eth0", "10.0.1.1")}
    assert not found["router"]
    assert config(WEB, DMZ)["router"]


@pytest.mark.parametrize(
    ("vip", "cloud", "expected"),
    [
        ({**ROUTED, "interface": None}, "none", "10.0.9.0/24, 10.0.3.0/24. If your network routes this address"),
        ({**ROUTED, "interface": "eht0"}, "none", "an interface of n1, n2 that has an address: eth0 or eth0.3"),
        ({**DMZ, "interface": "eth0"}, "none", "eth0.3, the interface of n1, n2 in the subnet of 10.0.3.50"),
        ({**SECOND, "address": "10.0.9.50/32"}, "none", "write address: 10.0.9.50/24"),
        ({**SECOND, "address": "10.0.9.2/24"}, "none", "this one is n2's"),
        ({**ROUTED, "address": "203.0.113.5/24"}, "openstack", "an address in a subnet of n1, n2"),
    ],
)
def test_a_vip_that_fits_no_interface_is_refused_with_a_remedy(vip, cloud, expected):
    (problem,) = vip_problems([vip], **inputs(cloud))

    assert expected in problem


def test_changing_the_interface_of_a_vip_outside_all_subnets_changes_its_vip_groups_revision_hash():
    before, after = config(ROUTED), config({**ROUTED, "interface": "eth0.3"})

    assert before["groups"]["main"]["revision"] != after["groups"]["main"]["revision"]


def test_a_vip_on_a_vlan_with_its_own_gateway_replies_through_that_gateway():
    vips = WEB, {**DMZ, "group": "dmz"}

    shared = config(*vips, vlan_gateway="10.0.3.254")["shared_interfaces"]

    assert {entry["gateway"]: entry["vips"] for entry in shared} == {
        "10.0.1.254": ["10.0.1.50"],
        "10.0.3.254": ["10.0.3.50"],
    }
    assert config(*vips)["shared_interfaces"] == []


def test_naming_an_interface_does_not_permit_a_vip_whose_subnet_only_some_nodes_have():
    given = inputs()
    del given["vnics"]["n2"]["vnics"][0]["other_addresses"]

    (problem,) = vip_problems([{**SECOND, "interface": "eth0"}], **given)

    assert problem.endswith("only n1 can serve this one")
