# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Refuse the settings that need an engine of cloudvip's own, in a cluster that the user has built."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from .._base.problems import Problems
from .._base.settings import TABLE, Settings
from .._engines import engine_named
from .devices import DEVICES
from .vips import VipEntry

_NO_ROUTER = "cloudvip makes no routers of its nodes"
# What the cluster's owner does instead of each setting.
_INSTEAD = {
    "services": "use pcs resource create, and pcs resource group add",
    "checks": "use a resource's monitor, and pcs constraint colocation add",
    "failback_delay": "use pcs constraint location RESOURCE prefers NODE",
    "quorum_device": "use pcs quorum device add",
    "fence_device": "use pcs stonith create",
    "sync_connections": _NO_ROUTER,
    "pods": _NO_ROUTER,
    "generated_pods": _NO_ROUTER,
}


def without_own_features(
    settings: Settings, vips: Sequence[VipEntry], problems: Problems
) -> tuple[Settings, list[VipEntry]]:
    """Refuse what a foreign engine cannot do. Return the input without it, so that no other error follows from it."""
    if not engine_named(settings.engine).is_foreign:
        return settings, list(vips)
    reason = f"as cloudvip_engine is {settings.engine}"
    for name, instead in _INSTEAD.items():
        if getattr(settings, name) not in (None, "", "0", 0, [], {}):
            problems.add_message(f"cloudvip_{name}: expected none, {reason}: {instead}")
    if settings.fencing == DEVICES:
        problems.add("cloudvip_fencing", DEVICES, f"none or the cloud's name, {reason}: {_INSTEAD['fence_device']}")
    if settings.forwarding not in ("auto", "none"):
        problems.add("cloudvip_forwarding", settings.forwarding, f"auto or none, {reason}: {_NO_ROUTER}")
    for vip in vips:
        if vip.preferred_node:
            problems.add_message(f"{vip.label}.preferred_node: expected none, {reason}: {_INSTEAD['failback_delay']}")
        for key, value in {"routes": vip.routes, **vip.router_settings._asdict()}.items():
            if value:
                problems.add_message(f"{vip.label}.{key}: expected none, {reason}: {_NO_ROUTER}")
    defaults = {name: TABLE[name].default for name in _INSTEAD}
    fencing = "none" if settings.fencing == DEVICES else settings.fencing
    plain = [vip for vip in vips if not (vip.routes or any(vip.router_settings))]
    return replace(settings, **defaults, fencing=fencing, forwarding="none"), plain
