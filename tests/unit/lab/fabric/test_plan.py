# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

from dataclasses import replace
from ipaddress import IPv4Address, IPv4Network

from lab.fabric.plan import FIRST_SUBNET_TABLE, MAIN, Nexthop, Target, plan, port_name, steps
from lab.fabric.security import OPEN
from lab.fabric.view import ANYTHING, Admission, Floating, Port, Rule, SubnetView, View

CIDR = IPv4Network("10.0.0.0/28")
ELSEWHERE = IPv4Network("10.0.0.32/28")
VIP = IPv4Address("10.0.0.4")
VIP_ROUTE = (MAIN, IPv4Network("10.0.0.4/32"))
RULE_ROUTE = (FIRST_SUBNET_TABLE, ELSEWHERE)
IDS = {"vip": 7}
UP = {"cv-a-ens3", "cv-b-ens3"}


def port(instance: str, host: int) -> Port:
    return Port(f"vnic-{instance}", instance, "ens3", "02:00:17:00:00:01", CIDR[host], "pod", True)


def view(holder: str | None) -> View:
    return View(
        (SubnetView("pod", CIDR, CIDR[1]),),
        (port("a", 5), port("b", 6)),
        (Floating("vip", VIP, f"vnic-{holder}" if holder else None),),
        (Rule("pod", ELSEWHERE, "vip"),),
    )


def test_port_names_are_unique_and_fit_the_15_character_limit_even_for_long_node_names() -> None:
    instances, interfaces = ["vr1", "router-1", "router-2", "router-10"], ["ens3", "ens5", "enp0s31f6", "enp0s31f7"]
    names = {port_name(instance, interface) for instance in instances for interface in interfaces}

    assert len(names) == len(instances) * len(interfaces)
    assert {name for name in names if len(name) > 15 or not name.startswith("cv-")} == set()


def test_moving_a_vip_replaces_one_kernel_nexthop_and_changes_no_route() -> None:
    todo = steps(plan(view("a"), UP, IDS), plan(view("b"), UP, IDS))
    assert todo.set_nexthops == {7: Nexthop(IPv4Address("10.0.0.6"), "cv-b-ens3")}
    assert not todo.set_routes
    assert not todo.del_routes
    assert not todo.del_nexthops
    assert todo.add_members["owned"] == {("cv-b-ens3", VIP)}
    assert todo.del_members["owned"] == {("cv-a-ens3", VIP)}


def test_an_unassigned_address_has_no_route_and_rules_that_target_it_are_blackholed() -> None:
    desired = plan(view(None), UP, IDS)
    assert VIP_ROUTE not in desired.routes
    assert desired.routes[RULE_ROUTE] == Target()
    assert not desired.nexthops


def test_a_route_rule_that_targets_a_deleted_address_is_blackholed() -> None:
    assert plan(replace(view("a"), floatings=()), UP, IDS).routes[RULE_ROUTE] == Target()


def test_an_address_on_a_port_without_link_is_not_delivered() -> None:
    desired = plan(view("a"), {"cv-b-ens3"}, IDS)
    assert VIP_ROUTE not in desired.routes
    assert (MAIN, IPv4Network("10.0.0.5/32")) not in desired.routes
    assert (MAIN, IPv4Network("10.0.0.6/32")) in desired.routes


def test_routes_and_nexthops_lost_with_a_link_are_restored_when_it_returns() -> None:
    full = plan(view("a"), UP, IDS)
    todo = steps(full.without_device("cv-a-ens3"), full)
    assert todo.set_nexthops.keys() == {7}
    assert todo.set_routes.keys() == {VIP_ROUTE, RULE_ROUTE, (MAIN, IPv4Network("10.0.0.5/32"))}


def test_losing_the_link_of_another_port_changes_nothing_for_the_holder() -> None:
    full = plan(view("a"), UP, IDS)
    assert not steps(full.without_device("cv-b-ens3"), plan(view("a"), {"cv-a-ens3"}, IDS)).set_nexthops


def admitting(*admissions: Admission) -> View:
    """Return a view in which port a has only these ingress rules."""
    return replace(view("a"), ports=(replace(port("a", 5), admits=admissions), port("b", 6)))


def test_a_port_whose_security_rules_admit_everything_gets_no_filter_rules() -> None:
    assert plan(admitting(Admission(CIDR, 6), *ANYTHING), UP, IDS).chains["cv-a-ens3"] == OPEN


def test_a_security_rule_whose_source_security_group_is_empty_admits_no_traffic() -> None:
    assert plan(admitting(Admission(frozenset())), UP, IDS).chains == plan(admitting(), UP, IDS).chains


def test_a_ports_nftables_chain_is_rewritten_only_when_its_security_rules_change_and_not_for_a_vip_move() -> None:
    before, after = plan(view("a"), UP, IDS), plan(admitting(Admission(CIDR, 6)), UP, IDS)

    assert steps(before, after).set_chains == {"cv-a-ens3": after.chains["cv-a-ens3"]}
    assert steps(after, before).set_chains == {"cv-a-ens3": OPEN}
    assert not steps(before, plan(view("b"), UP, IDS)).set_chains


def test_the_security_rules_of_a_removed_port_are_cleared_before_its_name_is_reused() -> None:
    strict = admitting(Admission(CIDR, 6))
    gone = plan(replace(strict, ports=strict.ports[1:], floatings=()), UP, IDS)

    assert steps(plan(strict, UP, IDS), gone).set_chains == {"cv-a-ens3": OPEN}


def test_a_port_without_link_keeps_its_security_rules() -> None:
    full = plan(admitting(Admission(CIDR, 6)), UP, IDS)

    assert not steps(full.without_device("cv-a-ens3"), full).set_chains
