# SPDX-License-Identifier: GPL-3.0-or-later
"""Validation of the VIP list and the settings, and the cluster model built from them."""

from __future__ import annotations

import re
from typing import Any

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.problems import RefusalError
from ansible_collections.cloudvip.ha.plugins.plugin_utils._inventory.clusters import cluster_of
from ansible_collections.cloudvip.ha.plugins.plugin_utils._inventory.review import virtual_routers
from ansible_collections.cloudvip.ha.plugins.plugin_utils._model.settings import VARIABLES

from tests.unit.interpreter import ROOT
from tests.unit.plugins.models import vip_model, vip_problems

NODES = ["vr1", "vr2", "vr3"]
SUBNETS = {
    "ens3": ("172.20.136.128/28", "172.20.136.129", ["172.20.136.131", "172.20.136.132", "172.20.136.133"]),
    "ens5": ("10.0.0.0/28", "10.0.0.1", ["10.0.0.5", "10.0.0.6", "10.0.0.7"]),
    "ens6": ("10.0.0.32/28", "10.0.0.33", ["10.0.0.37", "10.0.0.38", "10.0.0.39"]),
}
TRANSIT = {"name": "transit", "address": "172.20.136.140", "prefix": 28}
POD1 = {"name": "pod1", "address": "10.0.0.4", "prefix": 28}
POD2 = {"name": "pod2", "address": "10.0.0.36", "prefix": 28}
IPV6 = {"name": "six", "address": "2001:db8:0:a02::9", "prefix": 64}
SUBNET = "ocid1.subnet.x"
ROUTE = {"route_table_id": "ocid1.routetable.x", "destination": "192.0.2.0/24"}
# A POD for which no node has a VNIC yet.
POD3 = {"name": "pod3", "address": "10.0.0.68", "prefix": 28, "subnet_id": SUBNET}


def vnics() -> dict[str, Any]:
    """Return the result of vnic_facts for each node."""
    return {
        node: {
            "vnics": [
                {
                    "vnic_id": f"ocid1.vnic.{node}.{interface}",
                    "mac": f"02:00:17:00:0{index}:{interface[-1]:0>2}",
                    "private_ip": primaries[index],
                    "subnet_cidr": cidr,
                    "virtual_router_ip": gateway,
                    "interface": interface,
                    "ipv6_subnet_cidr": "2001:db8:0:a02::/64" if interface == "ens5" else None,
                    "addressed": True,
                    "owned": False,
                }
                for interface, (cidr, gateway, primaries) in SUBNETS.items()
            ],
            "tenancy_id": "ocid1.tenancy.x",
            "region": "eu-frankfurt-1",
        }
        for index, node in enumerate(NODES)
    }


def model(*vips: object, **inputs: Any) -> dict[str, Any]:
    return vip_model(list(vips), **{"cluster": "vrouters", "nodes": NODES, "vnics": vnics(), **inputs})


def problems(*vips: object, **inputs: Any) -> list[str]:
    return vip_problems(list(vips), **{"cluster": "vrouters", "nodes": NODES, "vnics": vnics(), **inputs})


def test_a_vip_is_bound_to_the_interface_whose_subnet_holds_it() -> None:
    (group,) = model(POD1)["groups"]

    assert group["vips"][0]["bindings"]["vr2"] == {
        "interface": "ens5",
        "mac": "02:00:17:00:01:05",
        "vnic_id": "ocid1.vnic.vr2.ens5",
        "primary": "10.0.0.6",
    }
    assert list(group["vips"][0]["bindings"]) == NODES


def test_defaults_are_filled_in() -> None:
    built = model(TRANSIT)

    assert built["groups"][0]["name"] == "main"
    assert built["groups"][0]["preferred_node"] is None
    vip = {key: value for key, value in built["groups"][0]["vips"][0].items() if key != "bindings"}
    assert vip == {
        "name": "transit",
        "address": "172.20.136.140",
        "prefix": 28,
        "state": "present",
        "display_name": "vrouters-transit",
        "tags": {},
        "public_ip": None,
        "subnet_id": None,
        "routes": [],
        "group": "main",
    }
    assert built["addresses"] == {"vr1": "172.20.136.131", "vr2": "172.20.136.132", "vr3": "172.20.136.133"}
    assert built["cluster"] == "vrouters"


def test_the_model_has_the_interfaces_checks_and_router_id_that_keepalived_needs() -> None:
    built = model(TRANSIT, engine="keepalived", checks=[{"name": "web", "type": "tcp", "port": 80}])

    assert built["engine"] == "keepalived"
    assert built["interfaces"] == dict.fromkeys(NODES, "ens3")
    assert [check["name"] for check in built["checks"]] == ["web"]
    assert built["groups"][0]["virtual_router_id"] == 91


def router_ids(*vips: object, **inputs: Any) -> dict[str, int]:
    built = model(*vips, **{"engine": "keepalived", **inputs})
    return {group["name"]: group["virtual_router_id"] for group in built["groups"]}


def test_a_group_keeps_its_virtual_router_id_when_other_groups_are_added() -> None:
    alone = router_ids(POD1)
    among_others = router_ids({**TRANSIT, "group": "a"}, POD1, {**POD2, "group": "b"})

    assert among_others["main"] == alone["main"]
    assert len(set(among_others.values())) == 3
    assert router_ids(POD1, cluster="other") != alone
    assert all(1 <= router_ids({**POD1, "group": f"g{i}"})[f"g{i}"] <= 255 for i in range(600))


def test_an_explicit_virtual_router_id_replaces_the_derived_one() -> None:
    ids = router_ids(POD1, {**POD2, "group": "b"}, virtual_router_ids={"b": "255"})

    assert ids == {"main": 91, "b": 255}


def test_two_groups_of_a_cluster_do_not_share_a_virtual_router_id() -> None:
    vips = [POD1, {**POD2, "group": "b"}]
    (found,) = problems(*vips, engine="keepalived", virtual_router_ids={"b": 91}, vnics=None)

    assert found == (
        "cloudvip_virtual_router_ids.b = 91: expected an id of its own: group 'main' has this one; "
        "write cloudvip_virtual_router_ids: {b: 1}"
    )


def test_the_remedy_for_several_equal_virtual_router_ids_ends_all_of_them_and_keeps_the_users_other_ids() -> None:
    vips = [{**POD1, "name": f"v{i}", "address": f"10.0.{i}.4", "group": f"g{i}"} for i in range(40)]

    found = problems(*vips, engine="keepalived", vnics=None, virtual_router_ids={"g0": 1})

    assert len(found) > 1
    (remedy,) = {problem.partition("write cloudvip_virtual_router_ids: ")[2] for problem in found}
    ids = {group: int(number) for group, number in re.findall(r"(\w+): (\d+)", remedy)}
    assert ids["g0"] == 1
    assert problems(*vips, engine="keepalived", vnics=None, virtual_router_ids=ids) == []


def test_derived_virtual_router_ids_that_collide_are_refused() -> None:
    # 256 groups cannot all have different IDs from 1 to 255.
    vips = [{**POD1, "name": f"v{i}", "address": f"10.0.{i}.4", "group": f"g{i}"} for i in range(256)]

    found = problems(*vips, engine="keepalived", vnics=None)

    assert found
    assert all("expected an id of its own: group 'g" in problem for problem in found)


def test_vrrp_router_id_conflicts_are_also_found_for_a_customer_subnet_without_vnics_yet() -> None:
    inputs = {"pods": [{**POD3, "group": "b"}], "predicted": True, "virtual_router_ids": {"b": 91}}

    (found,) = problems(POD1, engine="keepalived", **inputs)

    assert "expected an id of its own: group 'main' has this one" in found


@pytest.mark.parametrize(
    ("ids", "expected"),
    [
        (
            {"maan": 5},
            "cloudvip_virtual_router_ids.maan = 5: expected one of the groups main, old (did you mean 'main'?)",
        ),
        ({"main": 256}, "cloudvip_virtual_router_ids.main = 256: expected a whole number from 1 to 255"),
        ({"main": 0}, "cloudvip_virtual_router_ids.main = 0: expected a whole number from 1 to 255"),
    ],
)
def test_a_bad_virtual_router_id_is_refused(ids: dict[str, Any], expected: str) -> None:
    vips = [POD1, {**POD2, "group": "old", "state": "absent"}]

    assert problems(*vips, engine="keepalived", virtual_router_ids=ids) == [expected]
    assert problems(*vips, virtual_router_ids=ids) == [expected]


@pytest.mark.parametrize("ids", [None, {"old": 91}])
def test_the_virtual_router_id_of_a_removed_group_causes_no_conflict(ids: dict[str, Any] | None) -> None:
    vips = [POD1, {**POD2, "group": "old", "state": "absent"}]

    assert router_ids(*vips, virtual_router_ids=ids) == {"main": 91}


def test_an_invalid_vip_causes_no_second_error_for_the_router_id_of_its_group() -> None:
    bad = {**POD2, "group": "b", "prefix": 99}

    (found,) = problems(POD1, bad, engine="keepalived", virtual_router_ids={"b": 5})

    assert "prefix = 99" in found


def test_the_vrrp_router_ids_of_all_vip_groups_are_listed_including_those_without_vnics_yet() -> None:
    vips = [TRANSIT, {**POD1, "group": "b", "preferred_node": "vr2"}]
    pods, ids = [{**POD3, "group": "c"}], {"b": 5}

    named = virtual_routers(vips, "vrouters", vnics(), pods, ids)

    assert named["ids"].pop("c") not in (91, 5)
    assert named["ids"] == router_ids(*vips, virtual_router_ids=ids)
    place = {"tenancy_id": "ocid1.tenancy.x", "region": "eu-frankfurt-1", "subnet_cidr": "172.20.136.128/28"}
    assert named["vnics"] == [{**place, "private_ip": address} for address in SUBNETS["ens3"][2]]


def test_keepalived_needs_the_primary_interface_of_every_node() -> None:
    facts = vnics()
    facts["vr3"]["vnics"][0]["interface"] = None

    (found,) = problems(POD1, vnics=facts, engine="keepalived")

    assert found == (
        "The node vr3 has no interface with the MAC address 02:00:17:00:02:03 of "
        "ocid1.vnic.vr3.ens3: expected one for keepalived, which talks to the other nodes there"
    )
    assert problems(POD1, vnics=facts) == []


@pytest.mark.parametrize(
    ("vips", "router"),
    [
        ([TRANSIT, POD1], True),
        ([TRANSIT], False),
        ([TRANSIT, {**TRANSIT, "name": "second", "address": "172.20.136.141"}], False),
        ([TRANSIT, {**POD1, "group": "other"}], False),
        ([TRANSIT, {**POD1, "state": "absent"}], False),
        ([{**TRANSIT, "routes": [ROUTE]}], True),
        ([TRANSIT, {**POD1, "routes": [ROUTE], "state": "absent"}], False),
    ],
)
def test_a_cluster_is_a_router_if_a_vip_group_spans_several_subnets_or_a_vip_has_routes(
    vips: list[dict[str, Any]], router: bool
) -> None:
    assert model(*vips)["router"] is router


def test_vip_groups_keep_the_order_in_which_they_first_appear_in_cloudvip_vips() -> None:
    built = model({**POD2, "group": "zulu"}, {**POD1, "group": "alpha"}, {**TRANSIT, "group": "zulu"})

    assert [(group["name"], [vip["name"] for vip in group["vips"]]) for group in built["groups"]] == [
        ("zulu", ["pod2", "transit"]),
        ("alpha", ["pod1"]),
    ]


@pytest.mark.parametrize(
    ("index", "values", "refused"),
    [
        (1, {"addressed": False}, True),
        (1, {"owned": True}, True),
        (2, {"addressed": False}, False),
        (0, {"addressed": False, "ipv6_subnet_cidr": "2001:db8:0:a02::/64"}, False),
    ],
    ids=["nothing configures it", "cloudvip does already", "another interface", "the primary one"],
)
@pytest.mark.parametrize("predicted", [False, True])
def test_an_ipv6_vip_is_refused_on_an_interface_that_cloudvip_itself_would_have_to_configure(
    index: int, values: dict[str, Any], refused: bool, predicted: bool
) -> None:
    facts = vnics()
    facts["vr2"]["vnics"][index].update(values)
    if index == 0:
        del facts["vr2"]["vnics"][1]

    found = problems(IPV6, vnics=facts, predicted=predicted)

    expected = (
        "cloudvip_vips[0] (six).address = '2001:db8:0:a02::9': expected an interface that something else "
        "configures: cloudvip configures ens5 of vr2 itself, which it can for IPv4 only"
    )
    assert found == [expected] * refused
    assert problems(TRANSIT, {**IPV6, "state": "absent"}, vnics=facts, predicted=predicted) == []


def test_an_ipv6_customer_subnet_is_refused_if_a_node_has_no_vnic_in_it_yet() -> None:
    facts, pod = vnics(), {**IPV6, "subnet_id": SUBNET}
    assert problems(TRANSIT, pods=[pod], predicted=True) == []
    del facts["vr3"]["vnics"][1]

    (found,) = problems(TRANSIT, vnics=facts, pods=[pod], predicted=True)

    assert found.startswith(
        "cloudvip_pods[0] (six).address = '2001:db8:0:a02::9': expected an address in a subnet of vr3"
    )
    assert found.endswith("cloudvip attaches and configures interfaces for IPv4 only")
    assert problems(TRANSIT, vnics=facts, pods=[{**pod, "state": "absent"}], predicted=True) == []


@pytest.mark.parametrize(
    ("vips", "router"),
    [
        ([POD1, IPV6], False),
        ([TRANSIT, POD1, IPV6], True),
        ([POD1, IPV6, {**IPV6, "name": "seven", "address": "2001:db8:0:a06::9"}], False),
    ],
)
def test_ipv6_vips_in_other_subnets_do_not_make_the_cluster_a_router(vips: list[dict[str, Any]], router: bool) -> None:
    facts = vnics()
    for node in NODES:
        facts[node]["vnics"][2]["ipv6_subnet_cidr"] = "2001:db8:0:a06::/64"

    assert model(*vips, vnics=facts)["router"] is router


def test_a_route_destination_that_appears_twice_in_one_table_is_refused() -> None:
    (found,) = problems({**POD1, "routes": [ROUTE]}, {**POD2, "routes": [ROUTE]})

    assert found == (
        "cloudvip_vips[1] (pod2).routes = '192.0.2.0/24 in ocid1.routetable.x': "
        "expected one VIP per table and destination: cloudvip_vips[0] (pod1) has this one"
    )
    (twice,) = problems({**POD1, "routes": [ROUTE, ROUTE]})
    assert twice.endswith("expected one VIP per table and destination: cloudvip_vips[0] (pod1) has this one")


def test_two_vips_with_public_ips_cannot_share_a_display_name() -> None:
    shown = {"display_name": "web", "public_ip": True}
    (found,) = problems({**POD1, **shown}, {**POD2, **shown})

    assert found.startswith("cloudvip_vips[1] (pod2).display_name = 'web': expected a name of its own")
    assert problems({**POD1, "display_name": "web"}, {**POD2, **shown}) == []


def test_an_entry_of_cloudvip_pods_becomes_a_vip_of_the_model() -> None:
    built = model(TRANSIT, pods=[{**POD1, "subnet_id": SUBNET}])

    assert [vip["name"] for vip in built["groups"][0]["vips"]] == ["transit", "pod1"]
    assert model(pods=[{**POD1, "subnet_id": SUBNET}])["groups"]


@pytest.mark.parametrize(
    ("pods", "expected"),
    [
        ([POD1], "cloudvip_pods[0] (pod1).subnet_id is not set: expected the OCID of the POD's subnet"),
        ([{**POD3, "subnet_id": "pod3"}], "cloudvip_pods[0] (pod3).subnet_id = 'pod3': expected the OCID of the POD's"),
        ("pod3", "cloudvip_pods = 'pod3': expected a list of PODs, each with name, address, prefix and subnet_id"),
        ([{**POD3, "name": "transit"}], "cloudvip_pods[0] (transit).name = 'transit': expected a name of its own"),
        ([POD3], "cloudvip_pods[0] (pod3).address = '10.0.0.68': expected an address in a subnet of vr1"),
    ],
)
def test_an_invalid_entry_of_cloudvip_pods_is_refused(pods: object, expected: str) -> None:
    found = problems(TRANSIT, pods=pods)

    assert any(problem.startswith(expected) for problem in found), found


def test_check_mode_omits_the_vip_of_a_customer_subnet_in_which_no_node_has_a_vnic_yet() -> None:
    built = model(TRANSIT, pods=[POD3], predicted=True)

    assert [vip["name"] for vip in built["groups"][0]["vips"]] == ["transit"]


def test_check_mode_keeps_the_vip_of_a_customer_subnet_in_which_only_a_new_node_lacks_a_vnic() -> None:
    facts, pods = vnics(), [{**POD1, "subnet_id": SUBNET}]
    del facts["vr3"]["vnics"][1]

    (group,) = model(TRANSIT, vnics=facts, pods=pods, predicted=True)["groups"]

    assert [(vip["name"], list(vip["bindings"])) for vip in group["vips"]] == [("transit", NODES), ("pod1", NODES[:2])]
    (problem,) = problems(TRANSIT, vnics=facts, pods=pods)
    assert "(pod1).address = '10.0.0.4': expected an address in a subnet of vr3" in problem


@pytest.mark.parametrize("predicted", [False, True])
def test_a_removed_customer_subnet_without_vnics_is_still_listed_so_that_its_private_ip_is_deleted(
    predicted: bool,
) -> None:
    (gone,) = model(TRANSIT, pods=[{**POD3, "state": "absent"}], predicted=predicted)["absent"]

    assert (gone["name"], gone["subnet_id"], gone["bindings"]) == ("pod3", SUBNET, {})


def test_the_node_facts_saved_in_config_json_omit_the_vnics_of_a_customer_subnet_being_removed() -> None:
    pods, detached = [{**POD1, "subnet_id": SUBNET, "state": "absent"}], vnics()
    for fact in detached.values():
        del fact["vnics"][1]
    beside = {**POD1, "name": "beside", "address": "10.0.0.12"}

    assert model(TRANSIT, pods=pods)["members"] == model(TRANSIT, vnics=detached)["members"]
    assert model(TRANSIT, beside, pods=pods)["members"] == model(TRANSIT)["members"]


def test_removing_a_customer_subnet_continues_on_the_nodes_that_still_have_a_vnic_in_it() -> None:
    facts = vnics()
    del facts["vr1"]["vnics"][1]

    (gone,) = model(TRANSIT, vnics=facts, pods=[{**POD1, "subnet_id": SUBNET, "state": "absent"}])["absent"]

    assert set(gone["bindings"]) == {"vr2", "vr3"}


@pytest.mark.parametrize(
    ("vip", "expected"),
    [
        ("pod1", "cloudvip_vips[0] = 'pod1': expected a mapping"),
        ({**POD1, "adress": "10.0.0.9"}, "(pod1).adress = '10.0.0.9': there is no such key (did you mean 'address'?)"),
        ({"name": "pod1", "address": "10.0.0.4"}, "(pod1).prefix is not set: expected the prefix length"),
        ({**POD1, "name": None}, "cloudvip_vips[0].name is not set: expected a name of its own"),
        ({**POD1, "name": "Pod 1"}, "(Pod 1).name = 'Pod 1': expected a lower-case letter"),
        ({**POD1, "name": "p" * 33}, "expected a lower-case letter, then up to 31"),
        ({**POD1, "group": "1st"}, "(pod1).group = '1st': expected a lower-case letter"),
        ({**POD1, "address": "10.0.0.300"}, "(pod1).address = '10.0.0.300': expected an IPv4 or IPv6 address"),
        ({**POD1, "prefix": "x"}, "(pod1).prefix = 'x': expected the prefix length"),
        ({**POD1, "prefix": True}, "(pod1).prefix = true: expected the prefix length"),
        ({**POD1, "prefix": 31}, "(pod1).prefix = 31: expected the prefix length"),
        ({**POD1, "state": "gone"}, "(pod1).state = 'gone': expected present or absent"),
        ({**POD1, "tags": {"cost.center": "1"}}, "(pod1).tags.cost.center = '1': expected a key without dots"),
        ({**POD1, "public_ip": "203.0.113.9"}, "(pod1).public_ip = '203.0.113.9': expected true or false: the cloud"),
        ({**IPV6, "public_ip": True}, "(six).public_ip = true: expected false: an IPv6 address needs no other one"),
        (
            {**IPV6, "routes": [{**ROUTE, "destination": "::/0"}]},
            "destination: '::/0'}]: expected []: a route for IPv6 cannot lead to an address",
        ),
        ({**IPV6, "prefix": 80}, "(six).prefix = 80: expected 64, the prefix length of 2001:db8:0:a02::/64"),
        ({**IPV6, "address": "2001:db8:0:a02::"}, "this one is the network address"),
        ({**IPV6, "address": "2001:db8::9"}, "expected an address in a subnet of vr1, vr2, vr3: 2001:db8:0:a02::/64"),
        (
            {**POD1, "subnet_id": SUBNET},
            "(pod1).subnet_id = 'ocid1.subnet.x': there is no such key; known are name, address",
        ),
        ({**POD1, "routes": "all"}, "(pod1).routes = 'all': expected a list of rules, each with route_table_id and"),
        ({**POD1, "routes": ["all"]}, "(pod1).routes[0] = 'all': expected a mapping with the keys route_table_id and"),
        (
            {**POD1, "routes": [{"destination": "0.0.0.0/0"}]},
            "(pod1).routes[0].route_table_id is not set: expected the ID of a route table",
        ),
        (
            {**POD1, "routes": [{**ROUTE, "destination": "::/0"}]},
            "(pod1).routes[0].destination = '::/0': expected an IPv4 network",
        ),
        ({**POD1, "preferred_node": "vr9"}, "(pod1).preferred_node = 'vr9': expected one of the nodes vr1, vr2, vr3"),
        ({**POD1, "interface": "ens3"}, "(pod1).interface = 'ens3': expected ens5, the interface of vr1, vr2, vr3"),
        ({**POD1, "interface": ""}, "(pod1).interface = '': expected a text"),
        ({**POD1, "tags": "network"}, "(pod1).tags = 'network': expected a mapping, such as {team: network}"),
        (
            {**POD1, "address": "10.0.0.0"},
            "'10.0.0.0': expected a free host address of 10.0.0.0/28: this one is",
        ),
        ({**POD1, "address": "10.0.0.15"}, "this one is the broadcast address"),
        ({**POD1, "address": "10.0.0.1"}, "this one is the gateway"),
        (
            {**POD1, "address": "10.0.0.7"},
            "'10.0.0.7': expected an address that no node has for itself: this one is vr3's",
        ),
        (
            {**POD1, "address": "CHANGE_ME_ADDRESS"},
            "(pod1).address = 'CHANGE_ME_ADDRESS': expected a value of",
        ),
        ({**POD1, "tags": {"team": "<your team>"}}, "(pod1).tags.team = '<your team>': expected a value of your own"),
    ],
)
def test_a_bad_vip_is_refused_with_its_name_value_and_expectation(vip: object, expected: str) -> None:
    found = problems(vip)

    assert any(expected in problem for problem in found), found


def test_a_value_that_merely_contains_change_me_inside_a_word_is_not_a_placeholder() -> None:
    assert problems({**POD1, "tags": {"service": "exchange-messaging"}}) == []


def test_a_placeholder_is_reported_once_and_not_also_as_an_invalid_value() -> None:
    assert len(problems({**POD1, "address": "CHANGE_ME", "preferred_node": "CHANGE_ME"})) == 2


def test_an_empty_cloudvip_vips_is_refused() -> None:
    (found,) = problems()

    assert found.startswith("cloudvip_vips = []: expected at least one VIP")


def test_names_and_addresses_are_unique() -> None:
    found = problems(POD1, {**POD2, "name": "pod1"}, {**POD1, "name": "third", "state": "absent"})

    assert found == [
        "cloudvip_vips[1] (pod1).name = 'pod1': expected a name of its own: cloudvip_vips[0] (pod1) has this one",
        "cloudvip_vips[2] (third).address = '10.0.0.4': expected an address of its own: "
        "cloudvip_vips[0] (pod1) has this one",
    ]


def test_a_group_cannot_prefer_two_nodes() -> None:
    (found,) = problems({**POD1, "preferred_node": "vr1"}, {**POD2, "preferred_node": "vr2"})

    assert "(pod2).preferred_node = 'vr2': expected 'vr1' as for the other VIPs of group 'main'" in found


@pytest.mark.parametrize(
    ("inputs", "expected"),
    [
        ({"engine": "pacemakr"}, "cloudvip_engine = 'pacemakr': expected pacemaker or keepalived or external"),
        ({"cloud": "gcp"}, "cloudvip_cloud = 'gcp': expected oci or openstack or aws or command or none"),
        ({"profile": "quick"}, "cloudvip_profile = 'quick': expected fast or balanced or tolerant"),
        ({"fencing": "ipmi"}, "cloudvip_fencing = 'ipmi': expected none or oci or openstack"),
        (
            {"fencing": "openstack", "fencing_cloud": "x"},
            "cloudvip_fencing = 'openstack': expected none, as the cluster is not in OpenStack",
        ),
        (
            {"fencing": "openstack", "cloud": "openstack"},
            "See docs/fencing.md#the-credential-in-openstack",
        ),
        ({"fencing_cloud": "x"}, "cloudvip_fencing_cloud = 'x': expected cloudvip_fencing: openstack beside it"),
        (
            {"fencing": "oci", "cloud": "none"},
            "cloudvip_fencing = 'oci': expected none, as the cluster is not in Oracle",
        ),
        (
            {"fencing": "oci", "engine": "keepalived"},
            "cloudvip_fencing = 'oci': expected none, as only Pacemaker fences",
        ),
        ({"fencing": "oci", "fencing_tag": "web"}, "cloudvip_fencing_tag = 'web': expected a defined tag"),
        ({"quorum_device": "vr1"}, "cloudvip_quorum_device = 'vr1': expected a host outside of the cluster"),
        ({"quorum_device": "qd1"}, "cloudvip_quorum_device = 'qd1': expected none, as 3 nodes cannot split"),
        ({"quorum_device": ["qd1"]}, "cloudvip_quorum_device = ['qd1']: expected the name of one host"),
        (
            {"quorum_device": "qd1", "engine": "keepalived"},
            "cloudvip_quorum_device = 'qd1': expected none, as only Pacemaker has a quorum",
        ),
        ({"fencing_tag": "a.b=c"}, "cloudvip_fencing_tag = 'a.b=c': expected cloudvip_fencing: oci beside it"),
        ({"cluster": "my cluster"}, "The cluster is called 'my cluster', by its group"),
        ({"nodes": [f"n{i}" for i in range(17)]}, "expected 2 to 16 nodes"),
        ({"nodes": ["vr1", "a b"]}, "The host 'a b' is a node: expected a name of letters"),
        ({"checks": [{"name": "web", "type": "tcp"}]}, "cloudvip_checks[0] (web).port is not set: expected a whole"),
        (
            {"engine": "keepalived", "virtual_router_ids": [51]},
            "cloudvip_virtual_router_ids = [51]: expected a mapping of VIP groups to whole numbers",
        ),
        (
            {"engine": "external", "checks": [{"name": "web", "type": "tcp", "port": 80}]},
            "cloudvip_checks: expected none, as cloudvip_engine is external",
        ),
        (
            {"engine": "external", "services": [{"name": "web", "unit": "nginx"}]},
            "cloudvip_services: expected none, as cloudvip_elector is empty",
        ),
        ({"settings": {"cloudvip_x": ["ok", {"y": "CHANGE_ME"}]}}, "cloudvip_x[1].y = 'CHANGE_ME': expected a value"),
    ],
)
def test_bad_settings_are_refused_without_asking_a_node(inputs: dict[str, Any], expected: str) -> None:
    found = problems(POD1, **{"vnics": None, **inputs})

    assert len(found) == 1
    assert found[0].startswith(expected) or expected in found[0]


def test_a_node_without_facts_is_reported() -> None:
    asked = {**vnics(), "vr2": None}

    assert any("The node vr2 was not asked" in problem for problem in problems(POD1, vnics=asked))


def test_a_vip_needs_the_interface_key_if_a_node_has_two_vnics_in_its_subnet() -> None:
    facts = vnics()
    for node in NODES:
        facts[node]["vnics"].append({**facts[node]["vnics"][1], "interface": "ens7", "private_ip": "10.0.0.9"})

    found = problems(POD1, vnics=facts)

    assert found == [
        "cloudvip_vips[0] (pod1).interface is not set: "
        "expected ens5 or ens7, as several interfaces of vr1, vr2, vr3 are in the subnet of 10.0.0.4"
    ]
    assert model({**POD1, "interface": "ens7"}, vnics=facts)["groups"][0]["vips"][0]["bindings"]["vr1"][
        "interface"
    ] == ("ens7")


def test_a_vnic_without_a_linux_interface_is_named() -> None:
    facts = vnics()
    facts["vr3"]["vnics"][1]["interface"] = None

    (found,) = problems(POD1, vnics=facts)

    assert found.startswith(
        "The node vr3 has no interface with the MAC address 02:00:17:00:02:05 of ocid1.vnic.vr3.ens5"
    )
    assert found.endswith("expected one for cloudvip_vips[0] (pod1)")


def many(count: int) -> list[dict[str, Any]]:
    return [{"name": f"v{i}", "address": f"10.1.0.{i + 20}", "prefix": 24} for i in range(count)]


@pytest.mark.parametrize(("count", "refused"), [(64, False), (65, True)])
def test_a_vnic_holds_at_most_64_vips(count: int, refused: bool) -> None:
    facts = vnics()
    for index, node in enumerate(NODES):
        network = {"subnet_cidr": "10.1.0.0/24", "virtual_router_ip": "10.1.0.1", "private_ip": f"10.1.0.{index + 2}"}
        facts[node]["vnics"] = [{**facts[node]["vnics"][0], **network}]

    found = problems(*many(count), vnics=facts)

    assert bool(found) is refused
    assert (
        found
        == ["The cluster has 65 VIPs in 10.1.0.0/24: expected at most 64, all that one interface can hold"] * refused
    )


@pytest.mark.parametrize(("count", "refused"), [(32, False), (33, True)])
def test_a_vnic_holds_at_most_32_ipv6_vips(count: int, refused: bool) -> None:
    found = problems(*({**IPV6, "name": f"v{i}", "address": f"2001:db8:0:a02::{i + 9:x}"} for i in range(count)))

    assert bool(found) is refused
    assert all("has 33 VIPs in 2001:db8:0:a02::/64: expected at most 32" in problem for problem in found)


def test_all_problems_are_raised_at_once() -> None:
    with pytest.raises(RefusalError) as error:
        model({**POD1, "prefix": 99}, {**POD2, "bogus": 1}, engine="x")

    assert all(part in str(error.value) for part in ("3 problems", "prefix = 99", "bogus = 1", "cloudvip_engine = 'x'"))


def test_without_node_facts_the_cluster_model_has_no_vip_interfaces_or_node_addresses() -> None:
    built = model(TRANSIT, vnics=None)

    assert built["groups"][0]["vips"][0]["bindings"] == {}
    assert built["addresses"] == {}


GROUPS = {"all": ["a", "b", "c", "x"], "cloudvip": ["a", "b", "c"], "one": ["a", "b"], "two": ["c"], "wide": ["a", "x"]}


def test_inventory_groups_that_the_playbooks_create_are_not_taken_for_clusters() -> None:
    made = ["cloudvip_serving", "cloudvip_leaving"]

    assert cluster_of(["all", "cloudvip", "one", "wide", *made], {**GROUPS, **{name: ["a"] for name in made}}) == "one"


@pytest.mark.parametrize(
    ("group_names", "expected"),
    [(["cloudvip", "one", "two"], "['one', 'two']"), (["cloudvip"], "one group below 'cloudvip'")],
)
def test_a_host_of_several_clusters_or_none_is_refused(group_names: list[str], expected: str) -> None:
    with pytest.raises(RefusalError) as error:
        cluster_of(group_names, GROUPS)

    assert expected in str(error.value)


def plain_network() -> dict[str, Any]:
    """The facts of the nodes in a plain network, one of whose subnets has no router."""
    facts = vnics()
    for fact in facts.values():
        for vnic in fact["vnics"]:
            vnic.update(vnic_id=vnic["mac"], virtual_router_ip=None, addressed=True)
    return facts


@pytest.mark.parametrize(
    ("extra", "expected"),
    [
        (
            {"public_ip": True},
            "public_ip = true: expected nothing, as this key is not supported with cloudvip_cloud: none",
        ),
        ({"tags": {"team": "net"}}, "tags = {team: 'net'}: expected nothing"),
    ],
)
def test_public_ips_and_tags_are_refused_without_a_cloud(extra: dict[str, Any], expected: str) -> None:
    (found,) = problems({**POD1, **extra}, vnics=plain_network(), cloud="none")

    assert expected in found


def test_cloudvip_pods_is_refused_without_a_cloud() -> None:
    found = problems(POD1, pods=[{**POD1, "name": "new", "subnet_id": SUBNET}], vnics=None, cloud="none")

    assert any(message.startswith("cloudvip_pods = ") and "write cloudvip_vips" in message for message in found)


@pytest.mark.parametrize(
    ("name", "meant"), [("cloudvip_clout", "cloudvip_cloud"), ("cloudvip_check", "cloudvip_checks")]
)
def test_a_misspelt_variable_is_refused(name: str, meant: str) -> None:
    (found,) = problems(POD1, settings={name: "x"})

    assert found == f"{name} = 'x': there is no such variable (did you mean '{meant}'?)"


@pytest.mark.parametrize(
    "settings", [{"cloudvip_site": "x"}, {"cloudvip_vip": "x"}, {"cloudvip_profil": "x", "cloudvip_profile": "fast"}]
)
def test_unknown_cloudvip_variables_are_accepted_unless_they_look_like_a_misspelling(settings: dict[str, str]) -> None:
    assert problems(POD1, settings=settings) == []


@pytest.mark.parametrize(("value", "expected"), [("perhaps", "'perhaps'"), (2, "2")])
def test_a_boolean_setting_that_is_neither_true_nor_false_is_refused(value: object, expected: str) -> None:
    settings = {"cloudvip_metrics": value, "cloudvip_oci_cli": "Yes", "cloudvip_secure_logging": ""}

    assert problems(POD1, settings=settings) == [f"cloudvip_metrics = {expected}: expected true or false"]


def test_every_documented_variable_is_known() -> None:
    reference = (ROOT / "docs/reference.md").read_text(encoding="utf-8")

    assert sorted(VARIABLES) == re.findall(r"^\| `cloudvip_(\w+)` ", reference, re.MULTILINE)


@pytest.mark.parametrize(
    ("counts", "inputs", "refused"),
    [
        ((9, 9), {}, True),
        ((9, 8), {}, False),
        ((9, 9), {"fencing": "none"}, False),
        ((9, 9), {"nodes": NODES}, False),
        ((9, 9), {"quorum_device": "qd1"}, False),
    ],
)
def test_oci_fencing_of_two_nodes_needs_a_vip_that_is_below_the_limit_of_oci_tags(
    counts: tuple[int, int], inputs: dict[str, Any], refused: bool
) -> None:
    vips = [{**v, "tags": {f"t{n}": "x" for n in range(count)}} for v, count in zip((POD1, POD2), counts, strict=True)]

    found = problems(*vips, **{"fencing": "oci", "nodes": NODES[:2], **inputs})

    assert ["expected a VIP with at most 8 tags" in text for text in found] == [True] * refused


@pytest.mark.parametrize(
    ("inputs", "expected"),
    [
        ({"cloud": ["oci"]}, "cloudvip_cloud = ['oci']: expected oci or "),
        ({"fencing": {"oci": True}}, "cloudvip_fencing = {oci: true}: expected none or "),
        ({"nodes": {"vr1": None}}, "Cluster 'vrouters' has one node, vr1: expected 2 to "),
        ({"nodes": 2}, "cloudvip_nodes = 2: expected a list of hosts"),
    ],
)
def test_a_setting_of_the_wrong_type_is_refused(inputs: dict[str, Any], expected: str) -> None:
    assert problems(POD1, **inputs)[0].startswith(expected)


def test_an_interface_without_a_usable_address_is_refused() -> None:
    facts = vnics()
    facts["vr2"]["vnics"][1]["subnet_cidr"] = "<null>"

    (problem,) = problems(POD1, vnics=facts)

    assert problem.startswith("The node vr2 has reported an interface that is not understood: ")
    assert "<null>" in problem


@pytest.mark.parametrize(("name", "most"), [("pods", 256), ("services", 64), ("checks", 32), ("notify", 32)])
def test_a_list_with_too_many_entries_is_refused_with_a_single_error(name: str, most: int) -> None:
    found = problems(POD1, **{name: [{"name": "same"}] * (most + 1)})

    assert found == [f"cloudvip_{name} has {most + 1} entries: expected at most {most}"]


def test_a_thousand_vips_are_accepted_and_no_more() -> None:
    vips = [{"name": f"v{n}", "address": f"10.1.{n // 250}.{n % 250 + 2}/16"} for n in range(1001)]

    assert problems(*vips[:1000], vnics=None, cloud="none") == []
    assert problems(*vips * 60, vnics=None, cloud="none") == ["cloudvip_vips has 60060 entries: expected at most 1000"]


def with_further_blocks() -> dict[str, Any]:
    facts = vnics()
    for fact in facts.values():
        fact["vnics"][0]["further_cidrs"] = ["10.8.0.0/24"]
        fact["vnics"][1]["further_cidrs"] = ["10.9.0.0/24", "2001:db8:9::/64"]
    return facts


@pytest.mark.parametrize(
    ("vip", "interface"),
    [
        ({"address": "10.9.0.9/24"}, "ens5"),
        ({"address": "2001:db8:9::9/64"}, "ens5"),
        ({"address": "10.8.0.9/24", "routes": [ROUTE]}, "ens3"),
    ],
)
def test_a_vip_may_be_in_a_further_block_of_a_subnet(vip: dict[str, Any], interface: str) -> None:
    built = model({"name": "shop", **vip}, vnics=with_further_blocks())

    assert built["groups"][0]["vips"][0]["bindings"]["vr2"]["interface"] == interface
    assert "10.9.0.0/24" in built["members"]["vr2"]["vnics"][1]["further_cidrs"]


@pytest.mark.parametrize(
    ("vip", "expected"),
    [
        ({"address": "10.9.0.1/24"}, "this one is the gateway"),
        ({"address": "10.9.0.9/28"}, "write address: 10.9.0.9/24"),
        ({"address": "10.9.0.9/24", "routes": [ROUTE]}, "expected an address in 10.0.0.0/28"),
        (
            {"address": "10.0.0.4/28", "networks": [{"name": "a", "destination": "192.0.2.0/24", "via": "10.9.0.7"}]},
            "expected a router in 10.0.0.0/28, the subnet",
        ),
    ],
)
def test_what_cannot_work_in_a_further_block_is_refused(vip: dict[str, Any], expected: str) -> None:
    (found,) = problems({"name": "shop", **vip}, vnics=with_further_blocks())

    assert expected in found
