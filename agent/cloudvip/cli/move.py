# SPDX-License-Identifier: GPL-3.0-or-later
"""`cloudvip move`: select the groups and their targets, refuse unsafe moves, and run the others."""

import contextlib
import functools
from typing import Dict, List, Sequence

from cloudvip.base.config import Config
from cloudvip.base.process import ProcessError
from cloudvip.base.state import BusyError
from cloudvip.base.systemd import is_shutting_down
from cloudvip.cli import background
from cloudvip.cli.handlers import Invocation
from cloudvip.cli.targets import MoveTargets
from cloudvip.core.mover import Mover
from cloudvip.core.pins import pin_group
from cloudvip.engines.move import PlannedMove, delivered_to, locked_for_move, move, wait_for_packets
from cloudvip.engines.peers import peers
from cloudvip.engines.registry import active_engine
from cloudvip.engines.steering import MoveError, Steering
from cloudvip.policy.disk_users import disk_warnings
from cloudvip.report.doctor import doctor
from cloudvip.report.verdict import UNSERVED, NodeVerdict

_REFUSED = 4


def run(call: Invocation) -> int:
    """Move the selected groups, and return the exit status. Raises ConfigError."""
    mover = call.mover
    options = call.options
    if options.at_shutdown and not is_shutting_down():
        return 0
    config = mover.config()
    try:
        groups = _groups(mover, config, options.group, options.to)
        if options.stand_aside:
            return _stand_aside(call, config, groups)
        reason = "this node is shutting down" if options.at_shutdown else "a planned move"
        with contextlib.ExitStack() as locks:
            for group in groups:
                locks.enter_context(locked_for_move(mover, group, reason))
            return _move(call, config, _plan(call, config, groups))
    except BusyError:
        call.errors.write("cloudvip: another move of the group is under way. Nothing was moved.\n")
    except (MoveError, ProcessError) as error:
        call.errors.write(f"cloudvip: {error}. Nothing was moved.\n")
    finally:
        if options.at_shutdown:
            wait_for_packets(mover, config, [group for group in mover.lingering.groups() if group in config.groups])
    return _REFUSED


def _groups(mover: Mover, config: Config, group: str, target: str) -> List[str]:
    """Return the groups to move: the named one, or else those that this node holds.

    If `target` is this node, or is given while this node holds no group, return all groups.
    """
    if group and group not in config.groups:
        raise MoveError(f"{group!r}: expected a group of the cluster: {', '.join(sorted(config.groups))}")
    if group:
        return [group]
    held = [name for name in mover.state.claimed_groups() if name in config.groups]
    return held if not target or (held and target != config.node) else sorted(config.groups)


def _plan(call: Invocation, config: Config, groups: Sequence[str]) -> Dict[str, Steering]:
    """Return a Steering for each group that is not on the target yet. Raises MoveError and ProcessError."""
    mover = call.mover
    target = call.options.to
    nodes = sorted({config.node, *peers(config).values()})
    if target and target not in nodes:
        raise MoveError(f"--to {target!r}: expected a node of the cluster: {', '.join(nodes)}")
    if not groups:
        call.output.write("this node holds no group\n")
        return {}
    steerings = {}
    targets = MoveTargets(active_engine(config), mover, config, call.options.at_shutdown)
    for group in groups:
        steering = _steering(call, config, group, targets)
        if steering.source == target:
            call.output.write(f"{group} is on {target} already\n")
        else:
            steerings[group] = steering
    return steerings


def _steering(call: Invocation, config: Config, group: str, targets: MoveTargets) -> Steering:
    engine = active_engine(config)
    options = call.options
    if not options.force:
        try:
            return targets.steering(group, options.to)
        except (MoveError, ProcessError):
            # At shutdown, move anyway: an unfit target is better than this node, which will be off.
            if not options.at_shutdown:
                raise
    return engine.steering(call.mover, config, group, options.to)


def _examine(mover: Mover, config: Config, steerings: Dict[str, Steering]) -> None:
    """Raise MoveError if the target's claim is known to fail. Starts threads, so call it only after the fork."""
    for group in steerings:
        delivered_to(mover, config, group)
    # MoveTargets has checked only the other nodes, so check this node if it is a target.
    arriving = [group for group, steering in steerings.items() if steering.target == config.node]
    if arriving:
        # MoveTargets has compared the VIPs that this node cannot serve with the holder's.
        found = (reason for reason in NodeVerdict(doctor(mover)).objections() if reason.kind != UNSERVED)
        reasons = [reason for reason in found if any(map(reason.concerns, arriving))]
        if reasons:
            raise MoveError("this node would not take over: " + "; ".join(map(str, reasons)))


def _move(call: Invocation, config: Config, steerings: Dict[str, Steering]) -> int:
    """Move the groups in a background process, and return the exit code."""
    if not steerings:
        return 0
    work = functools.partial(_examine_and_move, call, config, steerings)
    status = background.run(work, call.options.wait, call.output, call.errors)
    if status is not None:
        return status
    for steering in steerings.values():
        steering.end()
    call.errors.write("cloudvip: the move was cut short; cloudvip status shows where the groups are\n")
    return 1


def _examine_and_move(
    call: Invocation, config: Config, steerings: Dict[str, Steering], foreground: background.Foreground
) -> int:
    """Move the groups unless a check refuses that, print each result in the foreground, and return the exit code."""
    options = call.options
    try:
        if not options.force:
            _examine(call.mover, config, steerings)
        for text in disk_warnings(config, list(steerings), options.force or options.at_shutdown):
            foreground.print_line(text, False)
    except MoveError as error:
        foreground.print_line(f"{error}. Nothing was moved.", True)
        return _REFUSED
    failures = []

    def ended(planned: PlannedMove) -> None:
        failures.append(planned.failure)
        _conclude(call, planned, foreground)

    move(call.mover, config, steerings, ended, options.at_shutdown)
    return int(any(failures))


def _conclude(call: Invocation, planned: PlannedMove, foreground: background.Foreground) -> None:
    """Pin the group to its new holder if the move is meant to last, and log and print the move's result."""
    is_lasting = not (call.options.temporary or call.options.at_shutdown)
    if planned.new_holder and is_lasting:
        pin_group(call.mover, planned.group, planned.new_holder)
    text = planned.result or f"a move has failed: {planned.failure}"
    log = call.mover.log.warning if planned.failure else call.mover.log.info
    log("move: " + text)
    foreground.print_line(text, bool(planned.failure))


def _stand_aside(call: Invocation, config: Config, groups: Sequence[str]) -> int:
    """Keep this node from getting the group in its next move. Return once that is in effect in the background."""
    if not call.options.group:
        raise MoveError("--stand-aside needs a group")

    def work(foreground: background.Foreground) -> int:
        active_engine(config).stand_aside(call.mover, config, groups[0], lambda: foreground.exit_with(0))
        return 0

    status = background.run(work, None, call.output, call.errors)
    return 1 if status is None else status
