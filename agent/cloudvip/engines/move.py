# SPDX-License-Identifier: GPL-3.0-or-later
"""Planned moves with any engine: start the move, wait until traffic reaches the new holder, and clean up."""

import contextlib
from typing import Callable, Collection, Dict, Iterator, List, Optional, Sequence, Set

from cloudvip.base.clock import Deadline
from cloudvip.base.config import Config
from cloudvip.base.model import LINGER, Presence
from cloudvip.base.netdev import NetdevError
from cloudvip.base.state import HANDING_OVER, MOVING, BusyError
from cloudvip.core.mover import Mover
from cloudvip.core.release import remove_addresses
from cloudvip.engines.engine import Engine
from cloudvip.engines.steering import MoveError, Steering

# Seconds between polls.
_PAUSE = 0.2
# Timeout of a cloud query, in seconds.
_CLOUD_TIMEOUT = 10.0
# Timeout of a move while the engine is idle, in seconds.
_IDLE_TIMEOUT = 60.0
# Seconds for which packets may still arrive here after the cloud reports the new holder.
_SETTLE = 3.0


def delivered_to(mover: Mover, config: Config, group: str, left_out: Optional[Set[str]] = None) -> Set[str]:
    """Return the nodes to which the cloud delivers a group's VIPs. Raises MoveError if a location is unknown.

    left_out: the addresses that a move may leave behind. The default is LocalNode.left_out().
    """
    left_out = mover.left_out(config.groups[group], mover.interfaces()) if left_out is None else left_out
    vips = [vip for vip in config.groups[group].vips if vip.address not in left_out]
    places = mover.cloud(config).holders(vips, _CLOUD_TIMEOUT).values() if vips else ()
    unknown = [place.detail for place in places if place.presence is Presence.UNKNOWN]
    if unknown:
        raise MoveError(
            f"the cloud does not say where group {group} is, so no node could claim it: {unknown[0].rstrip('.')}"
        )
    existing = (place for place in places if not place.gone)
    return {config.node if place.presence is Presence.HERE else config.node_name(place.owner) for place in existing}


def steering_to(engine: Engine, mover: Mover, config: Config, group: str, nodes: Sequence[str]) -> Steering:
    """Return the Steering towards the first of `nodes` that the engine accepts. Raises MoveError and ProcessError."""
    # An engine that cannot be given a target chooses one itself, and already ranks unhealthy nodes last.
    *first, last = nodes if engine.chooses_target else [""]
    for node in first:
        with contextlib.suppress(MoveError):
            return engine.steering(mover, config, group, node)
    return engine.steering(mover, config, group, last)


@contextlib.contextmanager
def locked_for_move(mover: Mover, group: str, reason: str) -> Iterator[None]:
    """Keep other planned moves of a group out. reason: the history's, if this node releases the group meanwhile.

    Raises BusyError and OSError.
    """
    with mover.state.lock(MOVING + group):
        with contextlib.suppress(OSError):
            mover.state.write(HANDING_OVER + group, {"reason": reason})
        try:
            yield
        finally:
            mover.state.remove(HANDING_OVER + group)


class PlannedMove:
    """Tracks the planned move of one group.

    result: a message on how the move ended; empty while it is running. new_holder: empty unless the move has succeeded.
    is_recovery: if the API does not answer this node, the engine's word for the new holder is enough.
    """

    def __init__(self, mover: Mover, config: Config, group: str, steering: Steering, is_recovery: bool = False) -> None:
        self._is_recovery = is_recovery
        self._mover = mover
        self._config = config
        self.group = group
        self._steering = steering
        self._began = mover.clock.monotonic()
        self._timeout = config.pace("claim_timeout", _IDLE_TIMEOUT)
        self._deadline = Deadline(mover.clock, self._timeout)
        self.result = self.failure = self.new_holder = ""
        self._left_out = mover.left_out(config.groups[group], mover.interfaces())

    def step(self) -> None:
        """Poll the move's progress once. A failed move ends only when a node serves the group again, or on timeout."""
        group = self.group
        steering = self._steering
        clock = self._mover.clock
        progress = steering.progress()
        if progress.busy:
            self._deadline = Deadline(clock, self._timeout)
        overdue = self._deadline.remaining() < 0
        if not self.failure and (progress.failure or overdue):
            self.failure = progress.failure or f"it has not arrived within {clock.monotonic() - self._began:.0f} s"
            steering.end()
            self._deadline = Deadline(clock, self._timeout)
            overdue = False
        holder = progress.holder
        is_wanted = holder != steering.source and steering.target in ("", holder)
        if holder and (is_wanted or self.failure) and self._is_served_by(holder):
            took = clock.monotonic() - self._began
            if is_wanted:
                self.failure = ""
                self.result = f"{group} has moved from {steering.source} to {holder} in {took:.1f} s"
                self.new_holder = holder
            else:
                self.result = f"the move of {group} has failed, and {holder} serves it: {self.failure}"
        elif overdue:
            self.result = f"the move of {group} has failed, and no node is known to serve it: {self.failure}"
        else:
            self._extend_lingering()

    def _is_served_by(self, node: str) -> bool:
        try:
            return delivered_to(self._mover, self._config, self.group, self._left_out) <= {node}
        except MoveError:
            return self._is_recovery

    def _extend_lingering(self) -> None:
        """Extend the lingering of the VIPs during a slow move, because packets may still arrive at this node."""
        mover = self._mover
        group = self.group
        found = mover.lingering.get(group)
        if found and found.seconds < LINGER - _CLOUD_TIMEOUT:
            with contextlib.suppress(BusyError, NetdevError, OSError), mover.state.lock(group) as lock:
                if not mover.state.has_claim(group):
                    mover.lingering.prolong(group)
                if lock.released():
                    remove_addresses(mover, group)


def move(
    mover: Mover,
    config: Config,
    steerings: Dict[str, Steering],
    ended: Callable[[PlannedMove], None],
    at_shutdown: bool = False,
    recoveries: Collection[str] = (),
) -> None:
    """Move several groups in parallel, and wait for the moves to end. Raises ProcessError and OSError.

    ended: called with each move when it ends.
    at_shutdown: this node is shutting down, so it does not wait for a group to come back after a failed move.
    recoveries: the groups whose move is a recovery.
    """
    moves: List[PlannedMove] = []
    with contextlib.ExitStack() as stack:
        for group, steering in steerings.items():
            stack.callback(steering.end)
            moves.append(PlannedMove(mover, config, group, steering, group in recoveries))
            steering.begin()
        while moves:
            mover.clock.sleep(_PAUSE)
            for each in list(moves):
                each.step()
                if each.result or (at_shutdown and each.failure):
                    moves.remove(each)
                    ended(each)


def wait_for_packets(mover: Mover, config: Config, groups: Sequence[str]) -> None:
    """Wait until the cloud delivers the lingering groups to other nodes, or until their lingering expires."""

    def comes_here(group: str) -> bool:
        try:
            return bool(delivered_to(mover, config, group) & {config.node, config.node_name(None)})
        except MoveError:
            return True

    for group in groups:
        while mover.lingering.get(group) and comes_here(group):
            mover.clock.sleep(_PAUSE)
    if any(map(mover.lingering.get, groups)):
        mover.clock.sleep(_SETTLE)
