# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""The registry of clouds. Only `_clouds` may compare a cloud's name; other code reads its `CloudRecord`."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

from .._base.settings import TABLE
from .._base.types import Model
from . import aws, command, oci, openstack
from .record import CloudRecord

CLOUDS: Mapping[str, CloudRecord] = {
    "oci": oci.CLOUD,
    "openstack": openstack.CLOUD,
    "aws": aws.CLOUD,
    "command": command.CLOUD,
    # A plain network has no API: its switches and routers deliver an address to the node that announced it last.
    "none": CloudRecord("a plain network"),
}


def cloud_name(written: object) -> str:
    """Normalize a value of ``cloudvip_cloud``: lower case, and the default if it is empty."""
    return str(written or TABLE["cloud"].default).strip().lower()


def cloud_named(written: object) -> CloudRecord:
    """Return a cloud's record. An unknown name, which the model refuses later, gets the record of a plain network."""
    return CLOUDS.get(cloud_name(written), CLOUDS["none"])


def cloud_of(model: Model) -> CloudRecord:
    """Return the record of a cluster's cloud."""
    return cloud_named(model.get("cloud"))


def owner_names(model: Model, vips: Iterable[Mapping[str, Any]]) -> dict[str, str]:
    """Map the IDs by which the cloud reports the holders of `vips`, those of nodes or of interfaces, to node names."""
    if "node_ids" in model:
        return {node_id: name for name, node_id in model["node_ids"].items()}
    return {binding["vnic_id"]: name for vip in vips for name, binding in vip["bindings"].items()}
