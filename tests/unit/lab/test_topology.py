# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

from copy import deepcopy
from typing import Any

import pytest

from lab import topology
from lab.fabric.plan import port_name

SMALL: dict[str, Any] = {
    "name": "small",
    "cidrs": ["10.1.0.0/16"],
    "subnets": {"a": {"cidr": "10.1.1.0/24", "routes": [{"to": "10.1.2.0/24", "via": "10.1.1.9"}]}},
    "nodes": {"n1": {"vnics": {"ens3": {"subnet": "a", "address": "10.1.1.11"}}}},
    "clients": {"c": {"vnics": {"eth0": {"subnet": "a", "address": "10.1.1.100"}}}},
}


def changed(path: str, value: object) -> dict[str, Any]:
    """SMALL with the value at a dotted path replaced."""
    data = deepcopy(SMALL)
    *parents, last = path.split(".")
    place = data
    for key in parents:
        place = place[key]
    place[last] = value
    return data


@pytest.mark.parametrize("name", topology.names())
def test_shipped_topologies_load_and_their_ports_have_distinct_names(name: str) -> None:
    shape = topology.load(name)
    ports = [port_name(v.instance, v.interface) for i in shape.instances for v in i.vnics]
    assert len(set(ports)) == len(ports)


@pytest.mark.parametrize(
    ("path", "value", "words"),
    [
        ("nodes.n1.vnics.ens3.address", "10.1.2.11", "n1.ens3: address 10.1.2.11 is not in subnet a"),
        ("nodes.n1.vnics.ens3.subnet", "b", "n1.ens3: subnet 'b' is not one of ['a']"),
        ("clients.c.vnics.eth0.address", "10.1.1.11", "already that of n1.ens3"),
        ("subnets.a.cidr", "192.168.0.0/24", "is in none of the VCN's cidrs|not in subnet"),
        ("subnets.a.cidr", "ten", "ten"),
        ("subnets.a.ipv6", "2001:db8::/48", "subnet a: 2001:db8::/48 is not a /64"),
        ("subnets.a.ingress", [{"from": "0.0.0.0/0", "protocol": "carp"}], "carp"),
        ("subnets.a.egress", [{"from": "0.0.0.0/0", "protocol": "all"}], "cannot have from"),
        ("subnets.a.egress", [{"to": "0.0.0.0/0", "protocol": "icmp", "ports": 7}], "cannot have ports"),
        ("flows", [{"from": "c", "to": "nobody"}], "flow c -> nobody"),
    ],
)
def test_a_bad_topology_is_refused_with_the_place_and_the_value(path: str, value: object, words: str) -> None:
    with pytest.raises(topology.TopologyError) as caught:
        topology.parse(changed(path, value))
    assert any(w in str(caught.value) for w in words.split("|"))


def test_a_subnet_admits_all_traffic_unless_it_has_ingress_rules() -> None:
    assert [(str(r.peer), r.protocol, r.ports) for r in topology.parse(SMALL).subnet("a").ingress] == [
        ("0.0.0.0/0", "all", None)
    ]
    rules = [
        {"from": "10.1.0.0/16", "protocol": "udp", "ports": "5405-5412"},
        {"from": "0.0.0.0/0", "protocol": "tcp", "ports": 22},
        {"from": "0.0.0.0/0", "protocol": "icmp"},
    ]
    strict = topology.parse(changed("subnets.a.ingress", rules)).subnet("a").ingress
    assert [(str(r.peer), r.protocol, r.ports) for r in strict] == [
        ("10.1.0.0/16", "17", (5405, 5412)),
        ("0.0.0.0/0", "6", (22, 22)),
        ("0.0.0.0/0", "1", None),
    ]
    assert topology.parse(changed("subnets.a.ingress", [])).subnet("a").ingress == ()


def shown(rules: tuple[topology.ListRule, ...]) -> list[str]:
    return [" ".join(str(part) for part in (r.peer, r.protocol, r.ports, r.icmp, r.stateless) if part) for r in rules]


@pytest.mark.parametrize(
    ("keys", "ingress", "egress"),
    [
        ({}, ["0.0.0.0/0 all True"], ["0.0.0.0/0 all True"]),
        ({"ipv6": "2001:db8::/64"}, ["0.0.0.0/0 all True", "::/0 all True"], ["0.0.0.0/0 all True", "::/0 all True"]),
        ({"ingress": []}, [], ["0.0.0.0/0 all"]),
        ({"egress": []}, ["0.0.0.0/0 all True"], []),
        (
            {
                "default_rules": True,
                "egress": [{"to": ["10.0.0.0/8", "fd00::/8"], "protocol": "udp", "stateless": True}],
            },
            ["0.0.0.0/0 6 (22, 22)", "0.0.0.0/0 1 (3, 4)", "10.1.0.0/16 1 (3,)"],
            ["0.0.0.0/0 all", "10.0.0.0/8 17 True", "fd00::/8 17 True"],
        ),
    ],
)
def test_a_security_list_has_defaults_for_what_the_file_leaves_out(keys, ingress, egress) -> None:
    subnet = topology.parse(changed("subnets.a", {"cidr": "10.1.1.0/24", **keys})).subnet("a")

    assert (shown(subnet.ingress), shown(subnet.egress)) == (ingress, egress)


def test_the_pair_topology_admits_only_ssh_icmp_and_echo_and_no_cluster_traffic() -> None:
    allowed = {(str(r.peer), r.protocol, r.ports) for r in topology.load("pair").subnet("app").ingress}
    assert allowed == {("0.0.0.0/0", "6", (22, 22)), ("0.0.0.0/0", "1", None), ("0.0.0.0/0", "17", (7, 7))}


def test_added_nodes_copy_the_layout_of_the_last_node() -> None:
    more = topology.load("vrouters").with_nodes(4)
    assert [n.name for n in more.nodes] == ["vr1", "vr2", "vr3", "vr4"]
    assert [str(v.address) for v in more.instance("vr4").vnics] == ["172.20.136.134", "10.0.0.8", "10.0.0.40"]
    assert [n.availability_domain for n in more.nodes[:3]] == ["AD-1", "AD-2", "AD-3"]
    assert {v.instance for v in more.instance("vr4").vnics} == {"vr4"}
    assert more.with_nodes(3) == topology.load("vrouters")


def test_more_nodes_than_a_subnet_has_free_addresses_for_are_refused() -> None:
    with pytest.raises(topology.TopologyError, match=r"address 10\.0\.0\.10 is already that of vr6\.ens5"):
        topology.load("vrouters").with_nodes(6)


def test_the_error_for_an_unknown_topology_lists_the_known_ones() -> None:
    with pytest.raises(topology.TopologyError, match="vrouters"):
        topology.load("nope")
