# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Plan the conntrackd instances of a router, one for each peer."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from .._agent.routing import peers
from .._base.types import Model

_UNIT = "cloudvip-conntrackd@{}.service"
_FILE = "/etc/cloudvip/conntrackd/{}.conf"


def plan(model: Model, node: str, configured: Iterable[str]) -> dict[str, Any]:
    """Return each peer's conntrackd unit and file, the former peers' units and files, and the nodes' IPv4 addresses.

    :param configured: the names of the conntrackd configuration files that the node has now
    """
    others = [
        {**peer, "unit": _UNIT.format(peer["name"]), "file": _FILE.format(peer["name"])} for peer in peers(model, node)
    ]
    had = {name.removesuffix(".conf") for name in configured if name.endswith(".conf")}
    former = sorted(had - {peer["name"] for peer in others})
    bindings = [binding for group in model["groups"] for vip in group["vips"] for binding in vip["bindings"].values()]
    own = {*model["addresses"].values(), *(binding["primary"] for binding in bindings)}
    return {
        "peers": others,
        "old_units": [_UNIT.format(name) for name in former],
        "old_files": [_FILE.format(name) for name in former],
        "own_addresses": sorted(address for address in own if ":" not in address),
    }
