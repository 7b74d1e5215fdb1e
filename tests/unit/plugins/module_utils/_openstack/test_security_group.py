# SPDX-License-Identifier: GPL-3.0-or-later
"""The comparison of our security group rules with those that Neutron stores."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._openstack.resources import read_rule
from ansible_collections.cloudvip.ha.plugins.module_utils._response import ApiResponse
from ansible_collections.cloudvip.ha.plugins.module_utils._security_rules import SecurityRule

RULE = {
    "security_group_id": "g",
    "direction": "ingress",
    "ethertype": "IPv4",
    "protocol": "udp",
    "remote_group_id": "g",
    "remote_ip_prefix": None,
    "port_range_min": 5405,
    "port_range_max": 5412,
    "description": None,
}


def stored(**changes: Any) -> SecurityRule:
    return read_rule(ApiResponse.of("List security groups", {**RULE, **changes}, ()), lambda _alias: True)


def written(**changes: Any) -> SecurityRule:
    return SecurityRule(**{"direction": "ingress", "protocol": "17", "peer": "self", "ports": (5405, 5412), **changes})


NO_PORTS = {"port_range_min": None, "port_range_max": None}
NO_GROUP = {"remote_group_id": None}


@pytest.mark.parametrize(
    ("neutron", "ours"),
    [
        ({}, {}),
        ({"protocol": "17"}, {}),
        ({"protocol": "112", **NO_PORTS}, {"protocol": "112", "ports": None}),
        ({"protocol": None, **NO_PORTS}, {"protocol": "all", "ports": None}),
        ({"protocol": "any", **NO_PORTS}, {"protocol": "all", "ports": None}),
        ({"remote_ip_prefix": "192.0.2.5/24", **NO_GROUP}, {"peer": "192.0.2.0/24"}),
        (NO_GROUP, {"peer": "0.0.0.0/0"}),
        ({"ethertype": "IPv6", **NO_GROUP}, {"peer": "::/0"}),
    ],
)
def test_a_rule_is_the_same_however_neutron_stores_it(neutron: dict[str, Any], ours: dict[str, Any]) -> None:
    assert stored(**neutron) == written(**ours)


def test_rules_with_another_remote_group_or_ip_version_are_different() -> None:
    assert len({written(), stored(remote_group_id="h"), stored(ethertype="IPv6")}) == 3
