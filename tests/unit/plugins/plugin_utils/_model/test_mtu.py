# SPDX-License-Identifier: GPL-3.0-or-later
"""The key `mtu`: from the inventory to a node's configuration, and the values that are refused."""

import json

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._network.persistence import Persistence
from ansible_collections.cloudvip.ha.plugins.plugin_utils._agent.bindings import configured_interfaces
from ansible_collections.cloudvip.ha.plugins.plugin_utils._agent.generation import next_generation
from ansible_collections.cloudvip.ha.plugins.plugin_utils._agent.link_limits import mtu_problems
from ansible_collections.cloudvip.ha.plugins.plugin_utils._agent.site import agent_fingerprint
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.settings import Settings
from ansible_collections.cloudvip.ha.plugins.plugin_utils._inventory.review import review
from ansible_collections.cloudvip.ha.plugins.plugin_utils._run.changes import changes

from tests.unit.plugins.models import installed
from tests.unit.plugins.plugin_utils._agent.test_transient_interfaces import MAC, OWN, VIP, fact_of, host

BACK = {"name": "back", "address": f"{VIP}/24"}
OTHER = {"name": "other", "address": "10.0.5.10/24"}
MANAGED = host(persistence=Persistence())


def reviewed(vips, cloud="none", node=MANAGED, **settings):
    facts = {name: fact_of(node, cloud) for name in ("n1", "n2")}
    facts["n2"]["vnics"][0]["private_ip"] = "10.0.3.6"
    return review(vips, Settings("web", list(facts), facts, cloud=cloud, **settings))


def configured(vips, cloud, node):
    return configured_interfaces(reviewed(vips, cloud, node)["model"], "n1", fact_of(node, cloud)["vnics"])


@pytest.mark.parametrize("cloud", ["oci", "aws", "openstack", "none"])
def test_one_vip_sets_the_mtu_of_an_interface_that_a_network_manager_configures(cloud):
    config = configured([{**BACK, "mtu": "1400"}, OTHER], cloud, MANAGED)

    assert (config["mtus"], config["interfaces"]) == ({OWN: 1400}, [])
    assert "mtus" not in configured([{**BACK, "mtu": 1400, "state": "absent"}, OTHER], cloud, MANAGED)


def test_both_keys_of_the_configuration_that_have_the_mtu_of_an_own_interface_agree():
    config = configured([{**BACK, "mtu": 1400}], "oci", host())

    assert config["mtus"] == {each["address"]: each["mtu"] for each in config["interfaces"]} == {OWN: 1400}


@pytest.mark.parametrize("cloud", ["oci", "aws", "openstack"])
def test_an_interface_that_cloudvip_configures_gets_its_former_mtu_back_when_the_key_is_deleted(cloud):
    node, found = host(), []
    for keys in ({"mtu": 1400}, {"mtu": 1300}, {}):
        (entry,) = configured([{**BACK, **keys}], cloud, node)["interfaces"]
        node = host(configured={MAC: entry}, tables={MAC: entry["table"]}, mtus={"ens5": entry["mtu"]})
        found.append(entry["mtu"])

    assert found == [1400, 1300, 1500]


@pytest.mark.parametrize(("cloud", "largest"), [("oci", 9000), ("aws", 9001), ("openstack", 65535), ("none", 65535)])
def test_an_mtu_lies_between_the_minimum_of_ipv6_and_the_maximum_of_the_cloud(cloud, largest):
    for mtu in (1280, largest):
        assert reviewed([{**BACK, "mtu": mtu}], cloud)["problems"] == []
    for mtu in (0, 1279, largest + 1, 1500.5, True, "jumbo", [1500]):
        (problem,) = reviewed([{**BACK, "mtu": mtu}], cloud)["problems"]
        assert problem.startswith("cloudvip_vips[0] (back).mtu = ")
        assert f"from 1280, the minimum of IPv6, to {largest}" in problem


def test_two_mtus_for_one_interface_are_refused():
    def problems(**other):
        return reviewed([{**BACK, "mtu": 1500}, {**OTHER, **other}])["problems"]

    assert problems(mtu=1500) == problems(mtu=1400, state="absent") == []
    assert problems(mtu=1400) == [
        "cloudvip_vips[1] (other).mtu = 1400: expected 1500 as for back, which is on the same interface"
    ]


@pytest.mark.parametrize(("subnet", "count"), [(7, 1), (8, 0)])
def test_two_mtus_for_one_new_customer_subnet_are_refused_before_its_vnics_are_attached(subnet, count):
    pods = [
        {"name": name, "address": f"10.0.{n}.{last}/24", "subnet_id": f"ocid1.subnet.oc1..{n}", "mtu": mtu}
        for name, n, last, mtu in (("one", 7, 9, 1500), ("two", subnet, 10, 1400))
    ]

    assert len(reviewed([BACK], "oci", pods=pods, predicted=True)["problems"]) == count


def test_an_mtu_for_the_primary_interface_is_refused_with_a_remedy():
    (problem,) = reviewed([{"name": "front", "address": "10.0.3.9/24", "mtu": 1500}])["problems"]

    assert "ens3 is the nodes' primary interface" in problem
    assert "Set its MTU in the nodes' network configuration" in problem


BRIDGE = {"ifname": "ens5", "linkinfo": {"info_kind": "bridge"}}
GUEST = {"ifname": "vnet0", "master": "ens5", "linkinfo": {"info_kind": "tun"}}


@pytest.mark.parametrize("mtu", [1400, 9000])
def test_a_parent_and_its_vlan_can_be_changed_in_one_run(mtu):
    links = [{"ifname": "ens5", "mtu": 1500}, {"ifname": "ens5.9", "link": "ens5", "mtu": 1500}]
    vips = [{"name": each["ifname"], "mtu": mtu, "bindings": {"n1": {"interface": each["ifname"]}}} for each in links]

    assert mtu_problems({"groups": [{"vips": vips}]}, "n1", json.dumps(links)) == []


@pytest.mark.parametrize(
    ("links", "expected"),
    [
        ([], ""),
        ([{"ifname": "ens5", "mtu": 1500, "max_mtu": 0}], ""),
        ([{"ifname": "ens5", "mtu": 1500, "max_mtu": 2000}], ""),
        ([{"ifname": "ens5", "mtu": 1500, "max_mtu": 1999}], "at most 1999, the limit of ens5 on n1"),
        (
            [{"ifname": "ens5", "link": "bond0"}, {"ifname": "bond0", "mtu": 1500}],
            "at most 1500, the limit of ens5 on n1",
        ),
        ([{"ifname": "ens5", "link": "v", "linkinfo": {"info_kind": "veth"}}, {"ifname": "v", "mtu": 1500}], ""),
        ([{"ifname": "ens5"}, {"ifname": "ens5.9", "link": "ens5", "mtu": 2000}], ""),
        ([{"ifname": "ens5"}, {"ifname": "ens5.9", "link": "ens5", "mtu": 9000}], "at least 9000, the MTU of ens5.9"),
        ([BRIDGE, {"ifname": "eth0", "master": "ens5", "mtu": 1500}, GUEST | {"mtu": 9000}], "at most 1500"),
        ([BRIDGE, {"ifname": "eth0", "master": "ens5", "mtu": 9000}, GUEST | {"mtu": 1500}], ""),
    ],
)
def test_an_mtu_that_the_interface_cannot_take_is_refused(links, expected):
    problems = mtu_problems(reviewed([{**BACK, "mtu": 2000}])["model"], "n1", json.dumps(links))

    assert [expected in each and each.startswith("cloudvip_vips (back).mtu") for each in problems] == [True] * bool(
        expected
    )


def test_an_mtu_change_appears_in_the_run_summary_and_increments_the_config_generation_number():
    plain, narrow = (reviewed([{**BACK, **keys}])["model"] for keys in ({}, {"mtu": 1400}))

    def summary(before, after):
        return changes(after, {"n1": installed(before, "n1")}, agent_fingerprint())

    assert summary(plain, narrow) == ["web: VIP back: mtu none → 1400"]
    assert summary(narrow, plain) == ["web: VIP back: mtu 1400 → none"]
    assert next_generation(narrow, [next_generation(plain, [])])["number"] == 2
