# SPDX-License-Identifier: GPL-3.0-or-later
"""The module `oci_private_ip`: its results and its changes in the emulated cloud."""

from __future__ import annotations

from ipaddress import IPv4Network
from typing import Any

import oci
import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._oci.records import family
from ansible_collections.cloudvip.ha.plugins.modules.oci_private_ip import main

from lab.cloud.names import COMPARTMENT_ID, FURTHER_COMPARTMENT_ID
from tests.unit.plugins.modules.conftest import Run
from tests.unit.plugins.world import World, amend

# No route rule of the topology targets these addresses.
POD1, POD2 = "10.0.0.8", "10.0.0.40"
POD1_V6 = "2001:db8:0:a02::8"
NODES = ("vr1", "vr2", "vr3")


def entry(world: World, address: str, interface: str, **more: Any) -> dict[str, Any]:
    return {"address": address, "vnic_ids": [world.vnic(n, interface) for n in NODES], **more}


@pytest.fixture
def both(world: World) -> list[dict[str, Any]]:
    """The VIPs of POD 1 and POD 2."""
    return [
        entry(world, POD1, "ens5", display_name="vrouters-pod1", tags={"team": "x"}),
        entry(world, POD2, "ens6", display_name="vrouters-pod2"),
    ]


def in_cloud(world: World, interface: str, address: str) -> list[Any]:
    subnet_id = world.cloud.network.vnic(world.vnic("vr1", interface)).subnet_id
    return [p for p in world.cloud.network.private_ips(subnet_id, family(address)) if p.address == address]


def test_new_addresses_are_reserved_once(world: World, run: Run, both: list[dict[str, Any]]) -> None:
    world.change_subnet("pod1", compartment_id=FURTHER_COMPARTMENT_ID)

    answer = run(main, world.connect, private_ips=both)

    (pod1,) = in_cloud(world, "ens5", POD1)
    assert answer["changed"] is True
    assert answer["private_ips"][POD1] == {
        "id": pod1.id,
        "subnet_id": pod1.subnet_id,
        "compartment_id": FURTHER_COMPARTMENT_ID,
        "vnic_id": None,
        "is_primary": False,
        "lifetime": "RESERVED",
        "display_name": "vrouters-pod1",
        "tags": {"team": "x"},
    }
    assert set(answer["private_ips"]) == {POD1, POD2}
    assert answer["diff"]["before"] == {}
    assert set(answer["diff"]["after"]) == {POD1, POD2}

    world.calls()
    again = run(main, world.connect, private_ips=both)

    assert (again["changed"], again["private_ips"]) == (False, answer["private_ips"])
    assert again["diff"]["before"] == again["diff"]["after"]
    # Each subnet is read once.
    assert world.calls() == [("GET", "vnics")] * 2 + [("GET", "privateIps")] * 4


def test_check_mode_predicts_and_creates_nothing(world: World, run: Run, both: list[dict[str, Any]]) -> None:
    answer = run(main, world.connect, private_ips=both, check=True)

    assert answer["changed"] is True
    assert answer["private_ips"][POD1]["id"] is None
    assert answer["private_ips"][POD1]["display_name"] == "vrouters-pod1"
    assert answer["private_ips"][POD1]["compartment_id"] == COMPARTMENT_ID
    assert in_cloud(world, "ens5", POD1) == []
    assert answer["diff"]["after"] == run(main, world.connect, private_ips=both)["diff"]["after"]


def test_an_update_does_not_move_an_address_from_the_vnic_where_the_cluster_put_it(
    world: World, run: Run, both: list[dict[str, Any]]
) -> None:
    first = run(main, world.connect, private_ips=both)
    world.move(first["private_ips"][POD1]["id"], world.vnic("vr3", "ens5"))
    both[0]["display_name"] = "renamed"

    second = run(main, world.connect, private_ips=both)

    assert second["changed"] is True
    (pod1,) = in_cloud(world, "ens5", POD1)
    assert (pod1.vnic_id, pod1.display_name) == (world.vnic("vr3", "ens5"), "renamed")
    assert second["private_ips"][POD1]["vnic_id"] == world.vnic("vr3", "ens5")


@pytest.mark.parametrize("address", [POD1, POD1_V6])
def test_an_existing_ephemeral_private_ip_becomes_reserved_keeps_its_ocid_and_can_be_deleted(
    world: World, run: Run, address: str
) -> None:
    key = world.add(address, world.vnic("vr2", "ens5"))
    wanted = entry(world, address, "ens5", display_name="vrouters-pod1", tags={"team": "x"})

    answer = run(main, world.connect, private_ips=[wanted])

    (found,) = in_cloud(world, "ens5", address)
    for adopted in (vars(found), answer["private_ips"][address]):
        assert (adopted["id"], adopted["vnic_id"]) == (key, world.vnic("vr2", "ens5"))
        assert (adopted["lifetime"], adopted["display_name"]) == ("RESERVED", "vrouters-pod1")
    assert [answer["diff"][when][address]["lifetime"] for when in ("before", "after")] == ["EPHEMERAL", "RESERVED"]
    assert run(main, world.connect, private_ips=[{**wanted, "state": "absent"}])["changed"] is True
    assert in_cloud(world, "ens5", address) == []


def test_every_address_that_is_not_ours_is_named_and_nothing_is_changed(
    world: World, run: Run, both: list[dict[str, Any]]
) -> None:
    world.add(POD2, world.vnic("pod2-client", "eth0"))
    placed = entry(world, POD1_V6, "ens5", vnic_id=world.vnic("vr1", "ens5"))
    world.add(POD1_V6, world.vnic("vr2", "ens5"))
    primary = entry(world, "10.0.0.6", "ens5", label="cloudvip_vips (pod1b).address")

    answer = run(main, world.connect, private_ips=[*both, primary, placed])

    assert answer["failed"] is True
    assert [p.split(": expected")[0] for p in answer["problems"]] == [
        f"private_ips[1].address = '{POD2}'",
        "cloudvip_vips (pod1b).address = '10.0.0.6'",
        f"private_ips[3].address = '{POD1_V6}'",
    ]
    assert world.vnic("pod2-client", "eth0") in answer["problems"][0]
    assert f"the primary private IP of the instance 'vr2', on VNIC {world.vnic('vr2', 'ens5')}" in answer["problems"][1]
    assert in_cloud(world, "ens5", POD1) == []


@pytest.mark.parametrize("placed", [False, True])
def test_state_absent_deletes_a_private_ip_and_is_idempotent(
    world: World, run: Run, both: list[dict[str, Any]], placed: bool
) -> None:
    made = run(main, world.connect, private_ips=both)["private_ips"]
    if placed:
        world.move(made[POD1]["id"], world.vnic("vr1", "ens5"))
    both[0]["state"] = "absent"

    predicted = run(main, world.connect, private_ips=both, check=True)
    assert in_cloud(world, "ens5", POD1) != []
    answer = run(main, world.connect, private_ips=both)

    assert predicted["changed"] is answer["changed"] is True
    assert set(answer["private_ips"]) == {POD2}
    assert set(answer["diff"]["before"]) - set(answer["diff"]["after"]) == {POD1}
    assert in_cloud(world, "ens5", POD1) == []
    assert run(main, world.connect, private_ips=both)["changed"] is False


def test_an_address_of_someone_else_is_not_deleted(world: World, run: Run) -> None:
    world.add(POD1, world.vnic("pod1-client", "eth0"))

    answer = run(main, world.connect, private_ips=[entry(world, POD1, "ens5", state="absent")])

    assert "it is a private IP of the instance 'pod1-client', on VNIC" in answer["msg"]
    assert len(in_cloud(world, "ens5", POD1)) == 1


def test_an_ipv6_address_is_reserved_like_an_ipv4_address(world: World, run: Run) -> None:
    wanted = entry(world, POD1_V6.upper(), "ens5", display_name="vrouters-pod1", tags={"team": "x"})

    predicted = run(main, world.connect, private_ips=[wanted], check=True)
    answer = run(main, world.connect, private_ips=[wanted])

    (made,) = in_cloud(world, "ens5", POD1_V6)
    assert predicted["changed"] is answer["changed"] is True
    assert predicted["private_ips"][POD1_V6] == {**answer["private_ips"][POD1_V6], "id": None}
    assert (made.lifetime, made.vnic_id, made.display_name, made.tags) == (
        "RESERVED",
        None,
        "vrouters-pod1",
        {"team": "x"},
    )
    assert run(main, world.connect, private_ips=[wanted])["changed"] is False


@pytest.mark.parametrize(("address", "path"), [(POD1, "privateIps"), (POD1_V6, "ipv6")])
def test_in_a_region_without_reserved_private_ips_a_new_address_goes_to_the_first_node(
    world: World, run: Run, address: str, path: str
) -> None:
    world.reserve_nothing()
    wanted = [entry(world, address, "ens5", display_name="vrouters-pod1")]

    answer = run(main, world.connect, private_ips=wanted)
    world.move(answer["private_ips"][address]["id"], world.vnic("vr2", "ens5"))
    world.calls()
    again = run(main, world.connect, private_ips=wanted)

    assert answer["changed"] is True
    assert answer["private_ips"][address]["lifetime"] == "EPHEMERAL"
    assert answer["private_ips"][address]["vnic_id"] == world.vnic("vr1", "ens5")
    assert again["changed"] is False
    assert again["private_ips"][address]["lifetime"] == "EPHEMERAL"
    assert again["private_ips"][address]["vnic_id"] == world.vnic("vr2", "ens5")
    assert world.calls() == [("GET", "vnics"), *[("GET", path)] * 2]
    gone = run(main, world.connect, private_ips=[{**wanted[0], "state": "absent"}])
    assert gone["changed"] is True
    assert in_cloud(world, "ens5", address) == []


def test_check_mode_predicts_an_ephemeral_address_in_a_region_without_reserved_private_ips(
    world: World, run: Run
) -> None:
    world.reserve_nothing()
    wanted = [entry(world, POD1, "ens5")]

    predicted = run(main, world.connect, private_ips=wanted, check=True)["private_ips"][POD1]

    assert (predicted["lifetime"], predicted["vnic_id"]) == ("EPHEMERAL", world.vnic("vr1", "ens5"))


@pytest.mark.parametrize("address", ["10.0.0.99", "2001:db8:0:aff::1"])
def test_an_address_outside_the_subnet_fails_with_the_error_from_oci(world: World, run: Run, address: str) -> None:
    answer = run(main, world.connect, private_ips=[entry(world, address, "ens5")])

    assert answer["msg"].startswith(f"the private IP {address}: Create")
    assert " failed: 400 InvalidParameter" in answer["msg"]


@pytest.mark.parametrize("address", [POD1, POD1_V6])
def test_vnic_id_places_an_address_but_moves_it_only_with_allow_reassociation(
    world: World, run: Run, address: str
) -> None:
    here, there = world.vnic("vr1", "ens5"), world.vnic("vr2", "ens5")

    new = run(main, world.connect, private_ips=[entry(world, address, "ens5", vnic_id=here)])
    same = run(main, world.connect, private_ips=[entry(world, address, "ens5", vnic_id=here)])
    refused = run(main, world.connect, private_ips=[entry(world, address, "ens5", vnic_id=there)])
    (untouched,) = in_cloud(world, "ens5", address)
    moved = run(
        main, world.connect, private_ips=[entry(world, address, "ens5", vnic_id=there, allow_reassociation=True)]
    )

    assert (new["changed"], new["private_ips"][address]["vnic_id"]) == (True, here)
    assert new["private_ips"][address]["lifetime"] == "RESERVED"
    assert same["changed"] is False
    assert "vnic_id" in refused["msg"]
    assert "allow_reassociation" in refused["msg"]
    assert untouched.vnic_id == here
    assert (moved["changed"], moved["private_ips"][address]["vnic_id"]) == (True, there)
    assert moved["private_ips"][address]["id"] == untouched.id
    assert moved["diff"]["before"][address]["vnic_id"] == here


def test_an_address_that_a_route_or_a_public_ip_refers_to_is_not_deleted(
    world: World, run: Run, both: list[dict[str, Any]], warnings: list[str]
) -> None:
    made = run(main, world.connect, private_ips=both)["private_ips"]
    world.route(made[POD1]["id"])
    world.publish("front", made[POD2]["id"])
    absent = [{**e, "state": "absent"} for e in both]

    predicted = run(main, world.connect, private_ips=absent, check=True)
    answer = run(main, world.connect, private_ips=absent)

    # Check mode only warns: an earlier task may remove the reference in a real run.
    assert predicted["changed"] is True
    refusal = "can only be deleted once these references are removed"
    assert warnings[0].startswith(
        f"{made[POD1]['id']} {refusal}: the rule for 198.51.100.0/24 of route table 'transit'"
    )
    assert warnings[1].startswith(f"{made[POD2]['id']} {refusal}: the public IP 198.18.113.1 (")
    routed, published = answer["problems"]
    assert routed.startswith(f"private_ips[0].address = '{POD1}': ")
    assert "198.51.100.0/24 of route table 'transit'" in routed
    assert published.startswith(f"private_ips[1].address = '{POD2}': ")
    assert "the public IP 198.18.113.1 (" in published
    assert "delete_in_use" in published
    assert in_cloud(world, "ens5", POD1) != []
    assert in_cloud(world, "ens6", POD2) != []


def test_a_referenced_address_is_deleted_with_delete_in_use(world: World, run: Run, both: list[dict[str, Any]]) -> None:
    made = run(main, world.connect, private_ips=both)["private_ips"]
    world.route(made[POD1]["id"])
    world.publish("front", made[POD2]["id"])
    world.calls()

    answer = run(main, world.connect, private_ips=[{**e, "state": "absent", "delete_in_use": True} for e in both])

    assert answer["changed"] is True
    assert {path for _, path in world.calls()} == {"vnics", "privateIps"}
    assert in_cloud(world, "ens5", POD1) == []
    assert in_cloud(world, "ens6", POD2) == []


def test_routes_and_public_ips_are_looked_up_once_and_only_for_deletions(
    world: World, run: Run, both: list[dict[str, Any]]
) -> None:
    both.append(entry(world, POD1_V6, "ens5"))
    run(main, world.connect, private_ips=both)
    absent = [{**e, "state": "absent"} for e in both]
    world.calls()

    run(main, world.connect, private_ips=absent)
    first = [path for _, path in world.calls()]
    run(main, world.connect, private_ips=absent)
    second = [path for _, path in world.calls()]

    assert [path for path in first if path not in ("vnics", "privateIps", "ipv6")] == [
        "subnets",
        "subnets",
        "routeTables",
        "publicIps",
        "publicIps",
    ]
    # An address that is missing from the listing is looked up individually.
    assert sorted(second) == ["ipv6", "ipv6", *["privateIps"] * 6, "vnics", "vnics"]


def test_the_error_names_a_missing_permission(world: World, run: Run) -> None:
    world.lab.fault(effect="status", status=404, method="GET", path="/routeTables$")
    made = world.add(POD1, world.vnic("vr1", "ens5"))

    answer = run(main, world.connect, private_ips=[entry(world, POD1, "ens5", state="absent")])

    assert answer["msg"].startswith("ListRouteTables failed: 404")
    assert "ROUTE_TABLE_READ" in answer["msg"]
    assert [p.id for p in in_cloud(world, "ens5", POD1)] == [made]


def test_the_next_run_completes_a_run_that_failed(world: World, run: Run) -> None:
    private_ips = [entry(world, POD1, "ens5"), entry(world, POD2, "ens6")]
    subnet_id = world.topology.subnet("pod2").id
    world.lab.fault(effect="status", status=400, method="POST", path="/privateIps$", count=1)

    broken = run(main, world.connect, private_ips=private_ips)
    answer = run(main, world.connect, private_ips=private_ips)

    assert broken["msg"].startswith(f"the private IP {POD1}: CreatePrivateIp failed: 400")
    assert answer["changed"] is True
    assert [p.address for p in world.cloud.network.private_ips(subnet_id)].count(POD2) == 1


def test_an_address_can_be_reserved_before_the_subnet_has_a_vnic(world: World, run: Run) -> None:
    subnet_id = world.topology.subnet("pod3").id
    entry = {"address": "10.0.0.68", "subnet_id": subnet_id}

    made = run(main, world.connect, private_ips=[entry])["private_ips"]["10.0.0.68"]
    again = run(main, world.connect, private_ips=[entry])

    assert (made["subnet_id"], made["vnic_id"], made["lifetime"]) == (subnet_id, None, "RESERVED")
    assert again["changed"] is False


def test_a_vnic_is_required_in_a_region_without_reserved_private_ips(world: World, run: Run) -> None:
    world.reserve_nothing()
    entry = {"address": "10.0.0.9", "subnet_id": world.topology.subnet("pod1").id}

    answer = run(main, world.connect, private_ips=[entry])

    assert answer["problems"] == [
        "private_ips[0].address = '10.0.0.9': expected a VNIC in vnic_ids: the region's service reserves no private IPs"
    ]


def test_an_existing_private_ip_that_oci_omits_from_a_listing_is_not_created_again(
    world: World, run: Run, monkeypatch: pytest.MonkeyPatch
) -> None:
    wanted = entry(world, POD1, "ens5")
    made = run(main, world.connect, private_ips=[wanted])
    listed = oci.core.VirtualNetworkClient.list_private_ips

    def incomplete(client: Any, **where: str) -> Any:
        response = listed(client, **where)
        if "ip_address" not in where:
            response.data = [p for p in response.data if p.ip_address != POD1]
        return response

    monkeypatch.setattr(oci.core.VirtualNetworkClient, "list_private_ips", incomplete)

    again = run(main, world.connect, private_ips=[wanted])

    assert (again["changed"], again["private_ips"]) == (False, made["private_ips"])


def test_an_address_is_created_in_a_further_block_of_its_subnet(world: World, run: Run) -> None:
    world.change_subnet("pod1", further_cidrs=(IPv4Network("10.9.0.0/24"),))

    run(main, world.connect, private_ips=[entry(world, "10.9.0.9", "ens5")])

    assert len(in_cloud(world, "ens5", "10.9.0.9")) == 1


@pytest.mark.parametrize(
    ("first", "length", "address", "refused"),
    [
        (POD1, 30, POD1, True),
        (POD1, 30, "10.0.0.11", True),
        (POD1_V6, 126, POD1_V6, True),
        (POD1, 30, "10.0.0.12", False),
        (POD1, 32, POD1, False),
        (POD1_V6, 128, POD1_V6, False),
    ],
)
def test_an_address_in_a_private_ip_that_is_a_range_is_refused(
    world: World, run: Run, first: str, length: int, address: str, refused: bool
) -> None:
    key = world.add(first, world.vnic("vr1", "ens5"))
    amend(world.lab.cloud, key, prefix_length=length)

    answer = run(main, world.connect, private_ips=[entry(world, address, "ens5")])

    assert (f"in the range {first}/{length} ({key})" in answer.get("msg", "")) is refused
    assert bool(answer.get("failed")) is refused
