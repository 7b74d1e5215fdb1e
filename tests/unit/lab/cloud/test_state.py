# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import asyncio
from collections.abc import Coroutine
from ipaddress import IPv4Address, IPv4Network
from typing import Any, TypeVar

import pytest

from lab.cloud.errors import ApiError
from lab.cloud.state import ADDRESSES_PER_VNIC, Action, Cloud, NullEffects, PrivateIp, RouteRule
from lab.fabric.view import Rule, View
from lab.topology import Topology, load, ocid

_T = TypeVar("_T")
TRANSIT_VIP = "172.20.136.140"


def run(change: Coroutine[Any, Any, _T]) -> _T:
    return asyncio.run(change)


@pytest.fixture
def effects() -> NullEffects:
    return NullEffects()


@pytest.fixture
def cloud(topology: Topology, effects: NullEffects) -> Cloud:
    return Cloud(topology, effects)


def vnic(cloud: Cloud, instance: str, index: int = 0) -> str:
    return cloud.topology.instance(instance).vnics[index].id


def primary(cloud: Cloud, instance: str) -> PrivateIp:
    return next(p for p in cloud.private_ips.values() if p.vnic_id == vnic(cloud, instance) and p.is_primary)


def reserve(cloud: Cloud, address: str = TRANSIT_VIP, subnet: str = "transit") -> PrivateIp:
    return run(cloud.create_private_ip(subnet_id=cloud.topology.subnet(subnet).id, address=address))


def refusal(change: Coroutine[Any, Any, Any]) -> tuple[int, str]:
    with pytest.raises(ApiError) as caught:
        run(change)
    return caught.value.status, caught.value.code


class Slow(NullEffects):
    """Effects that take 10 ms to apply, and raise if an address is assigned to the VNIC `fails`."""

    def __init__(self, fails: str = "") -> None:
        super().__init__()
        self.fails = fails
        self.running = 0
        self.most = 0

    async def apply(self, view: View) -> None:
        self.running += 1
        self.most = max(self.most, self.running)
        await asyncio.sleep(0.01)
        self.running -= 1
        if any(f.vnic_id == self.fails for f in view.floatings):
            raise OSError("the kernel said no")
        await super().apply(view)


def test_ip_moves_that_arrive_while_the_network_is_being_updated_are_batched_into_the_next_update(
    topology: Topology,
) -> None:
    effects = Slow()
    cloud = Cloud(topology, effects)
    vip, other = reserve(cloud), reserve(cloud, "172.20.136.141")
    effects.views.clear()

    async def race() -> list[PrivateIp]:
        moves = [(vip, "vr1"), (other, "vr1"), (vip, "vr2"), (vip, "vr3")]
        return await asyncio.gather(*(cloud.update_private_ip(v.id, {"vnic_id": vnic(cloud, n)}) for v, n in moves))

    answers = run(race())
    assert [a.vnic_id for a in answers] == [vnic(cloud, n) for n in ("vr1", "vr1", "vr2", "vr3")]
    assert effects.most == 1
    assert [[f.vnic_id for f in v.floatings] for v in effects.views] == [
        [vnic(cloud, "vr1"), None],
        [vnic(cloud, "vr3"), vnic(cloud, "vr1")],
    ]


def test_a_failed_network_update_rolls_back_only_the_api_changes_that_have_not_taken_effect(topology: Topology) -> None:
    effects = Slow()
    cloud = Cloud(topology, effects)
    vip, other = reserve(cloud), reserve(cloud, "172.20.136.141")
    moved = run(cloud.update_private_ip(vip.id, {"vnic_id": vnic(cloud, "vr1")}))
    effects.fails = vnic(cloud, "vr2")

    async def race() -> list[Any]:
        fails = asyncio.create_task(cloud.update_private_ip(vip.id, {"vnic_id": vnic(cloud, "vr2")}))
        await asyncio.sleep(0)
        waits = asyncio.create_task(cloud.update_private_ip(other.id, {"vnic_id": vnic(cloud, "vr3")}))
        address = await cloud.create_public_ip()
        return [*await asyncio.gather(fails, waits, return_exceptions=True), address.id]

    first, second, address = run(race())
    assert isinstance(first, OSError)
    assert isinstance(second, OSError)
    assert (cloud.private_ips[vip.id], cloud.private_ips[other.id]) == (moved, other)
    assert address in cloud.public_ips
    run(cloud.update_private_ip(other.id, {"vnic_id": vnic(cloud, "vr3")}))
    assert [f.vnic_id for f in effects.views[-1].floatings] == [vnic(cloud, "vr1"), vnic(cloud, "vr3")]


def test_a_route_rule_keeps_targeting_a_deleted_private_ip_although_a_new_one_has_the_same_address(
    cloud: Cloud,
) -> None:
    first = reserve(cloud, "10.0.0.4", "pod1")
    other = reserve(cloud, "10.0.0.9", "pod1")
    expected = (
        Rule("pod1", IPv4Network("10.0.0.32/28"), first.id),
        Rule("pod1", IPv4Network("172.20.136.16/28"), first.id),
    )
    assert cloud.view().rules == expected
    run(cloud.delete_private_ip(first.id))
    second = reserve(cloud, "10.0.0.4", "pod1")
    assert second.id != first.id
    assert cloud.view().rules == expected
    assert {f.private_ip_id for f in cloud.view().floatings} == {second.id, other.id}


@pytest.mark.parametrize(
    ("address", "expected"),
    [
        ("172.20.136.128", (400, "InvalidParameter")),
        ("172.20.136.129", (400, "InvalidParameter")),
        ("172.20.136.143", (400, "InvalidParameter")),
        ("10.0.0.4", (400, "InvalidParameter")),
        ("not-an-address", (400, "InvalidParameter")),
        ("172.20.136.131", (409, "Conflict")),
    ],
)
def test_a_reserved_foreign_malformed_or_taken_address_is_refused(
    cloud: Cloud, address: str, expected: tuple[int, str]
) -> None:
    subnet = cloud.topology.subnet("transit").id
    assert refusal(cloud.create_private_ip(subnet_id=subnet, address=address)) == expected


def test_an_address_can_be_used_again_after_its_private_ip_is_deleted(cloud: Cloud) -> None:
    vip = reserve(cloud)
    subnet = cloud.topology.subnet("transit").id
    assert refusal(cloud.create_private_ip(subnet_id=subnet, address=TRANSIT_VIP)) == (409, "Conflict")
    run(cloud.delete_private_ip(vip.id))
    assert reserve(cloud).address == IPv4Address(TRANSIT_VIP)


def test_a_private_ip_created_without_an_address_gets_the_first_free_one_of_the_subnet(cloud: Cloud) -> None:
    picked = [run(cloud.create_private_ip(vnic_id=vnic(cloud, "vr1"))) for _ in range(3)]
    assert [str(p.address) for p in picked] == ["172.20.136.130", "172.20.136.134", "172.20.136.135"]
    assert {p.lifetime for p in picked} == {"EPHEMERAL"}
    assert {p.availability_domain for p in picked} == {None}


def test_a_vnic_accepts_at_most_64_addresses() -> None:
    cloud = Cloud(load("pair"), NullEffects())
    first, second = vnic(cloud, "n1"), vnic(cloud, "n2")

    async def fill() -> str:
        for _ in range(ADDRESSES_PER_VNIC - 1):
            await cloud.create_private_ip(vnic_id=first)
        return (await cloud.create_private_ip(vnic_id=second)).id

    extra = run(fill())
    assert refusal(cloud.create_private_ip(vnic_id=first)) == (400, "LimitExceeded")
    assert refusal(cloud.update_private_ip(extra, {"vnic_id": first})) == (400, "LimitExceeded")
    run(cloud.update_private_ip(extra, {"vnic_id": second}))


def test_creating_a_private_ip_in_a_full_subnet_is_refused(cloud: Cloud) -> None:
    async def fill() -> None:
        for _ in range(10):
            await cloud.create_private_ip(vnic_id=vnic(cloud, "vr1"))

    run(fill())
    assert refusal(cloud.create_private_ip(vnic_id=vnic(cloud, "vr1"))) == (400, "LimitExceeded")


def test_creating_a_private_ip_needs_a_valid_vnic_or_subnet(cloud: Cloud) -> None:
    transit, pod1 = cloud.topology.subnet("transit").id, cloud.topology.subnet("pod1").id
    assert refusal(cloud.create_private_ip()) == (400, "MissingParameter")
    assert refusal(cloud.create_private_ip(vnic_id="ocid1.vnic.none")) == (404, "NotAuthorizedOrNotFound")
    assert refusal(cloud.create_private_ip(subnet_id="ocid1.subnet.none")) == (404, "NotAuthorizedOrNotFound")
    assert refusal(cloud.create_private_ip(subnet_id=transit, lifetime="EPHEMERAL")) == (400, "InvalidParameter")
    assert refusal(cloud.create_private_ip(vnic_id=vnic(cloud, "vr1"), subnet_id=pod1)) == (400, "InvalidParameter")


def test_a_move_to_another_subnet_or_with_an_unknown_id_is_refused(cloud: Cloud) -> None:
    vip = reserve(cloud)
    assert refusal(cloud.update_private_ip(vip.id, {"vnic_id": vnic(cloud, "vr1", 1)})) == (400, "InvalidParameter")
    assert refusal(cloud.update_private_ip(vip.id, {"vnic_id": "ocid1.vnic.none"})) == (404, "NotAuthorizedOrNotFound")
    assert refusal(cloud.update_private_ip("ocid1.privateip.none", {})) == (404, "NotAuthorizedOrNotFound")


def test_a_primary_private_ip_cannot_be_moved_detached_or_deleted(cloud: Cloud) -> None:
    own = primary(cloud, "vr1").id
    assert refusal(cloud.update_private_ip(own, {"vnic_id": vnic(cloud, "vr2")})) == (400, "InvalidParameter")
    assert refusal(cloud.detach_private_ip(own)) == (400, "InvalidParameter")
    assert refusal(cloud.delete_private_ip(own)) == (400, "InvalidParameter")


def test_only_an_assigned_reserved_address_can_be_detached_and_it_keeps_its_id(cloud: Cloud) -> None:
    vip = reserve(cloud)
    assert refusal(cloud.detach_private_ip(vip.id)) == (400, "InvalidParameter")
    run(cloud.update_private_ip(vip.id, {"vnic_id": vnic(cloud, "vr1")}))
    assert cloud.instance_at(TRANSIT_VIP) == "vr1"
    detached = run(cloud.detach_private_ip(vip.id))
    assert (detached.id, detached.vnic_id) == (vip.id, None)
    assert cloud.instance_at(TRANSIT_VIP) is None
    assert refusal(cloud.update_private_ip(vip.id, {"lifetime": "EPHEMERAL"})) == (400, "InvalidParameter")
    ephemeral = run(cloud.create_private_ip(vnic_id=vnic(cloud, "vr1")))
    assert refusal(cloud.detach_private_ip(ephemeral.id)) == (400, "InvalidParameter")


def test_a_stale_etag_is_refused(cloud: Cloud) -> None:
    vip = reserve(cloud)
    moved = run(cloud.update_private_ip(vip.id, {"vnic_id": vnic(cloud, "vr1")}, vip.etag))
    stale = (412, "NoEtagMatch")
    assert refusal(cloud.update_private_ip(vip.id, {"vnic_id": vnic(cloud, "vr2")}, vip.etag)) == stale
    assert refusal(cloud.detach_private_ip(vip.id, vip.etag)) == stale
    assert refusal(cloud.delete_private_ip(vip.id, vip.etag)) == stale
    run(cloud.delete_private_ip(vip.id, moved.etag))


def test_each_change_of_an_ipv6_assignment_is_applied_to_the_fabric(cloud: Cloud, effects: NullEffects) -> None:
    effects.views.clear()
    created = run(cloud.create_ipv6(vnic_id=vnic(cloud, "vr1"), lifetime="RESERVED"))
    run(cloud.update_ipv6(created.id, {"vnic_id": vnic(cloud, "vr2")}))
    run(cloud.detach_ipv6(created.id))
    run(cloud.delete_ipv6(created.id))
    places = [[floating.vnic_id for floating in view.floatings] for view in effects.views]
    assert places == [[vnic(cloud, "vr1")], [vnic(cloud, "vr2")], [None], []]


@pytest.mark.parametrize(
    ("state", "action", "then"),
    [
        ("STOPPED", "START", "STARTING"),
        ("RUNNING", "STOP", "STOPPING"),
        ("RUNNING", "SOFTSTOP", "STOPPING"),
        ("RUNNING", "RESET", "STOPPING"),
        ("RUNNING", "SOFTRESET", "STOPPING"),
        ("RUNNING", "START", None),
        ("STOPPED", "STOP", None),
        ("STOPPED", "RESET", None),
        ("STOPPING", "STOP", None),
        ("STARTING", "RESET", None),
    ],
)
def test_a_power_action_on_an_instance_in_the_wrong_lifecycle_state_gets_a_409(
    cloud: Cloud, effects: NullEffects, state: str, action: Action, then: str | None
) -> None:
    instance = cloud.set_instance_state("vr1", state)
    if then is None:
        assert refusal(cloud.instance_action(instance.id, action)) == (409, "IncorrectState")
        assert effects.actions == []
    else:
        assert run(cloud.instance_action(instance.id, action)).lifecycle_state == then
        assert effects.actions == [("vr1", action)]


def test_a_power_action_that_fails_to_start_leaves_the_instance_state_unchanged(topology: Topology) -> None:
    class Broken(NullEffects):
        async def power(self, instance: str, action: Action) -> None:
            raise OSError(f"{action} of {instance} failed")

    cloud = Cloud(topology, Broken())
    instance = cloud.instance_named("vr1")
    with pytest.raises(OSError, match="STOP of vr1 failed"):
        run(cloud.instance_action(instance.id, "STOP"))
    assert cloud.instance_named("vr1").lifecycle_state == "RUNNING"


async def test_a_slow_power_action_is_accepted_at_once_and_carried_out_after_its_delay(
    cloud: Cloud, effects: NullEffects
) -> None:
    instance = cloud.instance_named("vr1")
    delays = {"vr1": 3600.0}
    cloud.power.delay = lambda name: delays.get(name, 0.0)

    assert (await cloud.instance_action(instance.id, "STOP")).lifecycle_state == "STOPPING"
    await cloud.instance_action(cloud.instance_named("vr2").id, "STOP")
    assert effects.actions == [("vr2", "STOP")]
    delays.clear()
    while ("vr1", "STOP") not in effects.actions:
        await asyncio.sleep(0)


async def test_a_reset_of_the_cloud_cancels_delayed_power_actions(cloud: Cloud, effects: NullEffects) -> None:
    cloud.power.delay = lambda _: 3600.0

    await cloud.instance_action(cloud.instance_named("vr1").id, "STOP")
    await cloud.reset()
    waiting = asyncio.all_tasks() - {asyncio.current_task()}
    await asyncio.gather(*waiting, return_exceptions=True)

    assert effects.actions == []


def test_a_route_rule_needs_an_existing_private_ip_and_a_unique_destination(cloud: Cloud) -> None:
    vip = reserve(cloud)
    table = ocid("routetable", "transit")
    destination = IPv4Network("10.0.0.0/28")
    updated = run(cloud.update_route_table(table, [RouteRule(destination, vip.id)]))
    assert updated.rules == (RouteRule(destination, vip.id),)
    assert Rule("transit", destination, vip.id) in cloud.view().rules
    assert refusal(cloud.update_route_table(table, [RouteRule(destination, "ocid1.privateip.none")])) == (
        404,
        "NotAuthorizedOrNotFound",
    )
    twice = [RouteRule(destination, vip.id), RouteRule(destination, vip.id)]
    assert refusal(cloud.update_route_table(table, twice)) == (400, "InvalidParameter")


def test_a_route_target_is_refused_unless_its_vnic_skips_the_source_destination_check(cloud: Cloud) -> None:
    vnic_id, table = vnic(cloud, "vr1"), ocid("routetable", "isv")
    vip = run(cloud.create_private_ip(vnic_id=vnic_id))
    rules = [RouteRule(IPv4Network("192.0.2.0/24"), vip.id)]

    assert refusal(cloud.update_route_table(table, rules)) == (400, "InvalidParameter")
    run(cloud.update_vnic(vnic_id, {"skip_source_dest_check": True}))

    assert run(cloud.update_route_table(table, rules)).rules == tuple(rules)
