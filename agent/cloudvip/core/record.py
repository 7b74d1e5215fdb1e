# SPDX-License-Identifier: GPL-3.0-or-later
"""All that a node remembers of its turns as the holder of a group, in one state file. No memory forbids a failover."""

import contextlib
from typing import Any, Dict, Iterable, Mapping, NamedTuple, Sequence, Set

from cloudvip.base.clock import Clock
from cloudvip.base.model import SPLIT_HOLD_DOWN, Cause
from cloudvip.base.state import State
from cloudvip.core.events import QUEUE

RECORD = "record-"
# A monotonic time before any boot.
NEVER = -1e9
# How many of the first fields of a GroupRecord survive a reboot.
_DURABLE_FIELDS = 7
_MAX_TEXT = 600
# The prefixes of the files that releases up to 0.8.0 have written instead of the record.
_FORMAT_1 = ("tried-claim-", "delivered-", "unserved-", "failures-", "trouble-", "released-", "yielded-")


class GroupRecord(NamedTuple):
    """One group's record. The times are monotonic, except for those of the claim and the deliveries."""

    # The latest claim: its date, why it has failed, and whether only because the API was down.
    tried_at: float = 0.0
    problem: str = ""
    is_transient: bool = False
    # A release does not call the cloud, which goes on delivering the VIPs here until a peer claims them. So this node
    # can serve them again while the API is down. The date names that delivery, and orders nothing.
    delivered_at: float = 0.0
    delivered: Sequence[str] = []
    # The addresses that a peer has claimed after this node, as on the other side of a split.
    taken: Sequence[str] = []
    # The peers' deliveries that came before this node's, and the latest one of each peer that it knows.
    supersedes: Sequence[float] = []
    known: Mapping[str, float] = {}
    # The causes of Claim.failed(). They outlast the release, so that a defect of all nodes gives each only one turn.
    failed: Mapping[str, str] = {}
    # When the holder asks its peers again, and Fitness.last_turn.
    ask_at: float = NEVER
    last_turn: int = 0
    # The last comparison has not come to a result.
    is_undecided: bool = False
    # When this node last gave a peer a try while it served a part of the group.
    offered_at: float = NEVER
    # Why the held group has failed, because the engine's stop carries no reason, and whether its VIPs may linger.
    trouble: str = ""
    lingers: bool = False
    released_at: float = NEVER
    # When an audit has left the group to another node, and the nodes that were unreachable then.
    yielded_at: float = NEVER
    split: Mapping[str, int] = {}
    # See failures.py.
    failures: Mapping[str, Any] = {}

    def unanswered(self) -> Set[str]:
        return _with_causes(self.failed, Cause.NO_ANSWER)

    def hold_down(self, now: float) -> float:
        """Return the seconds for which this node does not take the group back from the other side of a split."""
        age = now - self.yielded_at
        return SPLIT_HOLD_DOWN - age if 0 <= age < SPLIT_HOLD_DOWN else 0.0


_DEFAULTS = tuple(GroupRecord()._asdict().items())


def _with_causes(failed: Mapping[str, str], *causes: Cause) -> Set[str]:
    return {address for address, value in failed.items() if any(value == cause.value for cause in causes)}


class RecordFile:
    """Reads and changes a GroupRecord. The history service copies it to the disk, which may be slow or broken.

    Write errors are ignored, and writers take no lock, because neither a full disk nor a frozen process may prevent a
    failover. Two changes at the same moment lose one of them.
    """

    def __init__(self, state: State, durable: State, clock: Clock, group: str) -> None:
        self._state, self._durable, self._clock, self._group = state, durable, clock, group

    def read(self) -> GroupRecord:
        stored = self._state.read(RECORD + self._group)
        if stored is None:
            on_disk = self._durable.read(RECORD + self._group)
            stored = lasting(on_disk) if on_disk else self._of_separate_files()
        return GroupRecord(
            *(stored[name] if _fits(stored.get(name), default) else default for name, default in _DEFAULTS)
        )

    def _of_separate_files(self) -> Dict[str, Any]:
        files = [self._state.read(p + self._group) or self._durable.read(p + self._group) or {} for p in _FORMAT_1]
        if not any(files):
            return {}
        from cloudvip.base import migrations

        return migrations.record(files, self._clock.now() - self._clock.monotonic())

    def change(self, **fields: Any) -> None:
        """Change these fields. The first call also creates the file."""
        with contextlib.suppress(OSError):
            self._state.update(RECORD + self._group, self.read()._replace(**fields)._asdict())

    def tried(self, problem: str, is_transient: bool, renew: bool = True) -> None:
        """Store the result of a claim. Without `renew`, a repeated result keeps the date of the first."""
        before = self.read()
        is_news = not before.tried_at or (bool(before.problem), before.is_transient) != (bool(problem), is_transient)
        if is_news or renew:
            self.change(tried_at=self._clock.now(), problem=problem[:_MAX_TEXT], is_transient=is_transient)
        # Any file in the queue starts the history service. A failure that repeats every few seconds must not, and a
        # successful claim queues an event anyway.
        if is_news and problem:
            with contextlib.suppress(OSError):
                self._state.spool(QUEUE, "evidence", {})

    def forget_failure(self, failed: Dict[str, str]) -> None:
        """Let a failed claim count as never tried, also after a reboot. failed: the causes to keep."""
        self.change(failed=failed)
        if self.read().problem:
            self.change(tried_at=0.0, problem="", is_transient=False)
        with contextlib.suppress(OSError):
            self._durable.update(RECORD + self._group, lasting(self.read()._asdict()))

    def confirm(self, addresses: Set[str]) -> None:
        """Record that the cloud delivers these addresses to this node."""
        if addresses:
            before = self.read()
            taken, delivered = sorted(set(before.taken) - addresses), sorted(addresses.union(before.delivered))
            earlier = sorted(filter(None, before.known.values()))
            self.change(delivered=delivered, taken=taken, delivered_at=self._clock.now(), supersedes=earlier)

    def forget_delivery(self, addresses: Iterable[str], by_peer: bool = False) -> None:
        """Record that another machine may have got these addresses. by_peer: a peer has said so."""
        before = self.read()
        lost = set(addresses).intersection(before.delivered)
        if lost:
            taken = sorted(lost.union(before.taken)) if by_peer else before.taken
            self.change(delivered=sorted(set(before.delivered) - lost), taken=taken)


def _fits(value: object, default: object) -> bool:
    return isinstance(value, (int, float) if isinstance(default, float) else type(default))


def lasting(fields: Mapping[str, Any]) -> Dict[str, Any]:
    """Return the fields of a stored GroupRecord that survive a reboot."""
    return {name: fields[name] for name in GroupRecord._fields[:_DURABLE_FIELDS] if name in fields}
