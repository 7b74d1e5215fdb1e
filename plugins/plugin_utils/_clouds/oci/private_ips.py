# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Add the OCIDs of each VIP's private IP to the model and to the nodes' configuration."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

from ..._base.types import Model

# Placeholder for the OCID of an object that does not exist yet in check mode.
_PREDICTED = "known after creation"


def objects(
    vips: Iterable[Mapping[str, Any]], private_ips: Mapping[str, Mapping[str, Any]], predicted: bool
) -> dict[str, dict[str, str | None]]:
    """Return the `id` and `subnet_id` of each VIP's private IP, by the VIP's address.

    :param private_ips: by address, as ``cloudvip.ha.oci_private_ip`` returns them
    :param predicted: whether private IPs may be missing, as in check mode
    :raises ValueError: if a private IP is missing
    """
    found: dict[str, dict[str, str | None]] = {}
    for vip in vips:
        private_ip = private_ips.get(vip["address"]) or {}
        own = {key: private_ip.get(key) or (_PREDICTED if predicted else None) for key in ("id", "subnet_id")}
        _require("id", vip, own)
        found[vip["address"]] = own
    return found


def of_vips(model: Model, result: Mapping[str, Any]) -> tuple[Model, dict[str, Any]]:
    """Return the unchanged model, and the VIPs' private IPs from the result of the module `oci_cluster`."""
    return model, objects((vip for group in model["groups"] for vip in group["vips"]), result["vips"], predicted=True)


def on_node(vip: Mapping[str, Any], binding: Mapping[str, Any]) -> dict[str, str]:
    """Return the OCIDs with which a node moves a VIP to itself: its VNIC, the private IP and the subnet.

    :raises ValueError: if the model lacks the private IP
    """
    own = vip.get("cloud") or {}
    return {
        "vnic_id": binding["vnic_id"],
        "private_ip_id": _require("id", vip, own),
        "subnet_id": _require("subnet_id", vip, own),
    }


def _require(key: str, vip: Mapping[str, Any], own: Mapping[str, str | None]) -> str:
    value = own.get(key)
    if not value:
        raise ValueError(
            f"private_ips has no {key} for {vip['address']} (VIP {vip['name']!r}): "
            "expected one for each VIP of the model"
        )
    return value
