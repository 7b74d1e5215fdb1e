# SPDX-License-Identifier: GPL-3.0-or-later
"""The keys `mapped_to`, `inbound` and `outbound` of a network."""

import itertools
import random
from ipaddress import IPv4Network

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._agent import kernel_modules, routing
from ansible_collections.cloudvip.ha.plugins.plugin_utils._agent.bindings import routed_networks
from ansible_collections.cloudvip.ha.plugins.plugin_utils._agent.site import vip_ports
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.settings import Settings
from ansible_collections.cloudvip.ha.plugins.plugin_utils._inventory.review import review
from ansible_collections.cloudvip.ha.plugins.plugin_utils._model import present_vips
from ansible_collections.cloudvip.ha.plugins.plugin_utils._model.applied import applied_form
from ansible_collections.cloudvip.ha.plugins.plugin_utils._operations import drill_filters
from ansible_collections.cloudvip.ha.plugins.plugin_utils._run.changes import changes
from ansible_collections.cloudvip.ha.plugins.plugin_utils._run.omissions import Inventory, omissions

from tests.unit.plugins.models import installed
from tests.unit.plugins.properties.inventories import bare_fact

FACTS = {"n1": bare_fact(1), "n2": bare_fact(2)}
REAL, MAPPED, EVERYONE = "172.16.1.0/24", "100.64.3.0/24", "0.0.0.0/0"
FIRST = {"name": "first", "destination": REAL}
SECOND = {"name": "second", "destination": REAL, "mapped_to": MAPPED}
FILTERED = {
    **SECOND,
    "inbound": [{"port": 443}, {"port": 5666, "from": "172.20.136.16/28"}, {"protocol": "icmp"}],
    "outbound": [{"port": "514-515", "protocol": "udp", "to": ["172.20.136.20", "172.20.136.21"]}],
}


def vips(*second, first=(FIRST,), **keys):
    return [
        {"name": "transit", "address": "10.0.0.50/24"},
        {"name": "pod1", "address": "10.1.0.50/24", "networks": list(first)},
        {"name": "pod2", "address": "10.2.0.50/24", "networks": list(second), **keys},
    ]


def reviewed(entries, facts=FACTS, **settings):
    return review(entries, Settings("web", list(facts), facts, **settings))


def model(entries):
    found = reviewed(entries)
    assert found["problems"] == []
    return found["model"]


def running(entries):
    """Return the facts of nodes on which the entries were applied."""
    return {node: {**fact, **installed(model(entries), node)} for node, fact in FACTS.items()}


def on_node(network):
    return routing.node_routing(model(vips(network)), "n1", FACTS["n1"]["vnics"])["subnets"][1]["networks"][0]


def test_a_node_gets_the_mapping_and_one_rule_for_each_port_and_peer():
    assert on_node(FILTERED) == {
        **SECOND,
        "via": "10.2.0.1",
        "inbound": [
            {"protocol": "tcp", "ports": "443", "peer": EVERYONE},
            {"protocol": "tcp", "ports": "5666", "peer": "172.20.136.16/28"},
            {"protocol": "icmp", "ports": "", "peer": EVERYONE},
        ],
        "outbound": [{"protocol": "udp", "ports": "514-515", "peer": f"172.20.136.{n}/32"} for n in (20, 21)],
    }
    assert routed_networks(model(vips(FILTERED))) == [REAL, MAPPED]
    assert {"xfrm_user", "nft_ct", "nft_fib_inet"} <= set(kernel_modules.needed(model(vips(FILTERED))))


def test_an_empty_list_lets_nothing_pass_and_all_is_the_same_as_no_filter():
    assert on_node({**SECOND, "inbound": [], "outbound": "all"}) == {**SECOND, "via": "10.2.0.1", "inbound": []}


@pytest.mark.parametrize(
    ("keys", "said"),
    [
        ({"mapped_to": "100.64.0.0/22"}, "expected a /24, because each address"),
        ({"mapped_to": "10.0.0.0/24"}, "mapped_to = '10.0.0.0/24': expected a network apart from 10.0.0.0/24, which"),
        ({"mapped_to": "169.254.169.0/24"}, "metadata service"),
        ({"mapped_to": REAL}, "Give the newer one `mapped_to`"),
        ({"destination": "172.16.9.0/24", "mapped_to": REAL}, "`mapped_to` needs addresses that no other network has"),
        ({"destination": "10.2.0.0/24"}, "apart from 10.2.0.0/24, which the nodes reach"),
        ({"mapped_to": None}, "mapped_to is empty"),
        ({"inbound": None}, "inbound is empty"),
        ({"outbound": ""}, "[] for none, or all"),
        ({"inbound": "none"}, "[] for none, or all"),
        ({"inbound": False}, "[] for none, or all"),
        ({"inbound": [None]}, "a mapping, such as {port: 443"),
        ({"inbound": [443]}, "a mapping, such as {port: 443"),
        ({"inbound": [{}]}, "inbound[0].port is not set"),
        ({"inbound": [{"protocol": "udp"}]}, "inbound[0].port is not set"),
        ({"inbound": [{"port": 0}]}, "a port from 1 to 65535"),
        ({"inbound": [{"port": 1, "protocol": "gre"}]}, "tcp or udp or icmp"),
        ({"inbound": [{"port": 8, "protocol": "icmp"}]}, "port = 8: there is no such key"),
        *(({"inbound": [{"port": 1, "from": empty}]}, "from is empty") for empty in (None, "", [], "[]")),
        ({"inbound": [{"port": 1, "to": REAL}]}, "known are port, protocol, from"),
        ({"outbound": [{"port": 1, "from": REAL}]}, "known are port, protocol, to"),
        ({"outbound": [{"port": 1, "to": "::/0"}]}, "an IPv4 network"),
        ({"outbound": [{"port": 1, "to": "CHANGE_ME"}]}, "placeholder"),
    ],
)
def test_invalid_keys_are_refused(keys, said):
    assert said in "\n".join(reviewed(vips({**SECOND, **keys}))["problems"])


def test_a_protocol_that_is_null_gets_its_default():
    null, plain = (model(vips({**SECOND, "inbound": [{"port": 1, **keys}]})) for keys in ({"protocol": None}, {}))

    assert null == plain


def test_equal_networks_behind_one_pod_are_refused_even_with_a_mapping():
    (problem,) = reviewed(vips(first=(FIRST, SECOND)))["problems"]

    assert "Put the newer one behind another POD" in problem


def test_the_networks_of_a_new_pod_are_refused_before_its_interfaces_are_attached():
    pod = {"name": "new", "address": "10.9.0.50/24", "subnet_id": "ocid1.subnet.a", "networks": [FIRST]}

    assert "cannot tell them apart" in "".join(reviewed(vips(), pods=[pod], predicted=True)["problems"])


@pytest.mark.parametrize("seed", range(150))
def test_exactly_the_networks_that_a_router_could_not_tell_apart_are_refused(seed):
    draw, pods = random.Random(seed), ([], [])

    def some(length):
        return IPv4Network((f"172.16.{draw.randrange(16)}.0", length), strict=False)

    drawn = []
    for number in range(3):
        real, pod = some(draw.randint(22, 24)), draw.randrange(2)
        known = draw.choice([real, some(real.prefixlen)])
        drawn.append((pod, real, known))
        pods[pod].append({"name": f"c{number}", "destination": str(real), "mapped_to": str(known)})
    clashes = (
        any(a.overlaps(b) for a in one[1:] for b in two[1:]) if one[0] == two[0] else one[2].overlaps(two[2])
        for one, two in itertools.combinations(drawn, 2)
    )

    assert bool(reviewed(vips(*pods[1], first=pods[0]))["problems"]) is any(clashes)


def without(entry, key):
    return {name: value for name, value in entry.items() if name != key}


@pytest.mark.parametrize(
    ("forgotten", "said", "written"),
    [
        (without(FILTERED, "inbound"), "it has no value for `inbound`", {"inbound": "all"}),
        (without(FILTERED, "outbound"), "it has no value for `outbound`", {"outbound": "all"}),
        (without(FILTERED, "mapped_to"), "it has no value for `mapped_to`", {"mapped_to": REAL}),
        (
            {**FILTERED, "inbound": [{"port": 5666}]},
            "the rule for 5666 has no value for `from`",
            {"inbound": [{"port": 5666, "from": EVERYONE}]},
        ),
    ],
)
def test_a_forgotten_key_is_refused_and_a_written_value_opens_the_filter(forgotten, said, written):
    applied, settings = applied_form(model(vips(FILTERED, first=()))), Settings("web", list(FACTS), FACTS)

    def refusals(*networks):
        entries = vips(*networks, first=())
        return omissions(applied, model(entries), Inventory(entries, settings, lambda _name, _node: True))

    (refusal,) = refusals(forgotten)

    assert refusal.reason == said
    assert refusals({**forgotten, **written}) == refusals(FILTERED) == refusals() == []


def test_the_summary_names_a_new_customer_and_a_changed_filter():
    def lines(before, after):
        return [line for line in changes(model(after), running(before), "") if "updated" not in line]

    inbound = "443, 5666 from 172.20.136.16/28, icmp"
    outbound = "514-515/udp to 172.20.136.20/32, 514-515/udp to 172.20.136.21/32"
    (added,) = lines(vips(), vips(FILTERED))

    assert added.startswith(f"web: network second added: destination {REAL}; ")
    assert added.endswith(f"mapped_to {MAPPED}; inbound {inbound}; outbound {outbound}")
    assert lines(vips(FILTERED), vips({**FILTERED, "outbound": []})) == [f"web: second: outbound {outbound} → none"]


@pytest.mark.parametrize(
    ("source", "admitted"),
    [("172.16.1.8/30", ["100.64.3.8/30"]), ("172.16.0.0/12", [MAPPED, "172.16.0.0/12"]), (EVERYONE, [EVERYONE])],
)
def test_the_firewall_opens_a_vips_port_to_the_mapped_addresses_of_its_clients(source, admitted):
    ports = vip_ports(model(vips(SECOND, ports=[{"port": 53, "from": source}])))

    assert [port["source"] for port in ports] == admitted


@pytest.mark.parametrize(
    ("address", "interface", "is_refused"),
    [("100.64.3.9", "eth0", True), ("172.16.1.9", "eth2", True), ("172.16.1.9", "eth0", False)],
)
def test_a_mapping_is_refused_if_it_would_cut_the_node_off_from_its_name_server(address, interface, is_refused):
    path = {"address": address, "what": "a name server", "interface": interface, "via": "10.2.0.1"}
    built = model(vips(SECOND, first=()))

    assert bool(routing.diverted_route_problems(built, "n1", FACTS["n1"]["vnics"], [path])) is is_refused


def test_a_drill_says_that_a_filter_would_stop_its_pings_or_its_connections():
    def networks(*inbound):
        entries = vips({**SECOND, "inbound": list(inbound)}, first=())
        return present_vips({"cloudvip_vips": entries}, "web", list(FACTS))[2].router_settings.networks

    def refusal(found, server=""):
        return "".join(drill_filters.problems(found, ["100.64.3.10", "192.0.2.1"], server, 7007))

    pings = networks({"protocol": "icmp", "from": "172.20.136.20"})

    assert "add {protocol: icmp}, with" in refusal(networks({"port": 443}))
    assert "add {port: 7007}, with" in refusal(pings, "100.64.3.10")
    assert refusal(pings) == refusal(networks({"protocol": "icmp"}, {"port": "7000-7010"}), "100.64.3.10") == ""
    assert "only from 172.20.136.20/32" in drill_filters.hint(pings, ["100.64.3.10"])
    assert f"is reached at {MAPPED}" in drill_filters.hint(pings, ["172.16.1.10"])
