# SPDX-License-Identifier: GPL-3.0-or-later
"""The modules `oci_route_rule` and `oci_route_rule_info`."""

from __future__ import annotations

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._oci.route_rule import CIDR_BLOCK, RouteRule, RouteTable
from ansible_collections.cloudvip.ha.plugins.modules.oci_route_rule import main
from ansible_collections.cloudvip.ha.plugins.modules.oci_route_rule_info import main as info

from lab.topology import ocid
from tests.unit.plugins.modules.conftest import Run
from tests.unit.plugins.world import World

TABLE = ocid("routetable", "transit")
READ, WRITE = ("GET", "routeTables"), ("PUT", "routeTables")


def target(world: World, address: str, node: str) -> str:
    """Create a route target on a VNIC that skips the source/destination check, and return its OCID."""
    vnic_id = world.vnic(node, "ens5")
    world.forward(vnic_id)
    return world.add(address, vnic_id)


@pytest.fixture
def vip(world: World) -> str:
    return target(world, "10.0.0.9", "vr1")


@pytest.fixture
def other(world: World) -> str:
    """The OCID of a private IP that two foreign route rules target."""
    key = target(world, "10.0.0.11", "vr2")
    routing = world.cloud.routing
    routing.set_rules(routing.route_table(TABLE), [foreign("198.51.100.0/24", key), foreign("203.0.113.0/24", key)])
    world.calls()
    return key


def foreign(destination: str, key: str) -> RouteRule:
    return RouteRule(destination, CIDR_BLOCK, key, "theirs", None)


def table(world: World, run: Run) -> list[tuple[str, str]]:
    rules = run(info, world.connect, route_table_id=TABLE)["rules"]
    return [(r["destination"], r["network_entity_id"]) for r in rules]


def test_a_new_rule_is_appended_after_the_existing_ones(world: World, run: Run, vip: str, other: str) -> None:
    rule = {"destination": "10.0.0.0/28", "private_ip_id": vip, "description": "POD 1"}

    answer = run(main, world.connect, route_table_id=TABLE, rules=[rule])

    assert answer["changed"] is True
    assert table(world, run) == [("198.51.100.0/24", other), ("203.0.113.0/24", other), ("10.0.0.0/28", vip)]
    assert answer["rules"] == {"10.0.0.0/28": {"private_ip_id": vip, "description": "POD 1"}}
    assert answer["diff"] == {"before": {}, "after": answer["rules"]}


def test_a_second_run_only_reads(world: World, run: Run, vip: str) -> None:
    rules = [{"destination": "10.0.0.0/28", "private_ip_id": vip}, {"destination": "192.0.2.0/24", "state": "absent"}]
    run(main, world.connect, route_table_id=TABLE, rules=rules)
    world.calls()

    answer = run(main, world.connect, route_table_id=TABLE, rules=rules)

    assert answer["changed"] is False
    assert set(world.calls()) == {READ}


@pytest.mark.parametrize("named", [False, True])
def test_state_absent_removes_only_the_given_route_rule(world: World, run: Run, other: str, named: bool) -> None:
    rule = {"destination": "198.51.100.0/24", "state": "absent", **({"private_ip_id": other} if named else {})}

    answer = run(main, world.connect, route_table_id=TABLE, rules=[rule])

    assert (answer["changed"], answer["rules"]) == (True, {})
    assert table(world, run) == [("203.0.113.0/24", other)]


def test_check_mode_predicts_also_for_an_address_that_is_not_there_yet(world: World, run: Run, other: str) -> None:
    rule = {"destination": "198.51.100.0/24", "private_ip_id": None}

    answer = run(main, world.connect, route_table_id=TABLE, rules=[rule], check=True)

    assert answer["changed"] is True
    assert answer["diff"]["after"]["198.51.100.0/24"]["private_ip_id"] is None
    assert table(world, run) == [("198.51.100.0/24", other), ("203.0.113.0/24", other)]


def test_all_invalid_route_rules_are_reported_at_once(world: World, run: Run, vip: str) -> None:
    rules = [
        {"destination": "10.0.0.1/28", "private_ip_id": vip},
        {"destination": "10.0.0.0/28"},
        {"destination": "10.0.0.0/28", "private_ip_id": vip},
    ]

    answer = run(main, world.connect, route_table_id=TABLE, rules=rules)

    assert answer["problems"] == [
        "rules[0].destination = '10.0.0.1/28': expected a CIDR block",
        "rules[1].private_ip_id = None: expected the OCID of a private IP",
        "rules[2].destination = '10.0.0.0/28': expected once",
    ]
    assert world.calls()[-1:] != [WRITE]


@pytest.mark.parametrize(("times", "done"), [(5, True), (1000, False)])
def test_concurrent_route_table_changes_are_kept_and_the_update_is_retried_a_limited_number_of_times(
    world: World, run: Run, vip: str, other: str, times: int, done: bool, monkeypatch: pytest.MonkeyPatch
) -> None:
    routing, read, races = world.cloud.routing, world.cloud.routing.route_table, iter(range(times))

    def read_and_be_overtaken(table_id: str) -> RouteTable:
        table = read(table_id)
        if next(races, None) is not None:
            routing.set_rules(table, [*table.rules, foreign(f"192.0.{len(table.rules)}.0/24", other)])
        return table

    monkeypatch.setattr(routing, "route_table", read_and_be_overtaken)
    rule = {"destination": "10.0.0.0/28", "private_ip_id": vip}

    answer = run(main, world.connect, route_table_id=TABLE, rules=[rule])

    assert bool(answer.get("failed")) is not done
    assert (("10.0.0.0/28", vip) in table(world, run)) is done
    assert {("192.0.2.0/24", other), ("192.0.6.0/24", other)} <= set(table(world, run))


def test_a_change_whose_answer_is_lost_succeeds(world: World, run: Run) -> None:
    vip = target(world, "10.0.0.9", "vr1")
    world.lab.fault(effect="apply_then_fail", method="PUT", count=1)

    answer = run(
        main, world.connect, route_table_id=TABLE, rules=[{"destination": "10.0.0.0/28", "private_ip_id": vip}]
    )

    assert answer["changed"] is True
    assert table(world, run) == [("10.0.0.0/28", vip)]


def test_a_target_whose_vnic_has_the_source_destination_check_is_refused(world: World, run: Run) -> None:
    vip = world.add("10.0.0.9", world.vnic("vr1", "ens5"))

    answer = run(
        main, world.connect, route_table_id=TABLE, rules=[{"destination": "10.0.0.0/28", "private_ip_id": vip}]
    )

    assert answer["msg"].startswith(f"{TABLE}: UpdateRouteTable failed: 400")


def test_an_unknown_route_table_is_reported_with_the_permission_that_may_be_missing(world: World, run: Run) -> None:
    answer = run(info, world.connect, route_table_id="ocid1.routetable.nowhere")

    assert answer["msg"].startswith("GetRouteTable failed: 404")
    assert "ROUTE_TABLE_READ" in answer["msg"]
