# SPDX-License-Identifier: GPL-3.0-or-later
"""Store a GroupRecord in one state file. The history service copies it to the disk, which may be slow or broken."""

import contextlib
from typing import AbstractSet, Any, Callable, Dict, Iterator, List, Mapping, Tuple, Type, TypeVar

from cloudvip.base.clock import Clock, Deadline
from cloudvip.base.state import BusyError, State
from cloudvip.core.events import QUEUE
from cloudvip.core.record import Delivery, Flapping, GroupRecord, HoldDown, LastClaim, Release, Turns

# Prefix of the state file.
RECORD = "record-"
# The file's key for each field of each part of a GroupRecord, all in their order.
_KEYS: Dict[Any, Tuple[str, ...]] = {
    LastClaim: ("tried_at", "problem", "is_transient"),
    Delivery: ("delivered_at", "delivered", "taken", "supersedes", "known"),
    Turns: ("failed", "ask_at", "last_turn", "is_undecided", "offered_at"),
    Release: ("trouble", "lingers", "released_at"),
    HoldDown: ("yielded_at", "split"),
    Flapping: ("failures",),
}
_LASTING_KEYS = (*_KEYS[LastClaim], "delivered_at", "delivered", "taken", "supersedes")
# The prefixes of the files that releases up to 0.8.0 have written instead of the record.
_FORMAT_1 = ("tried-claim-", "delivered-", "unserved-", "failures-", "trouble-", "released-", "yielded-")
_MAX_TEXT = 600
# Seconds for which a change waits for another one, which takes a millisecond.
_LOCK_SECONDS = 0.1

_Part = TypeVar("_Part", LastClaim, Delivery, Turns, Release, HoldDown, Flapping)


class RecordFile:
    """Reads and changes one group's record.

    Neither a full disk nor a frozen process may prevent a failover. So write errors are ignored, and a change goes on
    without the lock if it does not get it soon.
    """

    def __init__(self, state: State, durable: State, clock: Clock, group: str) -> None:
        self._state = state
        self._durable = durable
        self._clock = clock
        self._group = group

    def read(self) -> GroupRecord:
        stored = self._state.read(RECORD + self._group)
        if stored is None:
            on_disk = self._durable.read(RECORD + self._group)
            stored = lasting(on_disk) if on_disk else self._of_separate_files()
        return _decode(stored)

    def create(self) -> None:
        """Write the file if it is missing, so that later reads need no search on the disk."""
        with contextlib.suppress(OSError), self._locked():
            self._state.update(RECORD + self._group, _encode(self.read()))

    def change(self, kind: Type[_Part], **fields: Any) -> None:
        """Set these fields of one part."""
        self.update(kind, lambda part: part._replace(**fields))

    def update(self, kind: Type[_Part], changed: Callable[[_Part], _Part]) -> None:
        """Replace one part by `changed(part)`, which may be called twice."""

        def after(record: GroupRecord) -> GroupRecord:
            return GroupRecord._make(changed(part) if isinstance(part, kind) else part for part in record)

        before = self.read()
        if after(before) != before:
            with contextlib.suppress(OSError), self._locked():
                self._state.write(RECORD + self._group, _encode(after(self.read())))

    def store_claim(self, problem: str, is_transient: bool, renew: bool = True) -> None:
        """Store the result of a claim. Without `renew`, a repeated result keeps the date of the first."""
        result = LastClaim(self._clock.now(), problem[:_MAX_TEXT], is_transient)
        is_news = not self.read().last_claim.has_same_result(result)
        if is_news or renew:
            self.update(LastClaim, lambda _before: result)
        # Any file in the queue starts the history service. A failure that repeats every few seconds must not, and a
        # successful claim queues an event anyway.
        if is_news and problem:
            with contextlib.suppress(OSError):
                self._state.spool(QUEUE, "evidence", {})

    def forget_failure(self, kept: Mapping[str, str]) -> None:
        """Let a failed claim count as never tried, also after a reboot. kept: the new Turns.failed."""
        self.change(Turns, failed=kept)
        self.update(LastClaim, lambda last: LastClaim() if last.problem else last)
        with contextlib.suppress(OSError):
            self._durable.update(RECORD + self._group, lasting(_encode(self.read())))

    def store_delivery(self, addresses: AbstractSet[str]) -> None:
        """Record that the cloud delivers these addresses to this node."""
        if addresses:
            self.update(Delivery, lambda delivery: delivery.with_addresses(addresses, self._clock.now()))

    def forget_delivery(self, addresses: AbstractSet[str], by_peer: bool = False) -> None:
        """Record that another machine may have got these addresses. by_peer: a peer has said so."""
        if addresses:
            self.update(Delivery, lambda delivery: delivery.without(addresses, by_peer))

    @contextlib.contextmanager
    def _locked(self) -> Iterator[None]:
        deadline = Deadline(self._clock, _LOCK_SECONDS)
        with contextlib.ExitStack() as stack:
            while deadline.remaining() > 0:
                try:
                    stack.enter_context(self._state.lock("record." + self._group))
                    break
                except BusyError:
                    self._clock.sleep(0.001)
                except OSError:
                    break
            yield

    def _of_separate_files(self) -> Dict[str, Any]:
        names = [prefix + self._group for prefix in _FORMAT_1]
        files = [self._state.read(name) or self._durable.read(name) or {} for name in names]
        if not any(files):
            return {}
        from cloudvip.base import migrations

        return migrations.record(files, self._clock.now() - self._clock.monotonic())


def lasting(stored: Mapping[str, Any]) -> Dict[str, Any]:
    """Return the part of a file's content that survives a reboot."""
    return {key: stored[key] for key in _LASTING_KEYS if key in stored}


def _encode(record: GroupRecord) -> Dict[str, Any]:
    return {key: value for part in record for key, value in zip(_KEYS[type(part)], part)}


def _decode(stored: Mapping[str, Any]) -> GroupRecord:
    """Return the record in a file's content. A missing or damaged field gets its default."""
    parts: List[Any] = []
    for kind, keys in _KEYS.items():
        fields = (stored[key] if _fits(stored.get(key), default) else default for key, default in zip(keys, kind()))
        parts.append(kind(*fields))
    return GroupRecord(*parts)


def _fits(value: object, default: object) -> bool:
    return isinstance(value, (int, float) if isinstance(default, float) else type(default))
