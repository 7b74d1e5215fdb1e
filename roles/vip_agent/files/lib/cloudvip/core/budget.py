# SPDX-License-Identifier: GPL-3.0-or-later
"""Rate limit and back-off for voluntary moves, in which a live holder gives way or fails a group back.

Each node stores the cluster's latest moves on disk, and the health service exchanges them with the peers. A move has an
age instead of a timestamp, so no wall clock is involved. Delayed messages and reboots can only make an age too small,
which errs on the side of waiting; of two ages for one move, the larger one is therefore the better estimate.
"""

import contextlib
from typing import Any, Dict, Iterable, List, NamedTuple, Tuple

from cloudvip.base.clock import duration
from cloudvip.core.mover import Mover

# At most LIMIT moves in _WINDOW seconds: an hour, plus a minute for the delay between spend() and the move.
LIMIT, _WINDOW = 3, 3660
# Back-off after the latest move, in seconds, indexed by the number of moves since the back-off was reset.
_BACKOFFS = (0, 30, 60, _WINDOW, 7200, 14400)
# Seconds for which a holder has to be healthy to reset the back-off.
LONG_HEALTH = 7200
# Moves stored per group. They never expire by age, or a node that was switched off would bring them back as recent.
_KEPT = 10
# Seconds: the interval at which the moves' ages are saved to disk, and the precision of the ages sent to the peers.
_SAVE_INTERVAL, _PRECISION = 300, 60
TOO_OFTEN = "the group has moved or tried to move too often"
_FILE, _LOCK = "moves", "moves."


class VoluntaryMove(NamedTuple):
    """One automatic move of a group away from the live holder `node`.

    serial: the move's number within the group. age: in seconds. forgiven: the move no longer counts for the back-off.
    """

    group: str
    serial: int
    node: str
    age: float = 0
    forgiven: bool = False

    @property
    def key(self) -> Tuple[str, int, str]:
        """The key that identifies this move on all nodes."""
        return self.group, self.serial, self.node


def parse_moves(data: Any) -> Tuple[VoluntaryMove, ...]:
    """Convert decoded JSON to moves. Raises TypeError, ValueError or OverflowError."""
    return tuple(
        VoluntaryMove(str(group), int(serial), str(node), max(0, int(age)), bool(forgiven))
        for group, serial, node, age, forgiven in data
    )


class MoveBudget:
    """This node's copy of the recent voluntary moves. Safe for concurrent processes. Writing methods raise OSError."""

    def __init__(self, mover: Mover) -> None:
        self._state, self._disk, self._clock = mover.state, mover.durable, mover.clock

    def backoff_left(self, group: str) -> float:
        """Return the seconds until the group may make its next voluntary move; 0 if it may move now."""
        moves = [move for move in self._load()[0] if move.group == group]
        ages = sorted(move.age for move in moves)
        if not ages:
            return 0
        pause = _BACKOFFS[min(sum(not move.forgiven for move in moves), len(_BACKOFFS) - 1)]
        return max(0, pause - ages[0], _WINDOW - ages[LIMIT - 1] if len(ages) >= LIMIT else 0)

    def is_exhausted(self, group: str) -> bool:
        """Return whether the group's remaining back-off is longer than the short pauses between its first moves."""
        return self.backoff_left(group) > _BACKOFFS[LIMIT - 1]

    def can_spare(self, group: str) -> bool:
        """Return whether a failback would leave the group a move without a long back-off, for giving way."""
        return sum(move.group == group and not move.forgiven for move in self._load()[0]) < LIMIT - 1

    def refusal(self, group: str) -> str:
        """Return why the group may not make a voluntary move now; empty if it may."""
        seconds = self.backoff_left(group)
        return f"{TOO_OFTEN}, and the next automatic move is allowed in {duration(seconds)}" if seconds else ""

    def spend(self, group: str, node: str) -> VoluntaryMove:
        """Record a voluntary move away from `node` before the move begins, so that a failed attempt counts too."""
        with self._state.lock(_LOCK, wait=True):
            moves = self._load()[0]
            new = VoluntaryMove(group, max((m.serial for m in moves if m.group == group), default=0) + 1, node)
            self._save(_merged([*moves, new]))
        return new

    def reset(self, group: str) -> None:
        """Reset the group's back-off by forgiving moves older than LONG_HEALTH. The hourly limit still applies."""
        self.merge(m._replace(forgiven=True) for m in self._load()[0] if m.group == group and m.age >= LONG_HEALTH)

    def merge(self, others: Iterable[VoluntaryMove]) -> None:
        """Add the moves that the peers have reported. Call this regularly: it also saves the moves' ages to disk."""
        with self._state.lock(_LOCK, wait=True):
            known, is_due = self._load()
            merged = _merged([*known, *others])
            if is_due or merged != known:
                self._save(merged)

    def moves(self) -> Tuple[VoluntaryMove, ...]:
        """Return the moves to send to the peers. The ages are rounded down, so that the message seldom changes."""
        return tuple(move._replace(age=int(move.age // _PRECISION * _PRECISION)) for move in self._load()[0])

    def _load(self) -> Tuple[List[VoluntaryMove], bool]:
        """Return the stored moves with their current ages, and whether the ages are due to be saved again."""
        stored, now = self._state.read(_FILE) or self._disk.read(_FILE) or {}, self._clock.monotonic()
        try:
            saved_at, moves = float(stored["at"]), parse_moves(stored["moves"])
        except (KeyError, TypeError, ValueError, OverflowError):
            return [], False
        # The monotonic clock restarts at a boot. With or without a reboot, `elapsed` is a lower bound.
        elapsed = now - saved_at if now >= saved_at else now
        is_due = (now < saved_at or elapsed >= _SAVE_INTERVAL) and any(move.age < _BACKOFFS[-1] for move in moves)
        return [move._replace(age=min(move.age + elapsed, _BACKOFFS[-1])) for move in moves], is_due

    def _save(self, moves: List[VoluntaryMove]) -> None:
        stored = {"at": self._clock.monotonic(), "moves": moves}
        self._state.write(_FILE, stored)
        # If the disk is full or broken, the copy in /run lasts until the next boot, and the peers restore it then.
        with contextlib.suppress(OSError):
            self._disk.write(_FILE, stored)


def _merged(moves: Iterable[VoluntaryMove]) -> List[VoluntaryMove]:
    """Combine the copies of each move, and keep the latest moves of each group."""
    found: Dict[Tuple[str, int, str], VoluntaryMove] = {}
    for move in moves:
        old = found.get(move.key, move)
        found[move.key] = move._replace(age=max(old.age, move.age), forgiven=old.forgiven or move.forgiven)
    ordered = sorted(found.values())
    latest = {move.group: move.serial for move in ordered}
    return [move for move in ordered if move.serial > latest[move.group] - _KEPT]
