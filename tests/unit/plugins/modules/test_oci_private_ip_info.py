# SPDX-License-Identifier: GPL-3.0-or-later
"""The module `oci_private_ip_info`."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.cloudvip.ha.plugins.modules import oci_private_ip
from ansible_collections.cloudvip.ha.plugins.modules.oci_private_ip_info import main

from lab.topology import ocid
from tests.unit.plugins.modules.conftest import Run
from tests.unit.plugins.world import World

VIP, VIP6 = "10.0.0.8", "2001:db8:0:a02::8"


@pytest.fixture
def made(world: World, run: Run) -> dict[str, Any]:
    """Two private IPs of POD 1, as `oci_private_ip` returns them: one on vr1, and one unassigned."""
    vnic_id = world.vnic("vr1", "ens5")
    entries = [
        {"address": VIP, "vnic_ids": [vnic_id], "vnic_id": vnic_id, "display_name": "web", "tags": {"team": "x"}},
        {"address": VIP6, "vnic_ids": [vnic_id]},
    ]
    found: dict[str, Any] = run(oci_private_ip.main, world.connect, private_ips=entries)["private_ips"]
    world.calls()
    return found


def test_the_addresses_of_a_subnet_are_returned_in_the_same_form_as_by_oci_private_ip(
    world: World, run: Run, made: dict[str, Any]
) -> None:
    answer = run(main, world.connect, subnet_id=world.topology.subnet("pod1").id)

    assert answer["changed"] is False
    assert answer["private_ips"].items() >= made.items()
    assert answer["private_ips"]["10.0.0.5"]["is_primary"] is True
    assert answer["private_ips"]["10.0.0.5"]["vnic_id"] == world.vnic("vr1", "ens5")
    assert world.calls() == [("GET", "privateIps")] * 2 + [("GET", "ipv6")] * 2


def test_vnic_ids_returns_only_the_addresses_assigned_to_those_vnics(
    world: World, run: Run, made: dict[str, Any]
) -> None:
    answer = run(main, world.connect, vnic_ids=[world.vnic("vr1", "ens5"), world.vnic("vr2", "ens6")])

    assert set(answer["private_ips"]) == {"10.0.0.5", VIP, "10.0.0.38"}
    assert answer["private_ips"][VIP] == made[VIP]


def test_unassigned_addresses_are_found_through_the_subnets_of_the_vnics(
    world: World, run: Run, made: dict[str, Any]
) -> None:
    answer = run(main, world.connect, vnic_ids=[world.vnic("vr1", "ens5")], unassigned=True)

    # The addresses of other VNICs in the subnet are not included.
    assert set(answer["private_ips"]) == {"10.0.0.5", VIP, VIP6}
    assert answer["private_ips"][VIP6] == made[VIP6]


def test_the_addresses_option_limits_the_result_and_the_api_calls(world: World, run: Run, made: dict[str, Any]) -> None:
    world.add("2001:db8:0:a02::9", world.vnic("vr1", "ens5"))
    wanted = {"subnet_id": world.topology.subnet("pod1").id, "addresses": [VIP6.upper(), "2001:db8:0:a02::99"]}

    assert run(main, world.connect, **wanted)["private_ips"] == {VIP6: made[VIP6]}
    # An address that is missing from the listing is looked up individually.
    assert world.calls() == [("GET", "ipv6")] * 3


def test_the_references_option_lists_the_route_rules_and_the_public_ip_of_an_address(
    world: World, run: Run, made: dict[str, Any]
) -> None:
    world.forward(world.vnic("vr1", "ens5"))
    world.route(made[VIP]["id"])
    public_ip = world.publish("front", made[VIP]["id"])
    world.calls()

    found = run(main, world.connect, subnet_id=world.topology.subnet("pod1").id, addresses=[VIP, VIP6], references=True)

    routed, published = found["private_ips"][VIP]["references"]
    assert (routed["id"], routed["name"]) == (ocid("routetable", "transit"), "198.51.100.0/24")
    assert routed["text"].startswith("the rule for 198.51.100.0/24 of route table 'transit'")
    assert (published["id"], published["name"]) == (public_ip, "front")
    assert found["private_ips"][VIP6]["references"] == []


def test_bad_addresses_are_all_named(world: World, run: Run) -> None:
    answer = run(main, world.connect, subnet_id="s", addresses=["10.0.0.8/28", VIP, "here"])

    assert [p.split(":")[0] for p in answer["problems"]] == ["addresses[0] = '10.0.0.8/28'", "addresses[2] = 'here'"]


def test_an_unknown_subnet_is_reported_with_the_permission_that_may_be_missing(world: World, run: Run) -> None:
    answer = run(main, world.connect, subnet_id="ocid1.subnet.nowhere")

    assert answer["msg"].startswith("ListPrivateIps failed: 404")
    assert "PRIVATE_IP_READ" in answer["msg"]
