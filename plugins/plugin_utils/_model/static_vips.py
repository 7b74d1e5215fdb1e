# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Refuse a VIP that a node would put on its interface at boot."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from .._base.types import Model


def static_vips(model: Model, facts: Mapping[str, Mapping[str, Any] | None]) -> list[str]:
    """Return a refusal for each VIP that is in a node's network configuration. `facts` has each `cloudvip_vnic`."""
    return [
        f"VIP {vip['name']} {vip['address']}: expected it in no node's network configuration, but {node} has it in "
        f"{place}. That node would boot with the VIP while another one serves it. Remove it there, and leave it on the "
        "interface: no network reload is needed"
        for node, fact in facts.items()
        for group in model["groups"]
        for vip in group["vips"]
        if (place := (fact or {}).get("boot_addresses", {}).get(vip["address"]))
    ]
