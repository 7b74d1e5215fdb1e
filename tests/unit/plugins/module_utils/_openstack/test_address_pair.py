# SPDX-License-Identifier: GPL-3.0-or-later
"""Merging VIPs into the allowed address pairs of a Neutron port."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._cloud_errors import PlanError
from ansible_collections.cloudvip.ha.plugins.module_utils._openstack.address_pair import merge, parse, shown
from ansible_collections.cloudvip.ha.plugins.module_utils._openstack.resources import NeutronPort, Pair

MAC, OTHER_MAC = "fa:16:3e:00:00:01", "00:00:5e:00:01:0a"
VIP = "192.0.2.50"


def port(*pairs: tuple[str, str], **more: Any) -> NeutronPort:
    return NeutronPort(
        "p", "", "lan", "demo", MAC, {"192.0.2.11": "s"}, pairs=tuple(Pair(*pair) for pair in pairs), **more
    )


@pytest.mark.parametrize(
    ("stored", "added"),
    [
        ((VIP, MAC), ()),
        ((f"{VIP}/32", MAC.upper()), ()),
        ((VIP, OTHER_MAC), (VIP,)),
        (("192.0.2.50/26", MAC), (VIP,)),
        (("0.0.0.0/0", MAC), (VIP,)),
    ],
)
def test_an_allowed_address_pair_is_added_unless_one_has_exactly_the_vip_and_the_ports_mac(
    stored: tuple[str, str], added: tuple[str, ...]
) -> None:
    change = merge(port(stored), [VIP], [])

    assert change.added == added
    assert change.pairs == (Pair(*stored), *(Pair(address, MAC) for address in added))


def test_removing_an_address_removes_only_its_own_pairs() -> None:
    stays = [("192.0.2.0/24", MAC), (VIP, OTHER_MAC), ("192.0.2.51", MAC)]

    change = merge(port((VIP, MAC), *stays, (f"{VIP}/32", MAC)), [], [VIP])

    assert change.removed == (VIP,)
    assert list(change.pairs) == stays


def test_a_port_without_port_security_is_left_alone() -> None:
    change = merge(port(port_security=False), [VIP], ["192.0.2.51"])

    assert (change.added, change.removed) == ((), ())


def test_allowed_address_pairs_are_shown_normalised_and_without_duplicates() -> None:
    pairs = [("2001:DB8:0::0050/128", MAC), ("192.0.2.50/26", MAC), (VIP, MAC), (f"{VIP}/32", MAC), (VIP, OTHER_MAC)]

    assert shown(port(*pairs)) == ["192.0.2.0/26", VIP, f"{VIP} {OTHER_MAC}", "2001:db8::50"]


def test_all_invalid_entries_are_reported_at_once() -> None:
    node = {"address": "node1", "instance_id": None, "mac_address": None}
    entries = [("192.0.2.50/32", []), (VIP, [node]), ("192.0.2.51", []), ("192.0.2.51", [])]

    with pytest.raises(PlanError) as caught:
        parse([{"address": a, "state": "present", "ports": ports, "label": None} for a, ports in entries])

    assert caught.value.problems == [
        "pairs[0].address = '192.0.2.50/32': expected an IPv4 or IPv6 address without a prefix",
        f"pairs[1].address = '{VIP}': expected an IPv4 or IPv6 address without a prefix in `ports`, not 'node1'",
        "pairs[3].address = '192.0.2.51': expected once, pairs[2].address has this address too",
    ]
