# SPDX-License-Identifier: GPL-3.0-or-later
"""A VIP's key `ports`."""

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.problems import Problems
from ansible_collections.cloudvip.ha.plugins.plugin_utils._model.open_ports import parse_open_ports

WORLD = "0.0.0.0/0"


def parsed(value, version=4):
    problems = Problems()
    ports = parse_open_ports(value, "shop.ports", version, problems)
    return [tuple(port.values()) for port in ports], "\n".join(problems.messages)


@pytest.mark.parametrize(
    ("value", "expected"),
    [
        (None, []),
        ([{"port": 443, "from": WORLD}], [("tcp", "443", WORLD)]),
        ({"port": "443", "from": WORLD}, [("tcp", "443", WORLD)]),
        ([{"port": 53, "protocol": "UDP", "from": "10.0.0.7"}], [("udp", "53", "10.0.0.7/32")]),
        ([{"port": "8000 \N{EN DASH} 8010", "from": WORLD}], [("tcp", "8000-8010", WORLD)]),
        ([{"port": 80, "from": ["10.0.0.0/8", WORLD]}], [("tcp", "80", "10.0.0.0/8"), ("tcp", "80", WORLD)]),
        ([{"port": 80, "from": WORLD}, {"port": "80-80", "from": WORLD}], [("tcp", "80", WORLD)]),
        ([{"port": 5405, "from": WORLD}], [("tcp", "5405", WORLD)]),
    ],
)
def test_ports_ranges_and_sources_are_normalised_and_deduplicated(value, expected):
    assert parsed(value) == (expected, "")


def test_the_ports_of_an_ipv6_vip_need_ipv6_source_networks():
    assert parsed([{"port": 443, "from": "2001:DB8:0::/48"}], 6) == ([("tcp", "443", "2001:db8::/48")], "")
    assert "expected an IPv6 network" in parsed([{"port": 443, "from": WORLD}], 6)[1]


@pytest.mark.parametrize(
    ("entry", "message"),
    [
        (443, "expected a mapping, such as {port: 443, from: '0.0.0.0/0'}"),
        ({"port": 443}, "shop.ports[0].from is not set: expected the clients' networks"),
        ({"port": 443, "from": []}, "from = []: expected the clients' networks"),
        ({"port": 443, "from": "::/0"}, "expected an IPv4 network"),
        ({"port": 443, "from": "0.0.0.0"}, "such as 0.0.0.0/0"),
        ({"port": 443, "from": "10.0.0.7/16"}, "write from: 10.0.0.0/16 or from: 10.0.0.7/32"),
        ({"port": 443, "form": WORLD}, "did you mean 'from'?"),
        ({"port": 0, "from": WORLD}, "expected a port from 1 to 65535"),
        ({"port": "90-80", "from": WORLD}, "expected a port from 1 to 65535"),
        ({"port": [80, 443], "from": WORLD}, "write one entry for each"),
        ({"port": 443, "protocol": "sctp", "from": WORLD}, "expected tcp or udp"),
        ({"port": 5405, "protocol": "udp", "from": WORLD}, "apart from UDP 5405-5412"),
        ({"port": "3000-3780", "protocol": "udp", "from": WORLD}, "apart from UDP 3780-3796"),
        ({"port": "1-65535", "from": WORLD}, "apart from TCP 2224"),
    ],
)
def test_an_invalid_ports_entry_opens_no_port_and_gives_an_error_message(entry, message):
    ports, problems = parsed([entry])
    assert not ports
    assert message in problems


def test_each_source_network_counts_towards_the_limit_of_120_entries():
    sources = [f"10.{third}.0.0/16" for third in range(121)]
    assert "has 121 entries: expected at most 120" in parsed([{"port": 80, "from": sources}])[1]
