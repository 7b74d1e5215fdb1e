# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""Tell the nodes what leads to each VIP in AWS."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Mapping
from ipaddress import IPv4Network, collapse_addresses

from ..._base.types import Model, Routing
from ..record import Data

# What a VPC reaches without its internet gateway.
_PRIVATE = ("10.0.0.0/8", "100.64.0.0/10", "169.254.0.0/16", "172.16.0.0/12", "192.168.0.0/16")


def of_vips(model: Model, result: Data) -> tuple[Model, Mapping[str, Data]]:
    """Return the model with the anchors that stand for routed VIPs on the internet, and the objects of each VIP."""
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
    routing: Routing = {"subnets": [], "synced_group": "", **model.get("routing", {}), "aliases": aliases}
    return {**model, "routing": routing} if aliases else model, objects


def _fingerprint(own: Data) -> str:
    """When it changes, the holder claims the VIP again."""
    moved = json.dumps([own[key] for key in ("subnet_id", "routes", "allocation_id")], sort_keys=True)
    return hashlib.sha256(moved.encode()).hexdigest()[:12]
