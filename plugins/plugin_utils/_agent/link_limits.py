# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Find the VIPs whose `mtu` a node's interface cannot take."""

from __future__ import annotations

import json
from collections.abc import Mapping
from typing import Any

from .._base.problems import Problems, RefusalError
from .._base.types import Model
from .bindings import bound_vips

Link = Mapping[str, Any]
COMMAND = ("ip", "-json", "-details", "link", "show")


def mtu_problems(model: Model, node: str, output: str) -> list[str]:
    """Return an error for each `mtu` that the kernel would refuse, or would pass on to another interface.

    :param output: that of `COMMAND`
    """
    try:
        links = {link["ifname"]: link for link in json.loads(output)}
    except (ValueError, KeyError, TypeError) as error:
        raise RefusalError(f"{' '.join(COMMAND)}: the output is not understood: {error!r}") from error
    problems = Problems()
    bound = [(vip, at["interface"]) for group in model["groups"] for vip, at in bound_vips(group, node) if "mtu" in vip]
    # The run sets a parent's MTU before that of its VLANs.
    for vip, name in (each for each in bound if each[1] in links):
        links[name]["mtu"] = vip["mtu"]
    for vip, name in bound:
        label = f"cloudvip_{'pods' if vip.get('subnet_id') else 'vips'} ({vip['name']}).mtu"
        link = links.get(name, {})
        # A VLAN cannot exceed its parent. The `link` of a veth is its peer, which sets no limit.
        is_stacked = _kind(link) != "veth"
        parent = links.get(link.get("link"), {}) if is_stacked else {}
        limits = (link.get("max_mtu"), parent.get("mtu"), _of_ports(link, links))
        largest = min(filter(None, limits), default=vip["mtu"])
        # The kernel lowers the VLANs together with their parent, and does not raise them again.
        above = [each for each in links.values() if is_stacked and each.get("link") == name]
        if vip["mtu"] > largest:
            problems.add(label, vip["mtu"], f"at most {largest}, the limit of {name} on {node}")
        elif larger := next((each for each in above if each.get("mtu", 0) > vip["mtu"]), None):
            expectation = (
                f"at least {larger['mtu']}, the MTU of {larger['ifname']}, which is on top of {name} on {node}"
            )
            problems.add(label, vip["mtu"], expectation)
    return problems.messages


def _of_ports(bridge: Link, links: Mapping[str, Link]) -> int | None:
    """Return the MTU that a bridge's uplinks carry. The kernel accepts a larger one, and then drops the frames."""
    ports = [each for each in links.values() if _kind(bridge) == "bridge" and each.get("master") == bridge["ifname"]]
    uplinks = [int(each["mtu"]) for each in ports if _kind(each) not in ("veth", "tun")]
    return min(uplinks) if uplinks else max((int(each["mtu"]) for each in ports), default=None)


def _kind(link: Link) -> str:
    return str(link.get("linkinfo", {}).get("info_kind", ""))
