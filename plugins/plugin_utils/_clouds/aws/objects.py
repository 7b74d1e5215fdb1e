# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Add each VIP's AWS objects (routes, Elastic IP, anchors) to the model, so that the nodes can move them."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Mapping
from ipaddress import IPv4Network, collapse_addresses

from ..._base.types import Model, ModelRouting
from ..record import Data

# The private address ranges, which a VPC reaches without its internet gateway.
_PRIVATE = ("10.0.0.0/8", "100.64.0.0/10", "169.254.0.0/16", "172.16.0.0/12", "192.168.0.0/16")


def of_vips(model: Model, result: Data) -> tuple[Model, Mapping[str, Data]]:
    """Return the model with `routing.aliases`, and the AWS objects of each VIP by address.

    An Elastic IP cannot point at a routed VIP, so each node has an anchor: a private address that stands in for the
    VIP. The aliases map each such VIP to its anchors.
    """
    objects = {address: {**own, "id": _fingerprint(own)} for address, own in result["objects"].items()}
    inside = [str(each) for each in collapse_addresses(map(IPv4Network, [*result["ranges"], *_PRIVATE]))]
    aliases = [
        {
            "vip": vip["address"],
            "addresses": {node: anchors[binding["vnic_id"]] for node, binding in vip["bindings"].items()},
            "inside": inside,
        }
        for group in model["groups"]
        for vip in group["vips"]
        if (anchors := objects.get(vip["address"], {}).get("anchors"))
    ]
    routing: ModelRouting = {"subnets": [], "synced_group": "", **model.get("routing", {}), "aliases": aliases}
    return {**model, "routing": routing} if aliases else model, objects


def _fingerprint(own: Data) -> str:
    """Return a fingerprint of a VIP's subnet, routes and Elastic IP. A change makes the holder claim the VIP again."""
    moved = json.dumps([own[key] for key in ("subnet_id", "routes", "allocation_id")], sort_keys=True)
    return hashlib.sha256(moved.encode()).hexdigest()[:12]
