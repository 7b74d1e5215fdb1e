# SPDX-License-Identifier: GPL-3.0-or-later
"""The keys `networks`, `snat` and `isolated`, and `cloudvip_sync_connections`."""

import itertools
import re

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._agent import routing
from ansible_collections.cloudvip.ha.plugins.plugin_utils._agent.site import agent_fingerprint, site
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.settings import Settings
from ansible_collections.cloudvip.ha.plugins.plugin_utils._inventory.review import review
from ansible_collections.cloudvip.ha.plugins.plugin_utils._model.routing import forwarding_of, unnamed_forwarding
from ansible_collections.cloudvip.ha.plugins.plugin_utils._roles import conntrackd, firewall_opening
from ansible_collections.cloudvip.ha.plugins.plugin_utils._run.changes import site_changes

from tests.unit.plugins.models import installed

CUSTOMER = {"name": "one", "destination": "172.16.1.0/24"}
TRANSIT = {"name": "transit", "address": "10.0.0.100/24"}


def vnics(number, gateway="10.1.0.1"):
    return [
        {
            "vnic_id": f"{name}-{number}",
            "mac": f"02:00:00:00:0{third}:{number:02x}",
            "private_ip": f"10.{third}.0.{10 + number}",
            "subnet_cidr": f"10.{third}.0.0/24",
            "virtual_router_ip": router,
            "interface": name,
        }
        for third, (name, router) in enumerate((("eth0", "10.0.0.1"), ("eth1", gateway)))
    ]


def reviewed(pod, *more, count=2, gateway="10.1.0.1", **settings):
    facts = {f"n{number}": {"vnics": vnics(number, gateway)} for number in range(count)}
    vips = [TRANSIT, {"name": "pod", "address": "10.1.0.100/24", **pod}, *more]
    return review(vips, Settings("routers", list(facts), facts, cloud="none", **settings))


def model(pod, *more, **settings):
    found = reviewed(pod, *more, **settings)
    assert found["problems"] == []
    return found["model"]


def test_the_cluster_model_has_no_routing_section_if_no_vip_sets_snat_isolated_or_networks():
    assert "routing" not in model({"snat": False, "isolated": "no", "networks": []})


@pytest.mark.parametrize(
    "written",
    [[CUSTOMER], CUSTOMER, {"one": {"destination": "172.16.1.0/24"}}, [{**CUSTOMER, "destination": " 172.16.1.0/24 "}]],
)
def test_a_customer_network_is_routed_through_the_subnets_gateway_unless_via_names_a_next_hop(written):
    (subnet,) = routing.node_routing(model({"networks": written}), "n0", vnics(0))["subnets"]
    (other,) = routing.node_routing(model({"networks": [{**CUSTOMER, "via": "10.1.0.9"}]}), "n0", vnics(0))["subnets"]

    assert subnet["networks"] == [{**CUSTOMER, "via": "10.1.0.1"}]
    assert other["networks"] == [{**CUSTOMER, "via": "10.1.0.9"}]


def test_adding_a_customer_network_leaves_the_vip_groups_unchanged_and_needs_no_run_of_site_yml():
    before, after = model({}), model({"networks": [CUSTOMER], "snat": True, "isolated": True})

    assert before["groups"] == after["groups"]
    assert site_changes(after, {node: installed(before, node) for node in before["nodes"]}, agent_fingerprint()) == []


def test_a_single_vip_with_customer_networks_behind_it_makes_the_cluster_a_router():
    found = review([{**TRANSIT, "networks": [CUSTOMER]}], Settings("routers", ["a", "b"], cloud="none"))

    assert found["model"]["router"]


@pytest.mark.parametrize(
    ("pod", "said"),
    [
        ({"networks": [CUSTOMER, {"name": "two", "destination": "172.16.0.0/16"}]}, "apart from 172.16.0.0/16 of two"),
        ({"networks": [CUSTOMER, {**CUSTOMER, "name": "two"}]}, "apart from 172.16.1.0/24 of one"),
        ({"networks": [{**CUSTOMER, "destination": "10.0.0.0/8"}]}, "apart from 10.0.0.0/24, which the nodes reach"),
        ({"networks": [{**CUSTOMER, "destination": "0.0.0.0/0"}]}, "loopback"),
        ({"networks": [{**CUSTOMER, "destination": "169.254.169.254"}]}, "metadata service"),
        ({"networks": [{**CUSTOMER, "destination": "172.16.1.5/24"}]}, "write destination: 172.16.1.0/24"),
        ({"networks": [{**CUSTOMER, "destination": "2001:db8::/64"}]}, "an IPv4 network"),
        ({"networks": [{"name": "one", "destinatiom": "172.16.1.0/24"}]}, "did you mean 'destination'"),
        ({"networks": ["172.16.1.0/24"]}, "a mapping, such as {name: customer1"),
        ({"networks": [{**CUSTOMER, "via": "10.0.0.9"}]}, "a router in 10.1.0.0/24"),
        ({"networks": [{**CUSTOMER, "via": "10.1.0.100"}]}, "not one of this cluster"),
        ({"networks": [{**CUSTOMER, "via": "gateway"}]}, "the IPv4 address of a router"),
        ({"networks": [CUSTOMER] * 2501}, "expected at most 2500"),
        ({"snat": "10.1.0.100"}, "snat = '10.1.0.100': expected true or false"),
        ({"address": "2001:db8::5/64", "snat": True}, "routers forward only IPv4"),
        ({"address": "10.0.0.101/24", "isolated": True}, "eth0 is the nodes' primary interface"),
    ],
)
def test_invalid_networks_snat_or_isolated_values_are_refused(pod, said):
    assert said in "\n".join(reviewed(pod)["problems"])


def test_a_network_needs_via_if_its_subnet_has_no_gateway():
    (problem, *_) = reviewed({"networks": [CUSTOMER]}, gateway=None)["problems"]

    assert "via is not set: expected the router that leads there: n0 knows no gateway on eth1" in problem


def test_two_snat_vips_on_one_interface_are_refused():
    second = {"name": "second", "address": "10.1.0.101/24", "snat": True}

    assert "pod is already the SNAT address of eth1" in "".join(reviewed({"snat": True}, second)["problems"])


@pytest.mark.parametrize(
    ("pod", "more", "said"),
    [
        ({"group": "other"}, [], "the nodes route nothing"),
        ({}, [{"name": "x", "address": "10.0.0.101/24", "group": "other", "snat": True}], "not in main and other"),
    ],
)
def test_conntrack_sync_needs_exactly_one_vip_group_that_routes_traffic(pod, more, said):
    assert said in "".join(reviewed(pod, *more, sync_connections=True)["problems"])


@pytest.mark.parametrize("count", [2, 3, 16])
def test_each_pair_of_nodes_gets_its_own_conntrackd_port_which_the_firewall_opens(count):
    built = model({}, count=count, sync_connections=True)
    ports = {node: {peer["name"]: peer["port"] for peer in routing.peers(built, node)} for node in built["nodes"]}

    assert all(ports[one][other] == ports[other][one] for one, other in itertools.combinations(ports, 2))
    assert all(
        len(set(own.values())) == count - 1 and set(own.values()) <= set(range(3781, 3797)) for own in ports.values()
    )
    assert {"protocol": "udp", "ports": "3780-3796"} in firewall_opening.plan(built, "n0", {}, False)["services"]


def test_the_conntrackd_unit_and_file_for_a_removed_peer_are_deleted():
    plan = conntrackd.plan(model({}, sync_connections=True), "n0", ["n1.conf", "n7.conf", "notes"])

    assert (plan["old_units"], plan["old_files"]) == (
        ["cloudvip-conntrackd@n7.service"],
        ["/etc/cloudvip/conntrackd/n7.conf"],
    )


@pytest.mark.parametrize(
    ("address", "interface", "via", "is_refused"),
    [
        ("172.16.1.9", "eth0", "10.0.0.1", True),
        ("172.16.1.9", "eth1", "10.1.0.1", False),
        ("172.16.2.9", "eth0", "", False),
    ],
)
def test_a_customer_network_is_refused_if_its_route_would_divert_traffic_to_the_nodes_name_server(
    address, interface, via, is_refused
):
    path = {"address": address, "what": "a name server", "interface": interface, "via": via}

    assert bool(routing.diverted_route_problems(model({"networks": [CUSTOMER]}), "n0", vnics(0), [path])) is is_refused


@pytest.mark.parametrize(
    ("site", "setting", "expected"),
    [
        (None, "auto", "routed"),
        ({"router": False}, "auto", "routed"),
        ({"router": True, "forwarding": "routed"}, "auto", "routed"),
        ({}, "auto", "all"),
        ({"router": True}, "auto", "all"),
        ({"router": True, "forwarding": "kept"}, "auto", "all"),
        ({"router": True}, "routed", "routed"),
    ],
)
def test_the_forwarding_mode_of_running_routers_is_read_from_the_nodes(site, setting, expected):
    facts = {"old": {"site": site or {}, "vips": [] if site is None else ["10.0.0.4"]}, "new": {"site": {}, "vips": []}}

    assert forwarding_of(Settings("web", list(facts), facts, forwarding=setting)) == expected


@pytest.mark.parametrize(("settings", "noted"), [({}, True), ({"give_way": False}, False)])
def test_the_value_of_cloudvip_give_way_is_stored_in_the_nodes_config_json(settings, noted):
    assert site(model({}, **settings), "n0")["give_way"] is noted


def test_forwarding_none_keeps_a_cluster_with_vips_in_two_subnets_from_being_a_router():
    proxy = model({}, forwarding="none")

    assert (model({})["router"], proxy["router"]) == (True, False)
    assert forwarding_of(Settings("routers", ["n0"], {"n0": {"vips": ["a"], "site": site(proxy, "n0")}})) == "routed"


@pytest.mark.parametrize(
    ("vip", "settings"),
    [({"snat": True}, {}), ({"isolated": True}, {}), ({"networks": [CUSTOMER]}, {}), ({}, {"sync_connections": True})],
)
def test_settings_of_routers_are_refused_without_forwarding(vip, settings):
    (problem,) = reviewed(vip, forwarding="none", **settings)["problems"]

    assert "cloudvip_forwarding" in problem
    assert [*vip, *settings][0] in problem


def omitted(pod, running=None, forwarding="auto", **settings):
    """Return the refusals of a run. `running` is the section `site` of nodes that are set up already."""
    state = {} if running is None else {"site": running, "vips": ["10.0.0.100"]}
    facts = {f"n{number}": {"vnics": vnics(number), **state} for number in range(2)}
    given = Settings("web", list(facts), facts, forwarding=forwarding, **{"cloud": "none", **settings})
    found = review([TRANSIT, {"name": "pod", "address": "10.1.0.100/24", **pod}], given)
    assert found["problems"] == []
    return unnamed_forwarding(found["model"], given)


ROUTED = {"router": True, "forwarding": "routed"}


@pytest.mark.parametrize(
    ("pod", "running", "settings", "offered"),
    [
        ({}, None, {}, ["none", "routed"]),
        ({"snat": False, "networks": []}, None, {"sync_connections": True}, ["none", "routed"]),
        ({}, ROUTED, {}, ["none", "routed"]),
        ({}, {"router": False, "forwarding": "none"}, {}, ["none", "routed"]),
        ({}, {}, {}, ["none", "all"]),
        ({}, {"router": True, "forwarding": "kept"}, {}, ["none", "all"]),
        ({"snat": True}, {"router": True}, {}, ["routed", "all"]),
        ({"snat": True}, {"router": True, "forwarding": "all"}, {}, ["routed", "all"]),
    ],
)
def test_forwarding_that_the_inventory_does_not_name_is_refused_with_lines_that_end_the_refusal(
    pod, running, settings, offered
):
    (refusal,) = omitted(pod, running, **settings)

    assert re.findall(r"write `cloudvip_forwarding: (\w+)`", refusal) == offered
    assert (" now" in refusal) is (running is not None and running.get("router", True))
    assert [omitted(pod, running, value) for value in offered] == [[], []]


@pytest.mark.parametrize("running", [None, ROUTED])
@pytest.mark.parametrize(
    "pod", [{"snat": True}, {"isolated": True}, {"networks": [CUSTOMER]}, {"group": "other"}, {"state": "absent"}]
)
def test_declared_routers_and_groups_in_one_subnet_need_no_cloudvip_forwarding(pod, running):
    assert omitted(pod, running) == []


@pytest.mark.parametrize(
    ("count", "way_out", "vip", "loose"),
    [
        (1, True, TRANSIT, None),
        (1, True, {**TRANSIT, "snat": True}, None),
        (1, False, TRANSIT, ["eth0"]),
        (2, True, {"name": "pod", "address": "10.1.0.100/24"}, ["eth1"]),
        (2, True, {"name": "pod", "address": "10.1.0.100/24", "snat": True}, ["eth0", "eth1"]),
    ],
)
def test_reverse_paths_are_checked_loosely_only_where_a_client_has_a_second_way_back(count, way_out, vip, loose):
    facts = {
        f"n{number}": {"vnics": [{**each, "way_out": way_out} for each in vnics(number)[:count]]} for number in (0, 1)
    }

    found = review([vip], Settings("web", list(facts), facts, cloud="none"))["model"]

    assert found.get("loose_interfaces", {}).get("n0") == loose
