# SPDX-License-Identifier: GPL-3.0-or-later
"""The monitor: compare a claim with this node's interfaces. It does not call the cloud's API."""

import contextlib
from typing import Dict, Optional, Sequence

from cloudvip.base.clock import Deadline
from cloudvip.base.config import ConfigError
from cloudvip.base.model import Cause, Claim, Decision, Operation, Outcome, Pending, Result, decide_monitor
from cloudvip.base.netdev import Interface, NetdevError, find, link_faults, observations
from cloudvip.base.state import BusyError
from cloudvip.core.address import is_taken_over, lost_address, lost_heartbeat
from cloudvip.core.leaving import why_to_give_up
from cloudvip.core.losses import known_failures
from cloudvip.core.node import PROBE_SECONDS, LocalNode
from cloudvip.core.reconcile import commit, describe, record_pending
from cloudvip.core.record import Release
from cloudvip.core.release import release, unless_released

# Prefix of the state files that store the last announced MAC addresses.
_MACS = "macs-"
_UNCONFIRMED = Pending(Cause.NO_ANSWER, "it is back on its interface, and not confirmed yet")


def monitor(node: LocalNode, name: str, repair: bool) -> Result:
    """Check that the claimed VIPs are on this node's interfaces.

    repair: put a missing address back. A VIP that has lost its link becomes pending, unless a peer may do better.
    """
    began = node.clock.monotonic()
    claim = node.state.claim(name)
    interfaces = node.interfaces()
    decision = _decide(node, name, claim, interfaces, repair)
    result = Result(decision.outcome, decision.reason)
    if repair and claim and claim.complete and interfaces:
        reason = _why_to_yield(node, claim, interfaces)
        if reason:
            node.record(name).change(Release, trouble=reason, lingers=False)
            released = release(node, name)
            return Result(Outcome.NOT_RUNNING, reason) if released.outcome is Outcome.SUCCESS else released
        # This takes no lock, because an audit may hold it for many seconds.
        reason = _why_to_fail(node, _with_faults(claim, link_faults(interfaces, claim.vips)), interfaces)
        if reason:
            return node.log_result(Operation.MONITOR, name, Result(Outcome.FAILED, reason), began, {})
        if decision.add or is_outdated(claim, interfaces):
            return _repair(node, name, began)
        _announce_new_macs(node, claim, interfaces)
    if result.reason and result.outcome is not Outcome.SUCCESS:
        node.log_result(Operation.MONITOR, name, result, began, {})
    if repair and result.outcome is Outcome.FAILED:
        node.record(name).change(Release, trouble=result.reason, lingers=False)
    return result


def is_outdated(claim: Claim, interfaces: Sequence[Interface]) -> bool:
    """Return whether one of the claim's links has gone or returned, or an address is nowhere on this node."""
    present = {address for interface in interfaces for address in interface.addresses}
    has_all = all(vip.address in present for vip in claim.vips)
    return not has_all or _with_faults(claim, link_faults(interfaces, claim.vips)) != claim


def _with_faults(claim: Claim, faults: Dict[str, Pending], has_added: bool = False) -> Claim:
    """Return the claim with these faults of the interfaces. A VIP whose fault has ended waits for the next audit."""
    ended = (Cause.LINK, Cause.ADDRESS) if has_added else (Cause.LINK,)
    pending = {address: _UNCONFIRMED if each.cause in ended else each for address, each in claim.pending.items()}
    kept = {address: each for address, each in claim.pending.items() if each.is_beyond_help}
    return claim._replace(pending={**pending, **faults, **kept})


def _why_to_fail(node: LocalNode, claim: Claim, interfaces: Sequence[Interface]) -> str:
    """Return why the engine has to choose another node; else empty."""
    with contextlib.suppress(ConfigError):
        is_local = any(cause in (Cause.LINK, Cause.ADDRESS) for cause in claim.failed().values())
        isolation = lost_heartbeat(node.config(), interfaces) if is_local else ""
        if isolation:
            # No peer can be asked, and one of them has probably taken over.
            node.record(claim.group).change(Release, trouble=isolation, lingers=False)
            return isolation
    known = known_failures(node.record(claim.group).read(), True, node.clock.monotonic())
    return why_to_give_up(node, claim, interfaces, known)


def _repair(node: LocalNode, name: str, began: float) -> Result:
    """Put the missing addresses back, and store which VIPs are pending now."""
    try:
        with node.state.lock(name) as lock:
            # Read again under the lock: its previous owner may have changed the claim or the interfaces.
            before = node.state.held(name)
            interfaces = node.netdev.read()
            decision = _decide(node, name, before, interfaces, repair=True, probe=True)
            result = Result(decision.outcome, decision.reason)
            if before and decision.outcome is Outcome.SUCCESS:
                faults = {**link_faults(interfaces, before.vips), **node.netdev.add(interfaces, before.vips)}
                claim = _with_faults(before, faults, has_added=True)
                reason = _why_to_fail(node, claim, interfaces)
                if reason:
                    result = Result(Outcome.FAILED, reason)
                elif claim != before:
                    commit(node, claim)
                    record_pending(node, claim, ())
                    result = Result(Outcome.SUCCESS, describe(claim.pending))
                elif any(vip.address not in faults for vip in decision.add):
                    node.announce(name)
                else:
                    result = Result(Outcome.SUCCESS)
            elif decision.outcome is Outcome.FAILED:
                node.record(name).change(Release, trouble=result.reason, lingers=False)
            result = unless_released(node, name, lock, result)
    except BusyError:
        return Result(Outcome.SUCCESS)
    except (NetdevError, OSError) as error:
        result = Result(Outcome.FAILED, f"the addresses cannot be put back: {error}")
        node.record(name).change(Release, trouble=result.reason, lingers=False)
    return node.log_result(Operation.MONITOR, name, result, began, {}) if result.reason else result


def _decide(
    node: LocalNode,
    name: str,
    claim: Optional[Claim],
    interfaces: Optional[Sequence[Interface]],
    repair: bool,
    probe: bool = False,
) -> Decision:
    """Decide what the monitor does. probe: before restoring a missing VIP, probe whether another node has it."""
    # Compare with a complete claim only: the configuration may contain changes that are not applied yet.
    seen = observations(None if claim and claim.complete else node.group(name), claim, interfaces)
    interrupted = claim is not None and not claim.complete
    if claim and not repair and claim.pending:
        # A pending VIP may lack its address.
        if all(s.vip.address in claim.pending for s in seen):
            return Decision(Outcome.SUCCESS)
        seen = tuple(s for s in seen if s.vip.address not in claim.pending)
    decision = decide_monitor(seen, interrupted, repair)
    config = node.non_exclusive_config() if probe and decision.add else None
    if config is None:
        return decision
    located = node.cloud(config).locate(decision.add, Deadline(node.clock, PROBE_SECONDS))
    seen = tuple(s._replace(cloud=located[s.vip.address].presence) if s.vip in decision.add else s for s in seen)
    return decide_monitor(seen, interrupted, repair, exclusive=False)


def _why_to_yield(node: LocalNode, claim: Claim, interfaces: Sequence[Interface]) -> str:
    """Return a reason to release if this node's address has changed in a plain network and a peer has taken over.

    The engine cannot end this split brain, and an audit would pick the winner by the nodes' names.
    """
    own = {address for interface in interfaces for address in interface.addresses}
    config = node.non_exclusive_config() if any(v.primary and v.primary not in own for v in claim.vips) else None
    lost = lost_address(config, interfaces) if config else None
    if config and lost and lost.new and is_taken_over(node.cloud(config), claim.vips, node.clock):
        return f"{lost}, and another node has taken the group over"
    return ""


def _announce_new_macs(node: LocalNode, claim: Claim, interfaces: Sequence[Interface]) -> None:
    """Announce the VIPs again if a bond or bridge has changed its MAC address, to update stale ARP caches."""
    vips = [vip for vip in claim.vips if vip.primary]
    macs = sorted({link.mac for link in (find(interfaces, vip) for vip in vips) if link})
    announced = (node.state.read(_MACS + claim.group) if vips else None) or {"macs": sorted({v.mac for v in vips})}
    if macs != announced.get("macs"):
        node.announce(claim.group)
        with contextlib.suppress(OSError):
            node.state.write(_MACS + claim.group, {"macs": macs})
