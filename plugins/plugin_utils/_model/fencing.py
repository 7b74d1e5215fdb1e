# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Validate a cluster's fencing settings, and build the model's keys for fencing."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from .._base.problems import Problems
from .._base.settings import Settings
from .._base.types import Model
from .._clouds import CLOUDS
from .._engines import engine_named
from .devices import DEVICES, parse_devices
from .vips import VipEntry


def parse_fencing(settings: Settings, vips: Sequence[VipEntry], problems: Problems) -> Model:
    """Return the model's fencing keys, and refuse a fencing method that the cloud or the engine does not support.

    With fence devices, the keys name each node's fence agent. With cloud fencing, they hold each node's instance ID and
    the tag that all these instances have.
    """
    wanted = settings.fencing
    by_cloud = wanted in CLOUDS and CLOUDS[wanted].fences
    if by_cloud and settings.cloud != wanted:
        where = f"{CLOUDS[wanted].title} (cloudvip_cloud = {settings.cloud!r})"
        problems.add("cloudvip_fencing", wanted, f"none, as the cluster is not in {where}; or {DEVICES}")
    if (by_cloud or wanted == DEVICES) and not engine_named(settings.engine).fences:
        problems.add("cloudvip_fencing", wanted, "none, as only Pacemaker fences; or cloudvip_engine: pacemaker")
    tags = {vip.name: vip.tags for vip in vips if vip.state == "present"}
    for cloud in CLOUDS.values():
        cloud.check(settings, tags, problems)
    devices = parse_devices(settings, problems)
    if wanted == DEVICES:
        return {"fencing": wanted, "fence_agents": {node: device["agent"] for node, device in devices.items()}}
    if not by_cloud:
        return {"fencing": "none"}
    facts: Mapping[str, Any] = settings.facts or {}
    instances = {node: (facts.get(node) or {}).get("instance_id", "") for node in settings.nodes}
    return {"fencing": settings.fencing, "instances": instances, "fencing_tag": str(settings.fencing_tag or "")}
