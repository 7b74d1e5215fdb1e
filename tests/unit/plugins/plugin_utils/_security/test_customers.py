# SPDX-License-Identifier: GPL-3.0-or-later
"""The verdict on mapped and filtered customers, and the `ports` of a router's VIPs."""

import random
import re

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._cloud.rule_sets import GROUP, Rule, RuleSet
from ansible_collections.cloudvip.ha.plugins.plugin_utils._agent.site import site
from ansible_collections.cloudvip.ha.plugins.plugin_utils._security import local_ports
from ansible_collections.cloudvip.ha.plugins.plugin_utils._security.links import SecurityView
from ansible_collections.cloudvip.ha.plugins.plugin_utils._security.traffic import ConnectionSet

from tests.unit.plugins.plugin_utils._security.cloud import (
    CUSTOMER,
    HTTPS,
    POD,
    TABLE,
    TRANSIT,
    VENDOR,
    WORLD,
    Cloud,
    stateless,
)

MAPPED = "100.64.3.0/24"
TO_MAPPED = {**TRANSIT, "routes": [{"route_table_id": TABLE, "destination": MAPPED}]}
FILTERS = {"inbound": [{"port": 5666, "from": VENDOR}], "outbound": [{"port": 514, "protocol": "udp"}]}


def customer(transit=TO_MAPPED, pod=POD, sync=False, **keys):
    network = {"name": "acme", "destination": CUSTOMER, "mapped_to": MAPPED, **keys}
    return Cloud(transit, {**pod, "networks": [network]}, sync_connections=sync)


def opened(cloud):
    cloud.lists[0] += stateless(VENDOR)
    cloud.lists[1] += stateless(CUSTOMER)
    return cloud


@pytest.mark.parametrize("sync", [False, True])
def test_the_advice_for_a_filter_names_its_ports_and_the_real_addresses_and_ends_the_finding(sync):
    cloud = customer(sync=sync, **FILTERS)

    verdict = cloud.verdict()

    assert f"`inbound` of acme ({CUSTOMER}) has TCP 5666 from {VENDOR}, refused by n1's interface eth0" in verdict
    assert f"`outbound` of acme ({CUSTOMER}) has UDP 514 from {CUSTOMER}, refused by n1's interface eth1" in verdict
    assert MAPPED not in verdict
    assert "PORT" not in verdict
    cloud.follow(verdict)
    if sync:
        assert "refused by" not in cloud.verdict()
        cloud.follow(cloud.verdict())
    assert cloud.is_well(), cloud.verdict()


def test_the_advice_for_many_customers_with_connection_sync_is_a_few_rules_for_their_ports():
    networks = [
        {
            "name": f"c{n}",
            "destination": f"172.16.{2 * n}.0/24",
            "outbound": [{"port": 443}],
            "inbound": [{"port": 5666}],
        }
        for n in range(50)
    ]
    transit = {**TRANSIT, "routes": [{"route_table_id": TABLE, "destination": "172.16.0.0/17"}]}
    cloud = Cloud(transit, {**POD, "networks": networks}, sync_connections=True)
    cloud.lists[0] += [Rule("ingress", "all", VENDOR), Rule("egress", "all", WORLD)]
    cloud.lists[1] += [HTTPS._replace(peer="172.16.0.0/16"), Rule("egress", "all", WORLD)]

    advice = cloud.verdict()

    assert 0 < len(re.findall("stateless (?:in|e)gress, TCP", advice)) <= 8, advice
    assert "1-32767" not in advice
    assert " more" not in advice.partition("add to")[2]
    cloud.follow(advice)
    assert "would not survive" not in cloud.verdict()


@pytest.mark.parametrize("inbound", [[], [{"port": 22}]])
def test_filters_that_need_no_further_rule_raise_no_alarm(inbound):
    cloud = customer(inbound=inbound, outbound=[])

    assert cloud.is_well()
    assert cloud.notices() == ""


@pytest.mark.parametrize(("port", "is_well"), [(8080, True), (22022, False)])
def test_a_standby_may_refuse_only_what_the_filter_stops_anyway(port, is_well):
    cloud = customer(inbound=[{"port": 22022}], outbound=[])
    cloud.lists[0] += [Rule("ingress", "6", "172.21.0.0/24", (22022, 22022))]
    cloud.own["n1", 0] = [RuleSet(GROUP, "group1", "more", (Rule("ingress", "6", VENDOR, (port, port)),))]

    assert ("All is well" in cloud.verdict()) is is_well, cloud.verdict()


@pytest.mark.parametrize(("pair", "is_well"), [(CUSTOMER, False), (MAPPED, True)])
def test_the_transit_port_needs_an_address_pair_for_the_mapped_addresses(pair, is_well):
    cloud = opened(customer())
    cloud.pairs = {f"{name}-0": [pair] for name in cloud.facts}

    assert cloud.is_well() is is_well


def test_a_run_says_once_that_no_route_leads_to_a_new_mapping():
    assert f"no entry of `routes` leads {MAPPED} to the routers" in opened(customer(TRANSIT)).notices()
    assert opened(customer(TRANSIT)).notices(had_networks=[MAPPED]) == opened(customer()).notices() == ""


def test_a_large_set_of_connections_behaves_like_its_parts():
    draw = random.Random(1)

    def some():
        return [ConnectionSet.of(6, f"10.0.{draw.randrange(256)}.0/{draw.randint(20, 26)}") for _ in range(30)]

    for one, two in ((some(), some()) for _ in range(10)):
        left, right = ConnectionSet.union(one), ConnectionSet.union(two)
        assert left & right == ConnectionSet.union(a & b for a in one for b in two)
        assert not (left - right) & right
        assert not left - (left - right) - right


# The VIPs' ports


def with_ports(third=0, source=WORLD):
    """Return routers with a port on one VIP, and the cluster's security group for it."""
    vips = [TO_MAPPED, POD]
    vips[third] = {**vips[third], "ports": [{"port": 443, "from": source}]}
    cloud = customer(*vips)
    for node in cloud.facts:
        cloud.own[node, third] = [RuleSet(GROUP, "ports", "any name", (HTTPS._replace(peer=source),))]
    return cloud


def view(cloud):
    return SecurityView.of(cloud.examined["security"])


def guarded(cloud, facts=None):
    return local_ports.with_local_ports(cloud.model, facts or {}, view(cloud))


def closed(cloud, facts=None):
    return [(port["ports"], port["sources"]) for port in guarded(cloud, facts)["routing"].get("local_ports", ())]


@pytest.mark.parametrize(
    ("rule", "expected"),
    [
        (HTTPS._replace(ports=(80, 80)), [("443", [WORLD])]),
        (HTTPS._replace(peer="128.0.0.0/1"), [("443", ["0.0.0.0/1"])]),
        (HTTPS._replace(ports=None), []),
        (HTTPS._replace(peer="a-group"), []),
        (HTTPS._replace(peer="a-group", member_networks=("128.0.0.0/1",)), [("443", ["0.0.0.0/1"])]),
    ],
)
def test_the_routers_forward_a_vips_port_only_for_the_clients_of_the_users_own_rules(rule, expected):
    cloud = with_ports()
    cloud.lists[0].append(rule)

    assert closed(cloud) == expected
    assert bool(list(local_ports.notice(cloud.model, {}, view(cloud)))) is (rule.peer == "a-group")


def test_a_vips_port_is_closed_to_a_mapped_customer_by_its_new_addresses():
    assert MAPPED in closed(with_ports(1, CUSTOMER))[0][1]


def test_the_rules_for_a_vips_port_do_not_count_as_forwarded_traffic():
    assert "forward nothing but SSH and ICMP" in with_ports().verdict()


def test_a_failed_read_of_the_rules_leaves_the_closed_ports_as_they_are():
    cloud = with_ports()
    facts = {"n1": {"site": site(guarded(cloud), "n1")}}
    cloud.groups["n2"] = [RuleSet(GROUP, "group1", problem="throttled")]

    assert closed(cloud, facts) == [("443", [WORLD])]


def test_the_status_says_that_the_nodes_lag_behind_the_rules_and_a_run_says_what_it_closes():
    cloud = with_ports()
    before, after = ({"n1": {"site": site(model, "n1")}} for model in (cloud.model, guarded(cloud)))

    def findings(facts):
        return "".join(each.text for each in local_ports.outdated(cloud.model, facts, view(cloud)))

    assert "open TCP 443 of the hosts beyond" in findings(before)
    assert "no longer forward TCP 443" in "".join(local_ports.notice(cloud.model, before, view(cloud)))
    assert (findings(after), list(local_ports.notice(cloud.model, after, view(cloud)))) == ("", [])
    cloud.lists[0].append(HTTPS)
    assert "keep the routers from forwarding TCP 443" in findings(after)


@pytest.mark.parametrize(
    ("routed", "keys", "has_snat", "is_well"),
    [
        ([MAPPED, "100.64.4.0/24"], {}, False, True),
        (["100.64.0.0/16"], {}, False, True),
        # The routes are somebody else's, such as Terraform's.
        ([], {}, False, True),
        ([MAPPED, "100.64.9.0/24"], {}, False, False),
        ([MAPPED], {}, True, False),
        ([MAPPED], {"inbound": []}, False, False),
        ([MAPPED], {"inbound": []}, True, True),
    ],
)
def test_a_mapped_customer_without_a_route_fails_the_verdict_if_the_others_have_one(routed, keys, has_snat, is_well):
    networks = [
        {"name": "acme", "destination": CUSTOMER, "mapped_to": MAPPED},
        {"name": "other", "destination": "172.16.2.0/24", "mapped_to": "100.64.4.0/24", **keys},
    ]
    routes = [{"route_table_id": TABLE, "destination": each} for each in routed]
    cloud = opened(Cloud({**TRANSIT, "routes": routes, "snat": has_snat}, {**POD, "networks": networks}))

    assert ("no entry of `routes` leads 100.64.4.0/24" not in cloud.verdict(), cloud.is_well()) == (is_well, is_well)
