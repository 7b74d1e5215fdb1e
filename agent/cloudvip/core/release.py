# SPDX-License-Identifier: GPL-3.0-or-later
"""Release a group: remove its VIPs from this node's interfaces. That needs no network and no configuration."""

import contextlib
from typing import Any, Dict, Optional, Sequence

from cloudvip.base.config import ConfigError
from cloudvip.base.model import Claim, Operation, Outcome, Result, Vip
from cloudvip.base.netdev import NetdevError, observations, places
from cloudvip.base.state import FAILURES, HANDING_OVER, MOVING, Lock
from cloudvip.core.events import RELEASED, record_event
from cloudvip.core.linger import lingering_vips
from cloudvip.core.node import LocalNode
from cloudvip.core.record import Release


def release(node: LocalNode, name: str, planned: bool = False, is_event: bool = True) -> Result:
    """Release a group. planned: another node is about to take over, so the VIPs may linger; otherwise that ends.

    A release never waits for the group's lock. It marks the lock file instead, and a running claim that sees the mark
    removes the addresses that it has added. The second mark is for a claim that began during the release.
    is_event: false after a failed claim, of which the history and the hooks have not heard.
    """
    began = node.clock.monotonic()
    fields: Dict[str, Any] = {}
    claim = node.state.held(name)
    # The VIPs of a renamed or merged group stay on this node, so its release is no event.
    is_succeeded = bool(claim and claim.vips and not removable(node, name, claim.vips))
    before = node.record(name).read().release
    _mark(node, name)
    may_linger = planned and (not before.trouble or before.lingers) and not node.state.read(FAILURES + name)
    _decide_linger(node, name, claim, bool(may_linger))
    try:
        fields["vips"] = remove_addresses(node, name)
        result = Result(Outcome.SUCCESS)
    except (NetdevError, OSError) as error:
        result = Result(Outcome.FAILED, str(error))
    _mark(node, name)
    lingering = node.lingering.get(name)
    seconds = round(lingering.seconds) if lingering else 0
    node.log_result(Operation.RELEASE, name, result, began, dict(fields, linger_s=seconds or ""))
    if claim and result.outcome is Outcome.SUCCESS and not is_succeeded:
        node.record(name).change(Release, last_at=node.clock.monotonic())
        reason = node.reason or before.trouble or _moved_by_command(node, name)
        if is_event:
            record_event(node.state, node.clock, RELEASED, name, len(claim.vips), reason, linger=seconds)
    return result


def _mark(node: LocalNode, name: str) -> None:
    # A release must never fail on this mark, which only notifies a claim that is running.
    with contextlib.suppress(OSError):
        node.state.mark_released(name)


def _decide_linger(node: LocalNode, name: str, claim: Optional[Claim], may_linger: bool) -> None:
    """Record which VIPs linger after this release, or end the lingering unless `may_linger`. Errors are ignored."""
    with contextlib.suppress(ConfigError, NetdevError, OSError):
        if not may_linger:
            node.lingering.end(name)
        elif claim:
            # Without a complete claim, as after a failed one, VIPs that already linger are left alone.
            node.lingering.store(name, lingering_vips(node.config(), claim, node.netdev.read()))


def _moved_by_command(node: LocalNode, name: str) -> str:
    """Return the reason to record for a release during a planned move; empty if no move is running."""
    with contextlib.suppress(OSError):
        if node.state.is_locked(MOVING + name):
            return str((node.state.read(HANDING_OVER + name) or {}).get("reason", "a planned move"))
    return ""


def unless_released(node: LocalNode, name: str, lock: Lock, result: Result) -> Result:
    """Return `result`, or, if the group was released during the work, remove its VIPs and return NOT_RUNNING."""
    if not lock.released():
        return result
    if remove_addresses(node, name):
        node.log.warning(f"{name}: its addresses are removed again: {lock.released()}")
    return Result(Outcome.NOT_RUNNING, lock.released())


def remove_addresses(node: LocalNode, name: str) -> int:
    """Remove a group's VIPs from the interfaces, delete its claim, and return how many VIPs were present.

    VIPs that are to linger move to the loopback interface. Raises NetdevError and OSError.
    """
    vips = removable(node, name, [s.vip for s in observations(node.group(name), node.state.claim(name), None)])
    if not vips and node.state.has_claim(name):
        node.log.warning(f"release {name}: neither the claim nor the configuration can be read")
    try:
        interfaces = node.netdev.read()
    except NetdevError:
        if node.state.has_claim(name):
            raise
        # Without a claim there is nothing to remove, so a node whose `ip` command is broken can still stop the group.
        return 0
    lingering = node.lingering.get(name)
    staying = {vip.address for vip in lingering.vips} if lingering else set()
    if lingering:
        node.netdev.linger(interfaces, [vip for vip in vips if vip.address in staying], lingering.seconds)
    node.netdev.remove(interfaces, [vip for vip in vips if vip.address not in staying])
    if node.record(name).read().release.trouble:
        node.record(name).change(Release, trouble="", lingers=False)
    node.state.remove_claim(name)
    return sum(bool(places(interfaces, vip)) for vip in vips)


def removable(node: LocalNode, name: str, vips: Sequence[Vip]) -> Sequence[Vip]:
    """Return the VIPs that group `name` may remove: all except those now configured in another group held here.

    The engine reloads both groups at the same time, and a VIP that moves between them must stay on its interface.
    """
    others = (node.group(other) for other in node.state.claimed_groups() if other != name and node.state.held(other))
    taken = {vip.address: vip for group in others if group for vip in group.vips}
    return [vip for vip in vips if not vip.is_same(taken.get(vip.address))]
