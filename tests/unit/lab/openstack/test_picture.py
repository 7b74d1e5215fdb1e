# SPDX-License-Identifier: GPL-3.0-or-later
"""What the fabric makes of Neutron's ports and rules."""

from __future__ import annotations

from ipaddress import ip_network
from typing import Any

import pytest

from lab.fabric.guard import Entry, Guard, Source, commands
from lab.openstack.picture import guards

MAC, OTHER = "02:00:17:00:00:01", "02:00:17:00:00:02"
LINK_LOCAL = Source(MAC, ip_network("fe80::17ff:fe00:1"))


def port(mac: str = MAC, address: str = "10.0.0.11", **changes: Any) -> dict[str, Any]:
    return {
        "mac_address": mac,
        "fixed_ips": [{"ip_address": address}],
        "allowed_address_pairs": [],
        "port_security_enabled": True,
        "security_groups": ["group"],
        **changes,
    }


def rule(**changes: Any) -> dict[str, Any]:
    names = ("protocol", "port_range_min", "port_range_max", "remote_ip_prefix", "remote_group_id")
    return {
        "security_group_id": "group",
        "direction": "ingress",
        "ethertype": "IPv4",
        **dict.fromkeys(names),
        **changes,
    }


def guard(*ports: dict[str, Any], rules: tuple[dict[str, Any], ...] = ()) -> Guard:
    """That of the only port which is plugged in."""
    (found,) = guards({"ports": ports, "rules": rules}, {MAC: "n1"})
    return found


def test_a_port_sends_from_its_own_addresses_and_those_of_its_pairs() -> None:
    pairs = [
        {"ip_address": "10.0.0.50", "mac_address": MAC},
        {"ip_address": "10.0.9.7/24", "mac_address": OTHER},
        {"ip_address": "fd00::50", "mac_address": MAC},
    ]
    assert set(guard(port(allowed_address_pairs=pairs)).sources) == {
        Source(MAC, ip_network("10.0.0.11")),
        Source(MAC, ip_network("10.0.0.50")),
        Source(OTHER, ip_network("10.0.9.0/24")),
        Source(MAC, ip_network("fd00::50")),
        LINK_LOCAL,
    }


@pytest.mark.parametrize(
    ("changes", "expected"),
    [
        ({}, Entry((ip_network("0.0.0.0/0"),))),
        ({"ethertype": "IPv6"}, Entry((ip_network("::/0"),))),
        ({"protocol": "vrrp"}, Entry((ip_network("0.0.0.0/0"),), 112)),
        ({"protocol": "112"}, Entry((ip_network("0.0.0.0/0"),), 112)),
        ({"protocol": "icmp", "port_range_min": 8, "port_range_max": 0}, Entry((ip_network("0.0.0.0/0"),), 1)),
        (
            {"protocol": "tcp", "port_range_min": 22, "port_range_max": 23, "remote_ip_prefix": "10.9.0.1/16"},
            Entry((ip_network("10.9.0.0/16"),), 6, (22, 23)),
        ),
    ],
)
def test_a_rule_says_what_gets_in(changes: dict[str, Any], expected: Entry) -> None:
    assert guard(port(), rules=(rule(**changes),)).entries == (expected,)


def test_what_goes_out_and_the_rules_of_other_groups_let_nothing_in() -> None:
    assert guard(port(), rules=(rule(direction="egress"), rule(security_group_id="other"))).entries == ()


def test_a_rule_about_a_group_is_about_its_members_and_their_vips() -> None:
    vip = {"ip_address": "10.0.0.50", "mac_address": OTHER}
    member = port(OTHER, "10.0.0.12", allowed_address_pairs=[vip], security_groups=["peers"])
    (entry,) = guard(port(), member, rules=(rule(remote_group_id="peers"),)).entries
    assert entry.sources == (ip_network("10.0.0.12"), ip_network("10.0.0.50"))


def test_a_port_without_port_security_has_no_rules() -> None:
    free = guard(port(port_security_enabled=False, security_groups=[]))
    assert not [command for command in commands([free]) if command.startswith("add rule")]


def test_a_group_without_members_lets_nobody_in() -> None:
    lonely = guard(port(), rules=(rule(remote_group_id="nobody"),))
    assert [c for c in commands([lonely]) if "n1-takes" in c and c.endswith("accept")] == []


def test_a_port_that_neutron_does_not_know_sends_and_takes_nothing() -> None:
    (unknown,) = guards({"ports": [], "rules": []}, {MAC: "n1"})
    rules = [command.partition("n1-")[2] for command in commands([unknown]) if command.startswith("add rule")]
    assert rules == [
        "sends icmpv6 type nd-neighbor-advert counter name spoofed drop",
        "sends counter name spoofed drop",
        "takes counter name refused drop",
    ]
