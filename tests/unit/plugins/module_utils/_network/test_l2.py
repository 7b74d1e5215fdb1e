# SPDX-License-Identifier: GPL-3.0-or-later
"""The interface facts of a node in a network without a cloud."""

from __future__ import annotations

import json
from collections.abc import Sequence
from typing import Any

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._network import host, l2

HOST = host.Host({}, {}, {}, {}, [], {}, frozenset(), {}, "eth0", frozenset(), frozenset())


def address(local: str, prefix: int, **values: Any) -> dict[str, Any]:
    family = "inet6" if ":" in local else "inet"
    return {"family": family, "local": local, "prefixlen": prefix, "scope": "global", **values}


def link(name: str, mac: str, *addresses: dict[str, Any], kind: str = "ether") -> dict[str, Any]:
    return {"ifname": name, "address": mac, "link_type": kind, "addr_info": list(addresses)}


LOOPBACK = link("lo", "00:00:00:00:00:00", {**address("127.0.0.1", 8), "scope": "host"}, kind="loopback")
ETH0 = link("eth0", "02:AA:00:00:00:01", address("10.0.0.11", 24), address("2001:db8::11", 64))
ETH1 = link("eth1", "02:aa:00:00:00:02", address("10.1.0.11", 24))
DEFAULT = {"dst": "default", "gateway": "10.0.0.1", "dev": "eth0"}


def gather(*links: dict[str, Any], routes: Sequence[dict[str, Any]] = (DEFAULT,), **more: Any) -> dict[str, Any]:
    def run(argv: Sequence[str]) -> str:
        if "route" in argv:
            return (
                json.dumps([each for each in routes if "match" in argv or each["dst"] == "default"])
                if "-4" in argv
                else ""
            )
        return json.dumps([LOOPBACK, {}, *links])

    return l2.gather(HOST._replace(vips=["10.0.0.50"]), run, **more)


def test_the_interface_with_the_default_route_comes_first() -> None:
    first, second = gather(ETH1, ETH0)["vnics"]

    assert (first["interface"], first["private_ip"], first["subnet_cidr"]) == ("eth0", "10.0.0.11", "10.0.0.0/24")
    assert (first["mac"], first["virtual_router_ip"]) == ("02:aa:00:00:00:01", "10.0.0.1")
    assert first["ipv6_subnet_cidr"] == "2001:db8::/64"
    assert (second["interface"], second["virtual_router_ip"]) == ("eth1", None)


def test_a_vip_is_not_taken_for_the_address_of_the_node() -> None:
    other = address("10.0.0.60", 24, secondary=True)
    served = link("eth0", "02:aa:00:00:00:01", address("10.0.0.50", 32), other, address("10.0.0.11", 24))

    assert gather(served)["vnics"][0]["private_ip"] == "10.0.0.11"


def test_additional_subnets_of_an_interface_are_reported_except_in_a_cloud() -> None:
    further = address("10.0.9.11", 24), address("2001:db8:9::11", 64), address("2001:db8:9::abc", 64, temporary=True)
    links = (
        {**ETH0, "addr_info": [*ETH0["addr_info"], *further]},
        link("six", "02:aa:00:00:00:06", address("fd00::1", 64)),
    )

    first, second = gather(*links)["vnics"]

    assert (first["private_ip"], first["other_addresses"]) == ("10.0.0.11", ["10.0.9.11/24", "2001:db8:9::11/64"])
    assert (second["private_ip"], second["ipv6_subnet_cidr"]) == ("fd00::1", "fd00::/64")
    assert gather(*links, has_ports=True) == gather(ETH0)


def test_a_node_with_only_slash_32_addresses_takes_the_one_that_is_not_a_vip_as_its_own() -> None:
    own = link("eth0", "02:aa:00:00:00:01", address("10.0.0.50", 32), address("10.0.0.11", 32))
    overlay = link("flannel.1", "02:aa:00:00:00:07", address("10.42.0.0", 32))

    assert [port["subnet_cidr"] for port in gather(overlay, own)["vnics"]] == ["10.0.0.11/32"]


def test_a_node_without_a_default_route_is_accepted_and_has_no_router() -> None:
    assert gather(ETH0, routes=[])["vnics"][0]["virtual_router_ip"] is None


def test_a_node_without_an_ipv4_address_is_an_error() -> None:
    with pytest.raises(host.NodeError, match="no interface has an IPv4 address"):
        gather(link("eth0", "02:aa:00:00:00:01"))


def test_an_address_is_probed_on_the_interface_of_its_subnet() -> None:
    def run(_argv: Sequence[str]) -> str:
        return json.dumps([LOOPBACK, ETH0, ETH1])

    assert l2.probe_targets(["10.1.0.50", "2001:db8::50", "192.0.2.1"], run) == [
        ("eth0", "02:aa:00:00:00:01", "2001:db8::50", "2001:db8::11"),
        ("eth1", "02:aa:00:00:00:02", "10.1.0.50", "10.1.0.11"),
    ]


def test_a_vip_outside_all_subnets_is_arp_probed_on_the_interface_configured_for_it() -> None:
    found = l2.probe_targets(["192.0.2.1"], lambda _: json.dumps([ETH0, ETH1]), {"192.0.2.1": "eth1"})

    assert found == [("eth1", "02:aa:00:00:00:02", "192.0.2.1", "0.0.0.0")]


def test_malformed_output_of_ip_is_an_error() -> None:
    with pytest.raises(host.NodeError, match="the output of ip is not understood"):
        gather(link("eth0", "02:aa:00:00:00:01", address("10.0.0", 24)))


@pytest.mark.parametrize(
    ("other", "answers"),
    [
        ({**link("lo", "", address("203.0.113.7", 32), kind="loopback"), "flags": ["LOOPBACK"]}, True),
        ({**link("dummy0", "02:aa:00:00:00:09", address("203.0.113.7", 32)), "flags": ["NOARP"]}, True),
        (link("eth2", "02:aa:00:00:00:09", address("10.0.0.12", 24)), True),
        ({**link("wg0", "", address("10.9.0.1", 24), kind="none"), "flags": ["NOARP", "POINTOPOINT"]}, False),
        ({**link("lo", "", address("10.0.0.50", 32), kind="loopback"), "flags": ["LOOPBACK"]}, False),
        (ETH1, False),
    ],
    ids=["lo", "dummy", "same subnet", "tunnel", "our VIP", "another subnet"],
)
def test_the_fact_says_whether_an_interface_may_have_to_answer_arp_for_other_interfaces(other, answers):
    assert gather(ETH0, other)["vnics"][0].get("answers_for_others", False) is answers
