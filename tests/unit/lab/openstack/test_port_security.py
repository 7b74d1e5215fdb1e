# SPDX-License-Identifier: GPL-3.0-or-later
"""The packet filter that the fabric derives from Neutron's ports and security group rules."""

from __future__ import annotations

from ipaddress import ip_network
from typing import Any

import pytest

from lab.fabric.guard import Entry, Guard, Source, commands
from lab.openstack.port_security import guards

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
    """Return the guard of the port with the address MAC, the only one that is plugged in."""
    (found,) = guards({"ports": ports, "rules": rules}, {MAC: "n1"})
    return found


def test_a_port_may_send_from_its_own_addresses_and_its_allowed_address_pairs() -> None:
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
def test_a_neutron_ingress_rule_becomes_a_packet_filter_entry_with_its_sources_protocol_and_ports(
    changes: dict[str, Any], expected: Entry
) -> None:
    assert guard(port(), rules=(rule(**changes),)).entries == (expected,)


def test_egress_rules_and_the_rules_of_other_security_groups_admit_no_traffic() -> None:
    assert guard(port(), rules=(rule(direction="egress"), rule(security_group_id="other"))).entries == ()


def test_a_remote_security_group_covers_the_addresses_and_address_pairs_of_its_members() -> None:
    vip = {"ip_address": "10.0.0.50", "mac_address": OTHER}
    member = port(OTHER, "10.0.0.12", allowed_address_pairs=[vip], security_groups=["peers"])
    (entry,) = guard(port(), member, rules=(rule(remote_group_id="peers"),)).entries
    assert entry.sources == (ip_network("10.0.0.12"), ip_network("10.0.0.50"))


def test_a_port_without_port_security_has_no_rules() -> None:
    free = guard(port(port_security_enabled=False, security_groups=[]))
    assert not [command for command in commands([free]) if command.startswith("add rule")]


def test_a_rule_whose_remote_security_group_is_empty_admits_no_traffic() -> None:
    lonely = guard(port(), rules=(rule(remote_group_id="nobody"),))
    assert [c for c in commands([lonely]) if "n1-takes" in c and c.endswith("accept")] == []


def test_a_port_that_neutron_does_not_know_drops_traffic_in_both_directions() -> None:
    (unknown,) = guards({"ports": [], "rules": []}, {MAC: "n1"})
    rules = [command.partition("n1-")[2] for command in commands([unknown]) if command.startswith("add rule")]
    assert rules == [
        "sends icmpv6 type nd-neighbor-advert counter name spoofed drop",
        "sends counter name spoofed drop",
        "takes counter name refused drop",
    ]
