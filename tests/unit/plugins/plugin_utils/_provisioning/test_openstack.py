# SPDX-License-Identifier: GPL-3.0-or-later
"""The options that the OpenStack modules get for a model."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.problems import RefusalError
from ansible_collections.cloudvip.ha.plugins.plugin_utils._inventory.review import vip_model
from ansible_collections.cloudvip.ha.plugins.plugin_utils._provisioning.openstack.failures import openstack_failures
from ansible_collections.cloudvip.ha.plugins.plugin_utils._provisioning.openstack.released import (
    openstack_model,
    openstack_needed,
    openstack_requests,
    openstack_unlisted_vips,
)

SHOP: dict[str, Any] = {"name": "shop", "address": "192.0.2.50", "prefix": 24}
OLD: dict[str, Any] = {"name": "old", "address": "192.0.2.51", "prefix": 24, "state": "absent"}


def fact(number: int) -> dict[str, Any]:
    """What a node says of itself."""
    vnic = {
        "vnic_id": f"fa:16:3e:00:00:0{number}",
        "mac": f"fa:16:3e:00:00:0{number}",
        "private_ip": f"192.0.2.1{number}",
        "subnet_cidr": "192.0.2.0/24",
        "virtual_router_ip": "192.0.2.1",
        "interface": "eth0",
    }
    return {"instance_id": f"server-{number}", "tenancy_id": "project", "region": "", "vnics": [vnic]}


VNICS = {"web1": fact(1), "web2": fact(2)}
PORTS = [
    {"instance_id": f"server-{n}", "address": f"192.0.2.1{n}", "mac_address": f"fa:16:3e:00:00:0{n}"} for n in (1, 2)
]


def model(*vips: dict[str, Any]) -> dict[str, Any]:
    return vip_model(list(vips), cluster="web", nodes=list(VNICS), vnics=VNICS, cloud="openstack")


def test_a_vip_is_requested_as_an_address_pair_on_the_ports_of_all_nodes() -> None:
    wanted = openstack_requests(model(SHOP, OLD), VNICS, "present")

    assert [(pair["address"], pair["ports"]) for pair in wanted["pairs"]] == [("192.0.2.50", PORTS)]
    assert wanted["members"] == PORTS


@pytest.mark.parametrize(("given", "name"), [({}, None), ({"display_name": "front door"}, "front door")])
def test_a_user_created_neutron_port_keeps_its_name_unless_the_vip_sets_a_display_name(
    given: dict[str, str], name: str | None
) -> None:
    (vip,) = openstack_requests(model({**SHOP, **given}), VNICS)["vips"]

    assert vip["display_name"] == name


@pytest.mark.parametrize(
    ("vip", "wanted"),
    [
        (SHOP, []),
        ({**SHOP, "public_ip": True}, [("port-1", "present")]),
        ({**SHOP, "public_ip": False}, [("port-1", "absent")]),
        ({**SHOP, "public_ip": True, "state": "absent"}, [("port-1", "absent")]),
    ],
)
def test_a_floating_ip_is_left_alone_unless_the_vip_sets_public_ip(
    vip: dict[str, Any], wanted: list[tuple[str, str]]
) -> None:
    found = openstack_requests(model(vip), VNICS, ports={"192.0.2.50": {"id": "port-1"}})["floating_ips"]

    assert [(entry["port_id"], entry["state"]) for entry in found] == wanted


def test_a_misspelt_state_is_refused() -> None:
    with pytest.raises(RefusalError, match="expected present, absent or nothing"):
        openstack_requests(model(SHOP), VNICS, "abcent")


def test_a_vip_groups_revision_hash_changes_when_a_vip_gets_a_new_neutron_port() -> None:
    revisions = {
        port_id: openstack_model(model(SHOP), {"192.0.2.50": {"id": port_id}})["groups"][0]["revision"]
        for port_id in ("port-1", "port-2", None)
    }

    assert len(set(revisions.values())) == 3


def test_the_ports_of_reachable_nodes_are_checked_while_another_node_is_down() -> None:
    vips = [{**SHOP, "preferred_node": "web2"}, OLD]

    needed = openstack_needed(vips, "web", "pacemaker", {"web1": VNICS["web1"], "web2": {}})

    assert [(pair["address"], pair["ports"]) for pair in needed["pairs"]] == [("192.0.2.50", PORTS[:1])]
    assert needed["members"] == PORTS[:1]


def test_a_vip_in_neutron_but_not_in_the_inventory_is_reported_with_the_yaml_line_that_deletes_it() -> None:
    (line,) = openstack_unlisted_vips({"192.0.2.50": {"name": "shop", "cidr": "192.0.2.0/24"}})

    assert line == "- {name: shop, address: '192.0.2.50', prefix: 24, state: absent}"


def test_a_node_whose_port_is_outside_the_security_group_is_reported_even_without_vips() -> None:
    joined = {"port-2": {"instance_id": "server-2", "addresses": ["192.0.2.12"]}}

    found = openstack_failures({"ports": {}}, {"joined": joined}, VNICS)

    assert found["web1"] == []
    assert [failure["subject"] for failure in found["web2"]] == ["security group"]
    assert "port-2" in found["web2"][0]["text"]
