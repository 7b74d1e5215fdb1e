# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Suggest the policy statements, as listed in the manual, that grant the controller a missing permission."""

from __future__ import annotations

import re

# The policy verb and resource type for each permission name prefix. The first match wins.
_GRANTS = {
    "DYNAMIC_GROUP_": "`manage dynamic-groups`",
    "POLICY_READ": "`manage policies` (above the nodes' compartment, `read policies`)",
    "POLICY_": "`manage policies`",
    "INSTANCE_INSPECT": "`read instances` (for PODs, `manage instances`)",
    "INSTANCE_READ": "`read instances`",
    "INSTANCE_": "`manage instances`",
    "COMPARTMENT_": "`inspect compartments`",
    "DOMAIN_": "`inspect domains`",
    "TENANCY_": "`inspect tenancies`",
    "": "`manage virtual-network-family`",
}
_SENDS_DEFINED_TAGS = re.compile(r"(Create|Update)(PrivateIp|Ipv6|PublicIp)")


def advice(operation: str, permissions: str) -> str:
    """Return a sentence that names the policy statements which allow `operation`. `permissions` lists what it needs."""
    names = re.findall(r"\w+_\w+", permissions)
    grants = dict.fromkeys(next(text for start, text in _GRANTS.items() if name.startswith(start)) for name in names)
    tags = ", and for defined tags `use tag-namespaces`" if _SENDS_DEFINED_TAGS.fullmatch(operation) else ""
    return f"A policy grants that with {' and '.join(grants)}{tags}."
