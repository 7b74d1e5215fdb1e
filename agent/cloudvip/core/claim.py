# SPDX-License-Identifier: GPL-3.0-or-later
"""Claim a group, and apply a changed configuration to a group that this node holds."""

import contextlib
from functools import partial
from typing import Any, Callable, Dict, Sequence

from cloudvip.base.clock import Deadline, StallGuard
from cloudvip.base.config import Config, ConfigError, EngineKnows, engine_always_knows
from cloudvip.base.model import Claim, Group, Operation, Outcome, Result
from cloudvip.base.netdev import Interface, NetdevError, link_faults, observations
from cloudvip.base.state import APPLY_LATER, AUDITED, MOVING, BusyError, Lock
from cloudvip.core.address import is_abandoned, isolation_reason, lost_heartbeat
from cloudvip.core.events import MOVED, record_event
from cloudvip.core.failures import CHECK, CLAIM, PACE
from cloudvip.core.leaving import why_to_give_up
from cloudvip.core.losses import known_failures
from cloudvip.core.maintenance import LEAVE_COMMAND
from cloudvip.core.node import ANNOUNCE_SECONDS, LocalNode
from cloudvip.core.reconcile import PATIENCE, Work, commit, describe, reconcile, record_pending, updated
from cloudvip.core.record import NEVER, HoldDown, Turns
from cloudvip.core.release import release, remove_addresses, unless_released

# A cancelled claim says nothing about this node, unless it had been failing for this many seconds.
_LASTING_SECONDS = 5.0

_Split = Callable[[], Dict[str, int]]


def claim(
    node: LocalNode,
    name: str,
    seconds: float,
    split: _Split = dict,
    superseded: Callable[[], str] = str,
    engine_knows: EngineKnows = engine_always_knows,
    patience: float = PATIENCE,
) -> Result:
    """Assign the group's VIPs to this node in the cloud, and add them to the interfaces, within `seconds`.

    A VIP that cannot be served stays pending. That fails the claim only if it is news, and a peer may do better.
    split: returns the unreachable nodes and their join counts. While these are unchanged, a group that an audit has
    given up is not claimed again for SPLIT_HOLD_DOWN seconds.
    superseded: returns a reason to cancel the claim, or an empty string. engine_knows: see Config.group_to_start().
    """
    began = node.clock.monotonic()
    refusal = _refusal(node, name, split)
    if refusal:
        return node.log_result(Operation.CLAIM, name, Result(Outcome.FAILED, refusal), began, {})
    node.log.decision(Operation.CLAIM.value, name, "started")
    before = node.state.held(name)
    cause = node.reason or node.state.hints(name).get("failback", "")
    left = seconds - (node.clock.monotonic() - began)
    work = partial(_claim, node, name, engine_knows, patience)
    result = _with_lock(node, Operation.CLAIM, name, left, work, superseded)
    held = node.state.held(name)
    if held and result.outcome is Outcome.SUCCESS:
        if not before:
            record_event(node.state, node.clock, MOVED, name, len(held.vips), cause, node.clock.monotonic() - began)
        record_pending(node, held, (vip.address for vip in held.vips))
    elif held and not before:
        release(node, name, planned=True, is_event=False)
    if result.outcome is Outcome.FAILED and not node.state.has_claim(name) and not superseded():
        node.failures(name).count(CLAIM)
    return result


def _refusal(node: LocalNode, name: str, split: _Split) -> str:
    """Return why this node must not claim a group now; empty if it may."""
    period = node.maintenance.in_force()
    # In maintenance, a node that is still handing the group over may claim it, in case the move fails.
    if period and not (node.state.has_claim(name) or node.state.is_locked(MOVING + name)):
        return f"this node is {period}, and takes no group before: {LEAVE_COMMAND}"
    # A claim with a reason comes from a person or an external elector, and never waits.
    if not node.reason and node.failures(name).is_paced(CHECK):
        return f"the group is flapping on all nodes, so this node waits for {PACE} s after its last failure"
    hold_down = node.record(name).read().hold_down
    left = hold_down.seconds_left(node.clock.monotonic())
    missing = split() if left else {}
    # If no other node answers for the VIPs, the winner has died, or has given the group up too.
    if not missing or missing != hold_down.unreachable or not (node.exclusive() or node.taken_by(name)):
        return ""
    names = ", ".join(sorted(missing))
    return f"another node took the group over while this one did not see {names}; not taken back for {left:.0f} s"


def _claim(node: LocalNode, name: str, engine_knows: EngineKnows, patience: float, work: Work) -> Result:
    began = node.clock.monotonic()
    config = node.config()
    group = node.withheld.exclude_from(config.group_to_start(name, engine_knows))
    work.fields["vips"] = len(group.vips)
    # The owner of a foreign cluster expects that each start with a failed VIP fails.
    known = set() if config.has_foreign_engine else known_failures(node.record(name).read(), False, began)
    held = node.state.held(name)
    interfaces = node.netdev.read()
    isolation = "" if held else _isolation(node, config, group, interfaces)
    if isolation:
        return Result(Outcome.FAILED, f"{isolation}, so it cannot detect whether another node serves the group")
    if held is None:
        # Write an incomplete claim first, so that a release knows which addresses to remove if this process dies.
        # Keep an existing complete claim: a monitor may read it, and a release finds new VIPs in the configuration.
        vips = tuple(s.vip for s in observations(group, node.state.claim(name), None))
        node.state.write_claim(Claim(name, group.revision, False, vips, {}, {}))
    try:
        results = reconcile(node, config, name, group.vips, interfaces, work._replace(patience=patience))
        new = updated(held, group, results, node.clock.now())._replace(since=dict.fromkeys(results, node.clock.now()))
        # A plain network has no API request that a cancellation could suppress.
        problem = work.abort_reason() if new.failed() or not config.exclusive else ""
        if not problem:
            node.lingering.store(name, None)
            commit(node, new)
            if not config.exclusive:
                node.announce(name, ANNOUNCE_SECONDS)
            node.record(name).change(Turns, ends_at=NEVER, offered_at=NEVER)
            reason = "" if held else why_to_give_up(node, new, interfaces, known, is_claim=True)
            work.fields["problem"] = reason or describe(new.pending)
            return Result(Outcome.FAILED if reason else Outcome.SUCCESS, reason)
    except (NetdevError, OSError) as error:
        problem = str(error)
    if held is None:
        _undo(node, name, problem, began, work)
    return Result(Outcome.FAILED, problem)


def _isolation(node: LocalNode, config: Config, group: Group, interfaces: Sequence[Interface]) -> str:
    """Return why the engine may have ordered this claim only because it does not hear the holder; else empty."""
    reason = isolation_reason(config, interfaces, node.state, node.clock)
    if not reason and config.has_heartbeat_link and not (config.exclusive or node.reason):
        reason = lost_heartbeat(config, interfaces)
    if reason:
        return "" if is_abandoned(node.cloud(config), group.vips, node.clock) else reason
    return lost_heartbeat(config, interfaces) if link_faults(interfaces, group.vips) and not node.reason else ""


def _undo(node: LocalNode, name: str, problem: str, began: float, work: Work) -> None:
    """Remove the addresses of a claim that was cancelled, or has broken off. Raises NetdevError and OSError."""
    lasting_error = work.fields.get("first_error") if node.clock.monotonic() - began >= _LASTING_SECONDS else ""
    cause = lasting_error if work.abort_reason() else problem
    if cause:
        # A node that was cut off for some seconds elects itself, and cancels its claim when it is back.
        earlier = node.record(name).read().last_claim
        is_transient = bool(work.abort_reason()) and (earlier.is_transient or not earlier.problem)
        node.record(name).store_claim(cause, is_transient)
    # Restore the remaining time of lingering VIPs, because the cloud may still deliver them here.
    node.lingering.store(name, node.lingering.get(name, began))
    remove_addresses(node, name)


def apply(node: LocalNode, name: str, seconds: float) -> Result:
    """Apply a changed configuration to a held group: claim added VIPs, release removed ones, and keep the rest.

    Problems do not fail the operation, because the group is in use. A VIP that cannot be claimed stays pending, and
    the audit retries a change that could not be started. seconds: the timeout.
    """
    # Mark the change as due, because the audit must not act on the configuration alone. The file is written minutes
    # before the engine reloads, so a VIP that changes groups would be dropped before its new group serves it.
    with contextlib.suppress(OSError):
        node.state.write(APPLY_LATER + name, {})
    return _with_lock(node, Operation.APPLY, name, seconds, partial(_apply, node, name))


def _apply(node: LocalNode, name: str, work: Work) -> Result:
    held = node.state.held(name)
    if held is None:
        return Result(Outcome.NOT_RUNNING, f"group {name} is not claimed on this node: nothing to reload")
    try:
        config = node.config()
        group = node.withheld.exclude_from(config.group(name))
        interfaces = node.netdev.read()
    except (ConfigError, NetdevError) as error:
        return Result(Outcome.SUCCESS, f"nothing is changed: {error}")
    node.netdev.replace_misplaced(interfaces, held.vips)
    seen = observations(group, held, None)
    vips = [s.vip for s in seen if s.wanted and (not s.claimed or s.vip.address in held.pending)]
    results = reconcile(node, config, name, vips, interfaces, work)
    new = updated(held, group, results, node.clock.now())
    work.fields.update(vips=len(vips), removed=commit(node, new) or "", problem=describe(new.pending))
    node.state.remove(APPLY_LATER + name)
    record_pending(node, new, results)
    if vips and not work.abort_reason():
        node.announce(name, ANNOUNCE_SECONDS)
    return Result(Outcome.SUCCESS)


def _with_lock(
    node: LocalNode,
    operation: Operation,
    name: str,
    seconds: float,
    run: Callable[[Work], Result],
    superseded: Callable[[], str] = str,
) -> Result:
    """Run an operation under the group's lock and a StallGuard, and log the result."""
    began = node.clock.monotonic()
    deadline = Deadline(node.clock, seconds)
    fields: Dict[str, Any] = {}
    try:
        with StallGuard(node.clock, node.stall_limit) as guard, _wait(node, name, deadline, seconds / 2) as lock:
            fields["waited_ms"] = node.milliseconds(began) or ""
            result = run(Work(deadline, lambda: guard.stalled() or lock.released() or superseded(), fields))
            result = unless_released(node, name, lock, result)
            if result.outcome is Outcome.SUCCESS:
                # A successful claim or apply is a new decision, so reset the audit's retry counts and hold-down.
                node.state.remove(AUDITED + name)
                node.record(name).change(HoldDown, began_at=NEVER)
    except (BusyError, ConfigError, NetdevError, OSError) as error:
        in_use = operation is Operation.APPLY and isinstance(error, BusyError)
        result = Result(Outcome.SUCCESS if in_use else Outcome.FAILED, str(error))
    return node.log_result(operation, name, result, began, fields)


def _wait(node: LocalNode, name: str, deadline: Deadline, reserve: float) -> Lock:
    while True:
        try:
            return node.state.lock(name)
        except BusyError:
            if deadline.remaining() < reserve:
                raise
        node.clock.sleep(0.1)
