# SPDX-License-Identifier: GPL-3.0-or-later
"""Relate a node's claims to the groups that succeed them, while a run renames, splits or merges groups.

The holder has the claims of a former group and of its successor at the same time, so that the VIPs stay served.
"""

from typing import List

from cloudvip.base.config import Config, EngineKnows
from cloudvip.base.model import Group
from cloudvip.base.state import State


def successors(config: Config, state: State, name: str) -> List[str]:
    """Return the other configured groups that have got a VIP of this node's claim of the group `name`."""
    claim = state.claim(name)
    addresses = {vip.address for vip in claim.vips} if claim else set()
    others = (group for group in config.groups.values() if group.name != name)
    return [group.name for group in others if any(vip.address in addresses for vip in group.vips)]


def predecessors(config: Config, state: State, name: str) -> List[str]:
    """Return the other groups whose claims on this node still have a VIP of the configured group `name`."""
    return [other for other in state.claimed_groups() if name in successors(config, state, other)]


def unknown_successors(config: Config, state: State, name: str, engine_knows: EngineKnows) -> List[str]:
    """Return the successors that the engine lacks, whose VIPs and services therefore still follow the group `name`."""
    old = config.groups.get(name, Group(name, "", ()))
    return [new for new in successors(config, state, name) if not engine_knows(old, config.groups[new])]


def awaits_successor(config: Config, state: State, name: str) -> bool:
    """Return whether a release of the group `name` would interrupt a VIP that now belongs to another group."""
    return not all(map(state.held, successors(config, state, name)))
