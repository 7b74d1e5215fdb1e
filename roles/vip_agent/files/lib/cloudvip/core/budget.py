# SPDX-License-Identifier: GPL-3.0-or-later
"""The budget of voluntary moves: how often a group may leave a live holder without a person asking for it.

Each node stores the cluster's latest moves on disk, and the health service exchanges them with the peers. A move has an
age instead of a timestamp, so no wall clock is involved. Delayed messages and reboots can only make an age too small,
which errs on the side of waiting; of two ages for one move, the larger one is therefore the better estimate.
"""

import contextlib
from typing import Any, Dict, Iterable, List, NamedTuple, Tuple

from cloudvip.base.clock import duration
from cloudvip.core.mover import Mover

# At most so many moves in so many seconds: an hour, and a minute for the time between spend() and the move.
LIMIT, _WINDOW = 3, 3660
# Seconds to wait after the latest move, by the number of moves since the back-off was reset.
_PAUSES = (0, 30, 60, _WINDOW, 7200, 14400)
# Seconds for which a holder has to be healthy to reset the back-off.
LONG_HEALTH = 7200
# Moves are dropped by number and never by age, or a node that was switched off would bring them back as recent ones.
_KEPT = 10
# Seconds: how much of a move's age a reboot may lose, and the precision of the ages that the peers get.
_SAVE_INTERVAL, _PRECISION = 300, 60
TOO_OFTEN = "the group has moved or tried to move too often"
_FILE, _LOCK = "moves", "moves."


class VoluntaryMove(NamedTuple):
    """One move. serial: its number within the group. age: in seconds. forgiven: long health has followed it."""

    group: str
    serial: int
    node: str
    age: float = 0
    forgiven: bool = False

    @property
    def key(self) -> Tuple[str, int, str]:
        """The identity of the move on all nodes."""
        return self.group, self.serial, self.node


def parse_moves(data: Any) -> Tuple[VoluntaryMove, ...]:
    """Convert decoded JSON to moves. Raises TypeError, ValueError or OverflowError."""
    return tuple(
        VoluntaryMove(str(group), int(serial), str(node), max(0, int(age)), bool(forgiven))
        for group, serial, node, age, forgiven in data
    )


class Budget:
    """This node's copy of the budget. Several processes may use it at once. Methods that change it raise OSError."""

    def __init__(self, mover: Mover) -> None:
        self._state, self._disk, self._clock = mover.state, mover.durable, mover.clock

    def wait(self, group: str) -> float:
        """Seconds until the group may make its next voluntary move; 0 if it may now."""
        moves = [move for move in self._load()[0] if move.group == group]
        ages = sorted(move.age for move in moves)
        if not ages:
            return 0
        pause = _PAUSES[min(sum(not move.forgiven for move in moves), len(_PAUSES) - 1)]
        return max(0, pause - ages[0], _WINDOW - ages[LIMIT - 1] if len(ages) >= LIMIT else 0)

    def is_exhausted(self, group: str) -> bool:
        """Whether the group has to wait for longer than the short pauses between its first moves."""
        return self.wait(group) > _PAUSES[LIMIT - 1]

    def refusal(self, group: str) -> str:
        """Why the group may not make a voluntary move now; empty if it may."""
        seconds = self.wait(group)
        return f"{TOO_OFTEN}, and the next automatic move is allowed in {duration(seconds)}" if seconds else ""

    def spend(self, group: str, node: str) -> VoluntaryMove:
        """Record a move away from a node, before it begins. An attempt that fails counts too."""
        with self._state.lock(_LOCK, wait=True):
            moves = self._load()[0]
            new = VoluntaryMove(group, max((m.serial for m in moves if m.group == group), default=0) + 1, node)
            self._save(_merged([*moves, new]))
        return new

    def reset(self, group: str) -> None:
        """Reset the back-off after LONG_HEALTH. The limit for an hour is not affected."""
        self.merge(m._replace(forgiven=True) for m in self._load()[0] if m.group == group and m.age >= LONG_HEALTH)

    def merge(self, others: Iterable[VoluntaryMove]) -> None:
        """Add the moves that the peers know. Call it regularly, because it also saves the ages for a reboot."""
        with self._state.lock(_LOCK, wait=True):
            known, is_due = self._load()
            merged = _merged([*known, *others])
            if is_due or merged != known:
                self._save(merged)

    def moves(self) -> Tuple[VoluntaryMove, ...]:
        """The moves for the peers. The ages are rounded down, so that the message seldom changes."""
        return tuple(move._replace(age=int(move.age // _PRECISION * _PRECISION)) for move in self._load()[0])

    def _load(self) -> Tuple[List[VoluntaryMove], bool]:
        """Return the moves with their present ages, and whether these are due to be saved."""
        stored, now = self._state.read(_FILE) or self._disk.read(_FILE) or {}, self._clock.monotonic()
        try:
            saved_at, moves = float(stored["at"]), parse_moves(stored["moves"])
        except (KeyError, TypeError, ValueError, OverflowError):
            return [], False
        # The monotonic clock starts again at a boot. In both cases, at least this much time has passed.
        elapsed = now - saved_at if now >= saved_at else now
        is_due = (now < saved_at or elapsed >= _SAVE_INTERVAL) and any(move.age < _PAUSES[-1] for move in moves)
        return [move._replace(age=min(move.age + elapsed, _PAUSES[-1])) for move in moves], is_due

    def _save(self, moves: List[VoluntaryMove]) -> None:
        stored = {"at": self._clock.monotonic(), "moves": moves}
        self._state.write(_FILE, stored)
        # With a full or broken disk, the budget still holds until the next boot, and the peers restore it then.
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
