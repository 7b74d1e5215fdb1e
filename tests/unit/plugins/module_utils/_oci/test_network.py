# SPDX-License-Identifier: GPL-3.0-or-later
"""The OCI network client, with the real SDK against the emulated API."""

from __future__ import annotations

from dataclasses import replace
from ipaddress import IPv6Network
from typing import Any

import oci
import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._oci.errors import ModuleError, OciError
from ansible_collections.cloudvip.ha.plugins.module_utils._oci.records import NewPrivateIp, PrivateIpRecord

from lab.cloud.names import COMPARTMENT_ID
from tests.unit.plugins.world import World

POD1 = "10.0.0.4"
POD1_V6 = "2001:db8:0:a02::4"


def wanted(subnet_id: str, address: str = POD1, **more: Any) -> NewPrivateIp:
    """Return a request for a reserved, unassigned private IP. `more` overrides its fields."""
    return NewPrivateIp(
        **{
            "subnet_id": subnet_id,
            "address": address,
            "vnic_id": None,
            "lifetime": "RESERVED",
            "display_name": None,
            "tags": {},
            "fallback_vnic_id": None,
            **more,
        }
    )


def there(world: World, subnet_id: str, private_ip_id: str) -> PrivateIpRecord:
    """Return the private IP with this OCID."""
    found = [*world.cloud.network.private_ips(subnet_id), *world.cloud.network.private_ips(subnet_id, "IPv6")]
    return next(p for p in found if p.id == private_ip_id)


@pytest.fixture
def pod1(world: World) -> str:
    """The OCID of the subnet of POD 1."""
    return world.cloud.network.vnic(world.vnic("vr1", "ens5")).subnet_id


@pytest.mark.parametrize("address", [POD1, POD1_V6])
def test_in_a_region_without_reserved_private_ips_a_private_ip_is_created_on_a_given_vnic(
    world: World, pod1: str, address: str
) -> None:
    world.reserve_nothing()
    vnic_id = world.vnic("vr2", "ens5")
    reserved = wanted(pod1, address, fallback_vnic_id=vnic_id)

    with pytest.raises(OciError) as caught:
        world.cloud.network.create_private_ip(wanted(pod1, address))
    made = world.cloud.network.create_private_ip(reserved)

    assert (caught.value.status, caught.value.code) == (400, "InvalidParameter")
    assert (made.vnic_id, made.lifetime) == (vnic_id, None)
    world.cloud.network.delete_private_ip(made)
    assert made not in world.cloud.network.private_ips(pod1, made.family)


@pytest.mark.parametrize("address", [POD1, POD1_V6])
def test_updating_a_private_ip_keeps_its_vnic_and_all_fields_that_are_not_given(
    world: World, pod1: str, address: str
) -> None:
    vnic_id = world.vnic("vr2", "ens5")
    found = there(world, pod1, world.add(address, vnic_id))

    updated = world.cloud.network.update_private_ip(found, {"lifetime": "RESERVED", "tags": {"team": "x"}})
    updated = world.cloud.network.update_private_ip(updated, {"display_name": "web"})

    assert (updated.id, updated.vnic_id, updated.lifetime) == (found.id, vnic_id, "RESERVED")
    assert (updated.display_name, updated.tags) == ("web", {"team": "x"})


@pytest.mark.parametrize(("address", "path"), [(POD1, "privateIps"), (POD1_V6, "ipv6")])
@pytest.mark.parametrize("lifetime", ["EPHEMERAL", "RESERVED"])
def test_a_private_ip_that_is_assigned_to_a_vnic_can_be_deleted(
    world: World, pod1: str, lifetime: str, address: str, path: str
) -> None:
    found = there(world, pod1, world.add(address, world.vnic("vr2", "ens5"), lifetime))
    world.calls()

    world.cloud.network.delete_private_ip(found)

    detached = [("POST", path)] if lifetime == "RESERVED" else []
    assert world.calls() == [*detached, ("DELETE", path)]
    assert found not in world.cloud.network.private_ips(pod1, found.family)


def test_an_ipv6_is_created_in_the_subnet_prefix_that_contains_its_address(
    world: World, monkeypatch: pytest.MonkeyPatch
) -> None:
    subnets, subnet_id = world.lab.cloud.subnets, world.topology.subnet("pod1").id
    prefixes = (IPv6Network("fd00:1::/64"), *subnets[subnet_id].ipv6)
    monkeypatch.setitem(subnets, subnet_id, replace(subnets[subnet_id], ipv6=prefixes))

    made = [world.cloud.network.create_private_ip(wanted(subnet_id, a)) for a in (POD1_V6, "fd00:1::4")]

    assert [p.address for p in made] == [POD1_V6, "fd00:1::4"]


# ---- API failures, lost responses and paging ----


@pytest.mark.parametrize(
    "fault",
    [
        {"effect": "status", "status": 429, "count": 2},
        {"effect": "status", "status": 500, "count": 2},
        {"effect": "status", "status": 409, "code": "IncorrectState", "count": 2},
        {"effect": "drop", "count": 2},
    ],
)
def test_a_call_is_repeated_until_the_service_answers(world: World, fault: dict[str, Any]) -> None:
    world.lab.fault(**fault)

    assert world.cloud.network.vnic(world.vnic("vr1", "ens5")).id
    assert world.calls() == [("GET", "vnics")] * 3


@pytest.mark.parametrize("lost", [{}, {"status": 500}])
def test_a_creation_whose_answer_is_lost_makes_one_object(world: World, lost: dict[str, Any]) -> None:
    world.lab.fault(effect="apply_then_fail", method="POST", count=1, **lost)
    subnet_id = world.topology.subnet("pod1").id

    made = world.cloud.network.create_private_ip(wanted(subnet_id))

    assert [p.id for p in world.cloud.network.private_ips(subnet_id) if p.address == POD1] == [made.id]


def test_a_deletion_whose_answer_is_lost_succeeds(world: World, pod1: str) -> None:
    made = world.cloud.network.create_private_ip(wanted(pod1))
    world.lab.fault(effect="apply_then_fail", method="DELETE", count=1)

    world.cloud.network.delete_private_ip(made)

    assert made not in world.cloud.network.private_ips(pod1)


def test_a_deletion_without_permission_raises_and_names_the_permission(world: World, pod1: str) -> None:
    made = world.cloud.network.create_private_ip(wanted(pod1))
    world.lab.fault(effect="status", status=404, method="DELETE")

    with pytest.raises(OciError, match="PRIVATE_IP_DELETE"):
        world.cloud.network.delete_private_ip(made)


def assigned(world: World) -> PrivateIpRecord:
    """Create a reserved private IP, and assign it to a VNIC."""
    made = world.cloud.network.create_private_ip(wanted(world.topology.subnet("pod1").id))
    return world.cloud.network.update_private_ip(made, {"vnic_id": world.vnic("vr1", "ens5")})


@pytest.mark.parametrize(
    "fault", [{"effect": "status"}, {"effect": "apply_then_fail", "count": 1}], ids=["refused", "happened already"]
)
def test_an_assigned_private_ip_is_deleted_although_its_detachment_answers_404(world: World, fault: dict) -> None:
    found = assigned(world)
    world.lab.fault(**fault, status=404, path="/detach")

    world.cloud.network.delete_private_ip(found)

    assert found.id not in world.lab.cloud.private_ips


def test_a_detachment_that_answers_404_and_leaves_the_private_ip_assigned_says_what_to_do(world: World) -> None:
    found = assigned(world)
    world.lab.fault(effect="status", status=404, path="/detach")

    with pytest.raises(OciError, match=f"PRIVATE_IP_UNASSIGN.* unassign {POD1} in the console"):
        world.cloud.network.detach_private_ip(found)


def test_a_listing_of_several_pages_is_read_to_its_end(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("lab.cloud.call.MAX_PAGE", 2)
    subnet_id = world.topology.subnet("pod1").id

    listed = world.cloud.network.private_ips(subnet_id)

    assert {p.address for p in listed} >= {"10.0.0.5", "10.0.0.6", "10.0.0.7"}
    # The last page is empty.
    assert len(world.calls()) == 3


def test_a_public_ip_assignment_that_oci_abandons_is_an_error(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    private_ip = world.cloud.network.create_private_ip(wanted(world.topology.subnet("pod1").id))
    public_ip = world.cloud.network.create_public_ip(COMPARTMENT_ID, None, "web", {})
    read = oci.core.VirtualNetworkClient.get_public_ip

    def lost(client: Any, key: str) -> Any:
        world.lab.do(world.lab.cloud.update_public_ip(key, {"private_ip_id": None}))
        return read(client, key)

    monkeypatch.setattr(oci.core.VirtualNetworkClient, "get_public_ip", lost)

    with pytest.raises(ModuleError) as caught:
        world.cloud.network.update_public_ip(public_ip, {"private_ip_id": private_ip.id})

    assert str(caught.value).startswith(
        f"The public IP {public_ip.address} ({public_ip.id}) was not assigned to {private_ip.id}: it is AVAILABLE and "
        "belongs to nothing."
    )


def test_the_wait_for_a_public_ip_assignment_times_out(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    private_ip = world.cloud.network.create_private_ip(wanted(world.topology.subnet("pod1").id))
    read = oci.core.VirtualNetworkClient.get_public_ip

    def assigning(client: Any, key: str) -> Any:
        response = read(client, key)
        response.data.lifecycle_state = "ASSIGNING"
        return response

    monkeypatch.setattr(oci.core.VirtualNetworkClient, "get_public_ip", assigning)

    with pytest.raises(ModuleError, match=f"after 120 s waiting for public IP .* to be assigned to {private_ip.id}"):
        world.cloud.network.create_public_ip(COMPARTMENT_ID, private_ip.id, "web", {})
