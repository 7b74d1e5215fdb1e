# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""Name the policy statements of the manual that give the controller a permission."""

from __future__ import annotations

import re

# By the beginning of a permission's name; the first match counts.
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
    """Return a sentence with the statements that permit an operation. `permissions` is a text with their names."""
    names = re.findall(r"\w+_\w+", permissions)
    grants = dict.fromkeys(next(text for start, text in _GRANTS.items() if name.startswith(start)) for name in names)
    tags = ", and for defined tags `use tag-namespaces`" if _SENDS_DEFINED_TAGS.fullmatch(operation) else ""
    return f"A policy grants that with {' and '.join(grants)}{tags}."
