# SPDX-License-Identifier: GPL-3.0-or-later
"""The budget of voluntary moves, in which a live holder gives way or fails a group back.

Each node stores the cluster's latest moves on disk, and the health service exchanges them with the peers. A move has an
age instead of a timestamp, so no wall clock is involved. Delayed messages and reboots can only make an age too small,
which errs on the side of waiting; of two ages for one move, the larger one is therefore the better estimate.
"""

from typing import Any, Dict, Iterable, List, NamedTuple, Tuple

from cloudvip.core.mover import Mover

# The most moves of a group in WINDOW. A failback may not use the last one, which is reserved for giving way.
MAX_MOVES = 3
MAX_FAILBACKS = MAX_MOVES - 1
HOUR = 3600
# An hour, plus a minute for the delay between spend() and the move.
WINDOW = HOUR + 60
# Moves stored per group. Expired ones are kept but not sent, or a peer's rounded age would bring them back as recent.
_KEPT = 10
# Seconds between two saves of the moves' ages to disk.
_SAVE_INTERVAL = 300
# Precision of the ages that are sent to the peers, in seconds.
_PRECISION = 60
_FILE = "moves"


class VoluntaryMove(NamedTuple):
    """One automatic move of a group away from the live holder `node`. serial: identifies it. age: in seconds."""

    group: str
    serial: int
    node: str
    age: float = 0

    @property
    def key(self) -> Tuple[str, int, str]:
        return self.group, self.serial, self.node


def parse_moves(data: Any) -> Tuple[VoluntaryMove, ...]:
    """Convert decoded JSON to moves. Raises TypeError, ValueError or OverflowError."""
    return tuple(
        VoluntaryMove(str(group), int(serial), str(node), max(0, int(age))) for group, serial, node, age, *_more in data
    )


class MoveBudget:
    """This node's copy of the recent voluntary moves. Writing methods raise OSError."""

    def __init__(self, mover: Mover) -> None:
        self._mover = mover
        self._clock = mover.clock

    def spend(self, group: str, node: str) -> VoluntaryMove:
        """Record a voluntary move away from `node` before the move begins, so that a failed attempt counts too."""
        # The time keeps the serial unique on a node that has never received the expired moves.
        new = VoluntaryMove(group, max([int(self._clock.now()), *(m.serial + 1 for m in self._load()[0])]), node)
        self.merge([new])
        return new

    def merge(self, others: Iterable[VoluntaryMove]) -> None:
        """Add the moves that the peers have reported. Call this regularly: it also saves the moves' ages to disk."""
        known, is_due = self._load()
        merged = _merged([*known, *others])
        if is_due or merged != known:
            self._mover.remember(_FILE, {"at": self._clock.monotonic(), "moves": merged})

    def recent(self) -> List[VoluntaryMove]:
        """Return the moves that count against the limit."""
        return [move for move in self._load()[0] if move.age < WINDOW]

    def moves(self) -> Tuple[VoluntaryMove, ...]:
        """Return the moves to send to the peers. The ages are rounded down, so that the message seldom changes."""
        return tuple(move._replace(age=int(move.age // _PRECISION * _PRECISION)) for move in self.recent())

    def _load(self) -> Tuple[List[VoluntaryMove], bool]:
        """Return the stored moves with their current ages, and whether the ages are due to be saved again."""
        stored = self._mover.state.read(_FILE) or self._mover.durable.read(_FILE) or {}
        now = self._clock.monotonic()
        try:
            saved_at = float(stored["at"])
            moves = parse_moves(stored["moves"])
        except (KeyError, TypeError, ValueError, OverflowError):
            return [], False
        # The monotonic clock restarts at a boot. With or without a reboot, `elapsed` is a lower bound.
        elapsed = now - saved_at if now >= saved_at else now
        is_due = (now < saved_at or elapsed >= _SAVE_INTERVAL) and any(move.age < WINDOW for move in moves)
        return [move._replace(age=min(move.age + elapsed, WINDOW)) for move in moves], is_due


def _merged(moves: Iterable[VoluntaryMove]) -> List[VoluntaryMove]:
    """Combine the copies of each move, and keep the latest moves of each group."""
    oldest_copies = {move.key: move for move in sorted(moves)}
    by_group: Dict[str, List[VoluntaryMove]] = {}
    for move in sorted(oldest_copies.values(), key=lambda each: (each.age, -each.serial)):
        by_group.setdefault(move.group, []).append(move)
    return sorted(move for latest in by_group.values() for move in latest[:_KEPT])
