# SPDX-License-Identifier: GPL-3.0-or-later
"""The plan for private IPs."""

from __future__ import annotations

from dataclasses import replace
from typing import Any
from unittest.mock import call

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._oci.errors import PlanError
from ansible_collections.cloudvip.ha.plugins.module_utils._oci.private_ip import (
    PrivateIpRequest,
    is_deleted,
    parse,
    plan,
)
from ansible_collections.cloudvip.ha.plugins.module_utils._oci.records import NewPrivateIp, PrivateIpRecord

from tests.unit.plugins.planning import planned

WANTED = PrivateIpRequest(
    "192.0.2.50",
    ("vnic-a", "vnic-b"),
    "present",
    "web",
    {"team": "x"},
    "cloudvip_vips (web).address",
    subnet_id="subnet",
)
UNWANTED = replace(WANTED, state="absent")
OURS = PrivateIpRecord("ip-1", "192.0.2.50", "subnet", "vnic-b", False, "RESERVED", "web", {"team": "x"})
NEW = NewPrivateIp("subnet", "192.0.2.50", None, "RESERVED", "web", {"team": "x"}, None)
ON_A = replace(WANTED, vnic_id="vnic-a")
OTHER = replace(WANTED, address="192.0.2.51", label="cloudvip_vips (db).address")


@pytest.mark.parametrize(
    ("request_", "current", "actions"),
    [
        pytest.param(WANTED, [replace(OURS, vnic_id="vnic-a")], [], id="placement is the cluster's"),
        pytest.param(WANTED, [replace(OURS, vnic_id=None)], [], id="not placed yet"),
        pytest.param(replace(WANTED, display_name=None), [OURS], [], id="no name asked for"),
        pytest.param(WANTED, [replace(OURS, tags={"team": "x", "cost": "7"})], [], id="more tags are left alone"),
        pytest.param(
            WANTED,
            [replace(OURS, tags={"team": "y", "cost": "7"})],
            [
                call.update_private_ip(
                    replace(OURS, tags={"team": "y", "cost": "7"}), {"tags": {"team": "x", "cost": "7"}}
                )
            ],
            id="a tag changes, another stays",
        ),
        pytest.param(
            WANTED,
            [replace(OURS, subnet_id="other", vnic_id="stranger")],
            [NEW],
            id="the same address in another subnet",
        ),
        pytest.param(
            WANTED, [], [replace(NEW, fallback_vnic_id="vnic-a")], id="nothing tells whether it can be reserved"
        ),
        pytest.param(
            ON_A,
            [replace(OURS, vnic_id=None)],
            [call.update_private_ip(replace(OURS, vnic_id=None), {"vnic_id": "vnic-a"})],
            id="place an unassigned one",
        ),
        pytest.param(replace(WANTED, allow_reassociation=True), [OURS], [], id="nowhere to take it to"),
        pytest.param(
            replace(UNWANTED, vnic_id="vnic-a"),
            [OURS],
            [call.delete_private_ip(OURS)],
            id="placement is no matter for one that goes",
        ),
    ],
)
def test_the_plan_makes_the_right_calls_for_each_state_of_the_private_ip(
    request_: PrivateIpRequest, current: list[PrivateIpRecord], actions: list[Any]
) -> None:
    assert planned(plan, [request_], current, {}, {}).calls == [
        call.create_private_ip(a) if isinstance(a, NewPrivateIp) else a for a in actions
    ]


@pytest.mark.parametrize(
    "current", [[], [OURS], [replace(OURS, lifetime="EPHEMERAL", tags={})], [replace(OURS, lifetime=None)]]
)
@pytest.mark.parametrize("request_", [WANTED, UNWANTED, replace(ON_A, allow_reassociation=True)])
def test_the_plan_makes_calls_exactly_when_its_diff_shows_a_change(
    request_: PrivateIpRequest, current: list[PrivateIpRecord]
) -> None:
    todo = planned(plan, [request_], current, {}, {})

    assert bool(todo.calls) == todo.differs


@pytest.mark.parametrize("request_", [WANTED, UNWANTED])
def test_a_primary_private_ip_is_refused_even_on_a_vnic_of_the_cluster(request_: PrivateIpRequest) -> None:
    with pytest.raises(PlanError, match="the primary private IP of VNIC vnic-b"):
        planned(plan, [request_], [replace(OURS, is_primary=True)], {}, {})


def occupied(count: int) -> list[PrivateIpRecord]:
    """Return `count` private IPs on vnic-b that are not VIPs of the cluster."""
    return [
        PrivateIpRecord(f"x{i}", f"198.51.100.{i}", "subnet", "vnic-b", i == 0, "EPHEMERAL", "x") for i in range(count)
    ]


def test_more_addresses_than_a_vnic_can_hold_are_refused() -> None:
    with pytest.raises(PlanError) as caught:
        planned(plan, [WANTED, OTHER], occupied(64), {}, {})

    assert caught.value.problems == [
        "cloudvip_vips (db).address = '192.0.2.51': expected at most 65 IPv4 addresses on VNIC vnic-b: "
        "it already has 64 other addresses, and 2 are requested"
    ]


def test_ipv4_and_ipv6_addresses_have_separate_limits_per_vnic() -> None:
    wanted = [replace(WANTED, address="2001:db8::50"), replace(OTHER, address="2001:db8::51")]
    sixes = [PrivateIpRecord(f"y{i}", f"2001:db8::{i}", "subnet", "vnic-b", False, "RESERVED", "y") for i in range(31)]

    assert len(planned(plan, wanted, [*occupied(64), *sixes[:30]], {}, {}).calls) == 2
    with pytest.raises(PlanError, match="expected at most 32 IPv6 addresses on VNIC vnic-b: it already has 31 other"):
        planned(plan, wanted, [*occupied(64), *sixes], {}, {})


def test_an_existing_vip_counts_only_once_towards_the_limit_of_a_vnic() -> None:
    there = [*occupied(62), OURS, replace(OURS, id="ip-2", address="192.0.2.51")]

    assert planned(plan, [WANTED, OTHER], there, {}, {}).calls == []


def test_a_vip_that_is_being_deleted_does_not_count_towards_the_limit_of_a_vnic() -> None:
    there = [*occupied(63), OURS]

    assert len(planned(plan, [UNWANTED, OTHER], there, {}, {}).calls) == 2


def param(**changes: Any) -> dict[str, Any]:
    given = {
        "address": "192.0.2.50",
        "vnic_ids": ["vnic-a"],
        "subnet_id": None,
        "state": "present",
        "display_name": None,
    }
    placement = {"vnic_id": None, "allow_reassociation": False, "delete_in_use": False}
    return {**given, **placement, "tags": None, "label": None, **changes}


def test_all_invalid_options_are_reported_at_once() -> None:
    with pytest.raises(PlanError) as caught:
        parse([param(address="here", vnic_ids=[]), param(vnic_id="vnic-x")])

    assert [p.split("expected ")[1] for p in caught.value.problems] == [
        "an IPv4 or IPv6 address without a prefix",
        "at least one VNIC in vnic_ids, or subnet_id",
        "one of vnic_ids as vnic_id, not 'vnic-x'",
    ]


@pytest.mark.parametrize(
    ("params", "problem"),
    [
        ([param(address="192.0.2.5/24")], "private_ips[0].address = '192.0.2.5/24': expected an IPv4 or IPv6 address"),
        (
            [param(address="2001:db8::5", label="web"), param(address="2001:db8:0::5", label="db")],
            "db = '2001:db8::5': expected once, web has this address too",
        ),
        ([param(label="web"), param(label="db")], "db = '192.0.2.50': expected once, web has this address too"),
    ],
)
def test_unusable_options_are_refused(params: list[dict[str, Any]], problem: str) -> None:
    with pytest.raises(PlanError) as caught:
        parse(params)

    assert len(caught.value.problems) == 1
    assert caught.value.problems[0].startswith(problem)


OF_SHOP = replace(WANTED, cluster="shop", display_name="shop-web", tags={}, renames=False)


@pytest.mark.parametrize("name", ["shop-web", "sales-web", "privateip2026"])
def test_an_existing_untagged_private_ip_is_tagged_as_user_supplied_and_never_deleted(name: str) -> None:
    found = replace(OURS, display_name=name, tags={}, vnic_id=None)

    assert planned(plan, [OF_SHOP], [found], {}, {}).calls == [
        call.update_private_ip(found, {"tags": {"cloudvip-brought": "shop"}})
    ]
    assert not is_deleted(replace(OF_SHOP, state="absent"), found)


def test_an_address_that_has_the_maximum_number_of_tags_is_used_without_an_ownership_tag() -> None:
    assert planned(plan, [OF_SHOP], [replace(OURS, tags=dict.fromkeys("abcdefghij", "x"))], {}, {}).calls == []


@pytest.mark.parametrize("state", ["present", "absent"])
@pytest.mark.parametrize("vnic_id", [None, "vnic-a"])
@pytest.mark.parametrize("tag", ["cloudvip-cluster", "cloudvip-brought"])
def test_the_address_of_another_cluster_is_neither_changed_nor_deleted(
    state: Any, vnic_id: str | None, tag: str
) -> None:
    with pytest.raises(PlanError) as caught:
        planned(plan, [replace(OF_SHOP, state=state)], [replace(OURS, vnic_id=vnic_id, tags={tag: "sales"})], {}, {})

    (problem,) = caught.value.problems
    assert f"expected an address of the cluster 'shop'; it belongs to the cluster 'sales', by its tag {tag}." in problem
    assert "write cloudvip_cluster: sales into the group_vars of the new group" in problem
