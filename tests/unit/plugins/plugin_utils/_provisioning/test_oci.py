# SPDX-License-Identifier: GPL-3.0-or-later
"""The options that the OCI modules get for a model."""

from __future__ import annotations

import json
from typing import Any

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.problems import RefusalError
from ansible_collections.cloudvip.ha.plugins.plugin_utils._provisioning.oci.pods import (
    oci_new_addresses,
    oci_new_vnics,
    oci_old_vnics,
)
from ansible_collections.cloudvip.ha.plugins.plugin_utils._provisioning.oci.released import oci_features, oci_statements
from ansible_collections.cloudvip.ha.plugins.plugin_utils._provisioning.oci.requests import (
    oci_foreign_references,
    oci_forwarding_vnics,
    oci_private_ip_requests,
    oci_public_ip_requests,
    oci_route_rules,
    oci_unlisted_vips,
)


def vip(name: str, address: str, state: str = "present") -> dict[str, Any]:
    return {
        "name": name,
        "address": address,
        "prefix": 28,
        "state": state,
        "display_name": f"vrouters-{name}",
        "tags": {"team": "x"},
        "group": "main",
        "public_ip": None,
        "routes": [],
        "subnet_id": None,
        "bindings": {
            node: {"interface": "ens5", "mac": "02:00", "vnic_id": f"vnic-{node}-{name}", "primary": "10.0.0.5"}
            for node in ("vr2", "vr1")
        },
    }


MODEL: dict[str, Any] = {
    "cluster": "vrouters",
    "router": True,
    "nodes": ["vr1", "vr2"],
    "groups": [
        {"name": "main", "preferred_node": None, "vips": [vip("pod1", "10.0.0.4")]},
        {"name": "other", "preferred_node": None, "vips": [vip("pod2", "10.0.0.36")]},
    ],
    "absent": [vip("old", "10.0.0.9", "absent")],
}


def test_a_private_ip_request_lists_the_vnics_in_the_order_of_the_nodes() -> None:
    assert oci_private_ip_requests(MODEL)[0] == {
        "address": "10.0.0.4",
        "vnic_ids": ["vnic-vr1-pod1", "vnic-vr2-pod1"],
        "subnet_id": None,
        "state": "present",
        "display_name": "vrouters-pod1",
        "tags": {"team": "x"},
        "label": "cloudvip_vips (pod1).address",
    }


def test_a_private_ip_request_has_a_subnet_id_if_the_subnet_of_one_of_its_vnics_is_known() -> None:
    known = {"vnic-vr2-pod1": {"subnet_id": "subnet-pod1"}, "vnic-vr1-other": {"subnet_id": "subnet-other"}}

    assert [r["subnet_id"] for r in oci_private_ip_requests(MODEL, vnics=known)] == ["subnet-pod1", None, None]


def test_the_request_to_delete_a_vips_private_ip_omits_a_node_whose_vnic_is_already_detached() -> None:
    gone = vip("old", "10.0.0.9", "absent")
    del gone["bindings"]["vr1"]

    assert oci_private_ip_requests({**MODEL, "absent": [gone]}, "absent")[0]["vnic_ids"] == ["vnic-vr2-old"]


def test_the_private_ip_of_a_removed_customer_subnet_without_vnics_is_looked_up_by_subnet_id() -> None:
    pods = [{**vip("pod3", "10.0.0.68", "absent"), "subnet_id": "ocid1.subnet.pod3"}]
    (with_vnics,) = oci_private_ip_requests({**MODEL, "absent": pods}, "absent")
    pods[0]["bindings"] = {}
    (without,) = oci_private_ip_requests({**MODEL, "absent": pods}, "absent")

    assert with_vnics["subnet_id"] is None
    assert (without["subnet_id"], without["vnic_ids"]) == ("ocid1.subnet.pod3", [])
    assert "10.0.0.68" not in [r["address"] for r in oci_private_ip_requests({**MODEL, "absent": pods})]


@pytest.mark.parametrize(
    ("state", "addresses"),
    [
        (None, ["10.0.0.4", "10.0.0.36", "10.0.0.9"]),
        ("present", ["10.0.0.4", "10.0.0.36"]),
        ("absent", ["10.0.0.9"]),
    ],
)
def test_private_ip_requests_can_be_filtered_by_state(state: str | None, addresses: list[str]) -> None:
    assert [r["address"] for r in oci_private_ip_requests(MODEL, state)] == addresses


def test_an_unknown_state_is_refused() -> None:
    with pytest.raises(RefusalError, match="state = 'gone': expected present, absent"):
        oci_private_ip_requests(MODEL, "gone")


def one(state: str = "present", **properties: Any) -> dict[str, Any]:
    """A model with one VIP of these properties."""
    pod1 = {**vip("pod1", "10.0.0.4", state), **properties}
    groups = [{"name": "main", "preferred_node": None, "vips": [pod1] if state == "present" else []}]
    return {**MODEL, "groups": groups, "absent": [pod1] if state == "absent" else []}


@pytest.mark.parametrize("state", ["present", "absent"])
def test_a_public_ip_request_is_made_only_for_a_vip_that_sets_public_ip(state: str) -> None:
    private_ips = {"10.0.0.4": {"id": "ocid1.privateip.x", "subnet_id": "ocid1.subnet.x"}}

    found = oci_public_ip_requests(one(state, public_ip=True), private_ips, state)

    assert found == [
        {
            "private_ip_id": "ocid1.privateip.x",
            "subnet_id": "ocid1.subnet.x",
            "display_name": "vrouters-pod1",
            "tags": {"team": "x"},
            "state": state,
            "label": "cloudvip_vips (pod1).public_ip",
        }
    ]
    assert oci_public_ip_requests(MODEL, private_ips, state) == []
    (refused,) = oci_public_ip_requests(one(state, public_ip=False), private_ips, state)
    assert refused["state"] == "absent"
    assert oci_public_ip_requests(one(state, public_ip=False), {}, state) == []


def test_the_public_ip_of_a_removed_vip_is_never_looked_up_by_its_name_alone() -> None:
    assert oci_public_ip_requests(one("absent", public_ip=True), {}, "absent") == []
    assert oci_public_ip_requests(one(public_ip=True), {"10.0.0.4": {"id": None}}, "present") != []


ROUTES = [{"route_table_id": "t1", "destination": "192.0.2.0/24"}, {"route_table_id": "t2", "destination": "0.0.0.0/0"}]


def test_route_rules_are_grouped_by_their_table() -> None:
    found = oci_route_rules(one(routes=ROUTES), {"10.0.0.4": {"id": "ocid1.privateip.x"}}, "present")

    rule = {"private_ip_id": "ocid1.privateip.x", "description": "vrouters-pod1", "state": "present"}
    assert found == {
        "t1": [{"destination": "192.0.2.0/24", **rule}],
        "t2": [{"destination": "0.0.0.0/0", **rule}],
    }


def test_a_route_rule_has_no_target_id_if_its_private_ip_is_only_predicted() -> None:
    found = oci_route_rules(one(routes=ROUTES[:1]), {"10.0.0.4": {"id": None}}, "present")

    assert found["t1"][0]["private_ip_id"] is None


def test_no_route_rule_is_removed_for_an_absent_vip_whose_private_ip_does_not_exist() -> None:
    assert oci_route_rules(one("absent", routes=ROUTES), {}, "absent") == {}


@pytest.mark.parametrize(("vnic_id", "theirs"), [(None, False), ("vnic-vr1-pod1", False), ("vnic-other", True)])
def test_the_routes_and_public_ip_of_a_private_ip_on_a_foreign_vnic_are_kept(vnic_id: str | None, theirs: bool) -> None:
    model = one("absent", public_ip=True, routes=ROUTES)
    found = {"10.0.0.4": {"id": "ocid1.privateip.x", "vnic_id": vnic_id}}

    assert (oci_public_ip_requests(model, found, "absent") == []) is theirs
    assert (oci_route_rules(model, found, "absent") == {}) is theirs


def facts(**cidrs: list[str]) -> dict[str, Any]:
    """Return the facts of nodes that each have one VNIC in each of their given subnets."""
    return {
        node: {
            "instance_id": f"instance-{node}",
            "vnics": [
                {
                    "vnic_id": f"vnic-{node}-{cidr}",
                    "mac": "02:00:17:00:00:01",
                    "private_ip": cidr.replace("0/", "5/").split("/")[0],
                    "subnet_cidr": cidr,
                    "virtual_router_ip": "10.0.0.1",
                    "interface": "ens5",
                }
                for cidr in cidrs_of
            ],
        }
        for node, cidrs_of in cidrs.items()
    }


POD = {"name": "pod3", "address": "10.0.0.68", "prefix": 28, "subnet_id": "ocid1.subnet.pod3"}


def test_a_vnic_is_attached_only_to_nodes_that_have_none_in_a_customer_subnet() -> None:
    found = oci_new_vnics([POD], "vrouters", facts(vr1=["10.0.0.0/28", "10.0.0.64/28"], vr2=["10.0.0.0/28"]))

    assert found == [
        {
            "instance_id": "instance-vr2",
            "subnet_id": "ocid1.subnet.pod3",
            "display_name": "vrouters-net.pod3",
            "state": "present",
            "label": "cloudvip_pods (pod3) on vr2",
            "vip": "10.0.0.68",
        }
    ]


@pytest.mark.parametrize(
    "written",
    [
        {"pod3": {"address": "10.0.0.68", "subnet_id": POD["subnet_id"]}},
        json.dumps([POD]),
        [{**POD, "name": "Pod3", "address": " 10.0.0.68/28", "state": "Present"}, {**POD, "state": "Absent"}],
    ],
    ids=["by name", "JSON in an INI inventory", "upper case and blanks"],
)
def test_every_spelling_of_a_cloudvip_pods_entry_gives_the_same_vnics_and_address(written: object) -> None:
    inputs = ("vrouters", facts(vr1=["10.0.0.0/28"]))

    assert oci_new_vnics(written, *inputs) == oci_new_vnics([POD], *inputs)
    assert oci_new_addresses(written, *inputs) == oci_new_addresses([POD], *inputs)


def test_the_vip_of_a_new_customer_subnet_is_reserved_before_a_new_vnic_can_get_that_address() -> None:
    settled = {**POD, "name": "pod1", "address": "10.0.0.4", "subnet_id": "ocid1.subnet.pod1"}

    found = oci_new_addresses(
        [settled, POD], "vrouters", facts(vr1=["10.0.0.0/28", "10.0.0.64/28"], vr2=["10.0.0.0/28"])
    )

    assert found == [
        {
            "address": "10.0.0.68",
            "subnet_id": "ocid1.subnet.pod3",
            "vnic_ids": ["vnic-vr1-10.0.0.64/28"],
            "display_name": "vrouters-pod3",
            "tags": {},
            "label": "cloudvip_pods (pod3).address",
        }
    ]


def test_two_cloudvip_pods_entries_in_one_subnet_share_a_vnic_and_one_with_state_absent_gets_none() -> None:
    again = {**POD, "name": "pod4", "address": "10.0.0.69"}
    pods = [POD, again, {**POD, "subnet_id": "ocid1.subnet.other", "state": "absent"}]

    assert [a["label"] for a in oci_new_vnics(pods, "vrouters", facts(vr1=[]))] == ["cloudvip_pods (pod3) on vr1"]


def test_the_vnics_in_a_removed_customer_subnet_are_detached_unless_another_vip_needs_them() -> None:
    gone = {**vip("pod3", "10.0.0.68", "absent"), "subnet_id": "ocid1.subnet.pod3"}
    vnics = facts(vr1=[], vr2=[])

    found = oci_old_vnics({**MODEL, "absent": [gone, vip("plain", "10.0.0.9", "absent")]}, vnics)

    assert [(a["instance_id"], a["display_name"], a["state"]) for a in found] == [
        ("instance-vr2", "vrouters-net.pod3", "absent"),
        ("instance-vr1", "vrouters-net.pod3", "absent"),
    ]
    assert len(oci_old_vnics({**MODEL, "absent": [gone, {**gone, "name": "pod4"}]}, vnics)) == 2
    shared = {**gone, "bindings": MODEL["groups"][0]["vips"][0]["bindings"]}
    assert oci_old_vnics({**MODEL, "absent": [shared]}, vnics) == []


def test_only_a_router_cluster_gets_the_source_destination_check_disabled_on_its_vips_vnics() -> None:
    assert oci_forwarding_vnics(MODEL) == ["vnic-vr1-pod1", "vnic-vr1-pod2", "vnic-vr2-pod1", "vnic-vr2-pod2"]
    assert oci_forwarding_vnics({**MODEL, "router": False}) == []


def test_statements_have_a_placeholder_for_a_dynamic_group_that_does_not_exist_yet() -> None:
    assert all("id (known when the dynamic group exists) to" in s for s in oci_statements(None, "ocid1.compartment"))


def test_iam_policy_statements_cover_only_the_requested_features_and_unknown_features_are_refused() -> None:
    found = oci_statements("ocid1.group", "ocid1.compartment", ["ipv6"])

    verbs = [s.removeprefix("allow dynamic-group id ocid1.group to ").split(" in ")[0] for s in found]
    assert verbs == ["use vnics", "manage ipv6s", "inspect subnets"]
    with pytest.raises(
        RefusalError, match=r"features = \['flying'\]: expected some of \['fence', 'ipv6', 'move', 'notify'\]"
    ):
        oci_statements("ocid1.group", "ocid1.compartment", ["move", "flying"])


def test_the_whole_verbs_option_gives_iam_statements_without_a_where_clause() -> None:
    assert oci_statements("g", "c", ["move"], whole_verbs=True) == [
        "allow dynamic-group id g to use private-ips in compartment id c",
        "allow dynamic-group id g to use vnics in compartment id c",
    ]


def test_a_vip_in_oci_but_not_in_the_inventory_is_reported_with_the_yaml_line_that_deletes_it() -> None:
    fact = {"vnic_id": "v", "mac": "m", "private_ip": "192.0.2.11", "subnet_cidr": "192.0.2.0/24"}
    vnics = [{**fact, "virtual_router_ip": "192.0.2.1", "interface": "ens3"}]
    found = {"192.0.2.50": {"display_name": "web-shop"}, "198.51.100.1": {"display_name": "web-far"}}

    assert oci_unlisted_vips(found, "web", vnics) == [
        "- {name: shop, address: '192.0.2.50', prefix: 24, state: absent}"
    ]
    assert oci_unlisted_vips({}, "web", []) == []


@pytest.mark.parametrize(
    ("addresses", "features"),
    [
        ([], ["move"]),
        (["10.0.0.4"], ["move"]),
        (["2001:db8::4"], ["ipv6"]),
        (["10.0.0.4", "2001:db8::4"], ["move", "ipv6"]),
    ],
)
def test_the_iam_policy_covers_ipv4_or_ipv6_according_to_the_vips_address_families(
    addresses: list[str], features: list[str]
) -> None:
    vips = [vip(f"v{n}", address) for n, address in enumerate(addresses)]

    assert oci_features({**MODEL, "groups": [{"name": "main", "vips": vips}], "absent": []}) == features


def test_only_foreign_routes_and_public_ips_block_the_deletion_of_a_vip() -> None:
    route = {"route_table_id": "ocid1.routetable.x", "destination": "192.0.2.0/24"}
    model = one("absent", public_ip=True, routes=[route])
    rule = {"id": "ocid1.routetable.x", "name": "192.0.2.0/24", "text": "the rule"}
    public_ip = {"id": "ocid1.publicip.x", "name": "vrouters-pod1", "text": "the public IP"}
    others = [{**rule, "name": "0.0.0.0/0", "text": "a rule"}, {**public_ip, "name": "front", "text": "a public IP"}]

    def found(*references: dict[str, str]) -> list[str]:
        return oci_foreign_references(model, {"10.0.0.4": {"id": "x", "vnic_id": None, "references": references}})

    assert found(rule, public_ip) == []
    model["absent"][0].update(public_ip=False, routes=[])
    model["groups"][0]["vips"] = [{**vip("heir", "10.0.0.5"), "routes": [route]}]
    assert found(rule, public_ip) == []
    assert found(rule, *others, public_ip) == [
        "cloudvip_vips (pod1).address = '10.0.0.4': expected nothing else to refer to it; it is used by a rule, "
        "a public IP. Remove that first"
    ]
    assert oci_foreign_references(model, {}) == []
