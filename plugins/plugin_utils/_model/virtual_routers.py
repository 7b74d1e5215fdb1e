# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Choose the ids of keepalived's virtual routers. Each VIP group needs one that is unique in its subnet."""

from __future__ import annotations

import hashlib
from collections.abc import Mapping, Sequence

from .._base.problems import Problems, suggest
from .._base.settings import Settings
from .._base.values import parse_collection, parse_int
from .._engines import engine_named
from .vips import VipEntry

VIRTUAL_ROUTER_IDS = 255


def virtual_router_ids(
    vips: Sequence[VipEntry], complete: bool, settings: Settings, problems: Problems
) -> dict[str, int]:
    """Return each group's VRRP router id: the configured one, or a hash of the cluster's and the group's name.

    :param complete: whether all VIPs were valid, so that the list of groups is complete
    """
    ids = {vip.group: _derived_id(settings.cluster, vip.group) for vip in vips if vip.state == "present"}
    given = parse_collection(settings.virtual_router_ids) or {}
    if not isinstance(given, Mapping):
        expectation = "a mapping of VIP groups to whole numbers, such as {main: 51}"
        problems.add("cloudvip_virtual_router_ids", given, expectation)
        return ids
    known = list(dict.fromkeys(vip.group for vip in vips))
    for written, value in given.items():
        variable = f"cloudvip_virtual_router_ids.{written}"
        group = str(written).lower()
        number = parse_int(value, 1, VIRTUAL_ROUTER_IDS)
        if number is None:
            problems.add(variable, value, f"a whole number from 1 to {VIRTUAL_ROUTER_IDS}")
        elif group in ids:
            ids[group] = number
        elif complete and group not in known:
            problems.add(variable, value, f"one of the groups {', '.join(known)}{suggest(group, known)}")
    if not engine_named(settings.engine).has_virtual_routers:
        return ids
    by_hand = [str(written).lower() for written in given]
    owners = {number: group for group, number in reversed(ids.items())}
    colliding = [group for group, number in ids.items() if owners[number] != group]
    free = (number for number in range(1, VIRTUAL_ROUTER_IDS + 1) if number not in owners)
    # Each message has the variable's whole new value, because a user pastes only one of them.
    wanted: dict[str, object] = {group: ids[group] for group in by_hand if group in ids}
    wanted |= {group: next(free, "…") for group in colliding}
    remedy = ", ".join(f"{group}: {number}" for group, number in wanted.items())
    for group in colliding:
        variable = (
            f"cloudvip_virtual_router_ids.{group}" if group in by_hand else f"The virtual router id of group '{group}'"
        )
        expectation = f"an id of its own: group '{owners[ids[group]]}' has this one"
        problems.add(variable, ids[group], f"{expectation}; write cloudvip_virtual_router_ids: {{{remedy}}}")
    return ids


def _derived_id(cluster: str, group: str) -> int:
    digest = hashlib.sha256(f"{cluster}/{group}".encode()).digest()
    return int.from_bytes(digest[:4], "big") % VIRTUAL_ROUTER_IDS + 1
