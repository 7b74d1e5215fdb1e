# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading and changing interfaces."""

from __future__ import annotations

import json
from collections.abc import Sequence

import pytest
from cloudvip.base.model import Cause, LinkState, Pending, Presence, Vip
from cloudvip.base.netdev import Interface, Netdev, NetdevError, find, observe, parse

from tests.unit.agent.fakes import POD1, POD1_V6, TRANSIT, FakeIp

VIP = Vip.from_json(POD1)
VIP6 = Vip.from_json(POD1_V6)
OTHER = Vip.from_json(TRANSIT)

# From `ip -json address show` of iproute2 6.1.
OUTPUT = json.dumps(
    [
        {
            "ifindex": 1,
            "ifname": "lo",
            "flags": ["LOOPBACK", "UP", "LOWER_UP"],
            "link_type": "loopback",
            "address": "00:00:00:00:00:00",
            "addr_info": [
                {"family": "inet", "local": "127.0.0.1", "prefixlen": 8, "scope": "host"},
                {"family": "inet6", "local": "::1", "prefixlen": 128, "scope": "host"},
            ],
        },
        {},
        {
            "ifindex": 3,
            "link_index": 12,
            "ifname": "ens5",
            "flags": ["BROADCAST", "MULTICAST", "UP", "LOWER_UP"],
            "operstate": "UP",
            "address": "02:00:17:00:00:05",
            "addr_info": [
                {"family": "inet", "local": "10.0.0.5", "prefixlen": 28, "scope": "global"},
                {"family": "inet", "local": "10.0.0.4", "prefixlen": 32, "noprefixroute": True, "label": "ens5"},
                {"family": "inet6", "local": "2001:db8::4", "prefixlen": 128, "nodad": True, "deprecated": True},
            ],
        },
        {"ifindex": 4, "ifname": "tun0", "flags": ["POINTOPOINT"], "link_type": "none"},
    ]
)


def interface(name: str, *, mac: str = VIP.mac, carrier: bool = True, member: bool = False) -> Interface:
    return Interface(name, mac, carrier, member, {})


def test_parse_takes_addresses_carrier_and_mac() -> None:
    assert parse(OUTPUT) == [
        Interface("lo", "00:00:00:00:00:00", True, False, {"127.0.0.1": (8,), "::1": (128,)})._replace(
            foreign=frozenset({("127.0.0.1", 8), ("::1", 128)})
        ),
        Interface(
            "ens5", "02:00:17:00:00:05", True, False, {"10.0.0.5": (28,), "10.0.0.4": (32,), "2001:db8::4": (128,)}
        ),
        Interface("tun0", "", False, False, {}),
    ]


@pytest.mark.parametrize("text", ["", "Object not found", '{"a": 1}', '[{"flags": []}]'])
def test_parse_rejects_unexpected_output(text: str) -> None:
    with pytest.raises(NetdevError):
        parse(text)


@pytest.mark.parametrize(
    ("interfaces", "expected"),
    [
        ([interface("ens5")], "ens5"),
        ([interface("eth1")], "eth1"),
        ([interface("bond0"), interface("ens5", member=True)], "ens5"),
        ([interface("eth1", member=True), interface("bond0")], "bond0"),
        ([interface("ens5", mac="02:00:17:00:00:99")], None),
    ],
)
def test_the_interface_is_found_by_mac(interfaces: list[Interface], expected: str | None) -> None:
    found = find(interfaces, VIP)

    assert (found.name if found else None) == expected


def test_observe_distinguishes_unknown_from_absent() -> None:
    assert observe(None, VIP) == (Presence.UNKNOWN, LinkState.UNKNOWN)
    assert observe([], VIP) == (Presence.ELSEWHERE, LinkState.MISSING)
    assert observe(parse(OUTPUT), VIP) == (Presence.HERE, LinkState.UP)
    assert observe([interface("ens5", carrier=False)], VIP) == (Presence.ELSEWHERE, LinkState.NO_CARRIER)


def test_observe_compares_whole_addresses_and_not_substrings() -> None:
    near = Interface("ens5", VIP.mac, True, False, {"10.0.0.40": (32,), "110.0.0.4": (32,), "2001:db8::40": (128,)})

    assert observe([near], VIP) == (Presence.ELSEWHERE, LinkState.UP)
    assert observe([near], VIP6) == (Presence.ELSEWHERE, LinkState.UP)


def test_ipv4_and_ipv6_addresses_are_added_in_one_batch_and_removed_in_one() -> None:
    ip = FakeIp()
    ip.addresses["ens3"][OTHER.address] = 28
    netdev = Netdev(ip)

    netdev.add(netdev.read(), [VIP, VIP6])
    netdev.remove(netdev.read(), [OTHER, VIP6])

    assert ip.batches == [
        [
            "address replace 10.0.0.4/32 dev ens5 noprefixroute",
            "address replace 2001:db8::4/128 dev ens5 nodad preferred_lft 0 noprefixroute",
        ],
        ["address delete 172.20.136.140/28 dev ens3", "address delete 2001:db8::4/128 dev ens5"],
    ]


def test_add_verifies_that_an_added_address_is_present() -> None:
    class IneffectiveIp(FakeIp):
        def _apply(self, line: str) -> bool:
            return bool(line)

    netdev = Netdev(IneffectiveIp())

    assert netdev.add(netdev.read(), [VIP]) == {"10.0.0.4": Pending(Cause.ADDRESS, "it cannot be added to ens5")}


def test_add_moves_an_address_from_the_wrong_interface_to_its_own() -> None:
    ip = FakeIp()
    ip.addresses["ens3"][VIP.address] = 32
    netdev = Netdev(ip)

    netdev.add(netdev.read(), [VIP])

    assert VIP.address not in ip.addresses["ens3"]
    assert ip.addresses["ens5"][VIP.address] == 32


def test_remove_tolerates_an_address_that_has_already_disappeared() -> None:
    ip = FakeIp()
    ip.addresses["ens5"][VIP.address] = 32
    netdev = Netdev(ip)
    before = netdev.read()
    del ip.addresses["ens5"][VIP.address]

    netdev.remove(before, [VIP])

    assert len(ip.batches) == 1


def test_an_address_present_with_two_prefix_lengths_is_removed_for_both() -> None:
    def twice(argv: Sequence[str], data: bytes) -> bytes:
        if data:
            gone.extend(data.decode().splitlines())
        entries = [{"local": VIP.address, "prefixlen": p} for p in (32, 28) if f"/{p} " not in " ".join(gone)]
        link = {"ifname": "ens5", "address": VIP.mac, "flags": ["LOWER_UP"], "addr_info": entries}
        return json.dumps([link]).encode() if "-json" in argv else b""

    gone: list[str] = []
    netdev = Netdev(twice)

    netdev.remove(netdev.read(), [VIP])

    assert gone == ["address delete 10.0.0.4/32 dev ens5", "address delete 10.0.0.4/28 dev ens5"]
    assert VIP.address not in netdev.read()[0].addresses


def test_a_removal_fails_if_the_address_is_still_present_afterwards() -> None:
    link = {"ifname": "ens5", "address": VIP.mac, "addr_info": [{"local": VIP.address, "prefixlen": 32}]}
    netdev = Netdev(lambda argv, _: json.dumps([link]).encode() if "-json" in argv else b"")

    with pytest.raises(NetdevError, match=r"still there: 10\.0\.0\.4/32 dev ens5"):
        netdev.remove(netdev.read(), [VIP])
