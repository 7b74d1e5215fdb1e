# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide whether a service's unit stays up, and record the result of its start, for all engines.

The unit's state does not tell: with `Restart=always`, one that crashes in a loop may never reach `failed`. So this
counts the exits after which systemd restarts the unit. A person's `systemctl restart` is not among them.
"""

import contextlib
import enum
from typing import NamedTuple, Optional, Tuple

from cloudvip.base.clock import Clock, Deadline
from cloudvip.base.state import State
from cloudvip.base.systemd import RUNNING, Systemctl, Unit, UnitStatus
from cloudvip.core.evidence import OF_SERVICE, latest_evidence, record_evidence
from cloudvip.core.service_check import check_start_period

# The shortest start period, in seconds.
START_PERIOD = 60
# Seconds of uptime that prove a start.
PROVEN_UPTIME = 10
# Seconds of uptime after which an exit counts as a single crash.
STABLE_UPTIME = 50
# Seconds after which the cluster cuts a unit's `RestartSec` short.
_RESTART_DELAY = 6
# Seconds after which the cluster gives up a start that has no timeout of its own.
_LONGEST_START = 3600
# Timeout of a systemctl call, in seconds.
_TIMEOUT = 10.0
# Seconds between polls.
_PAUSE = 0.25
_FILE = "exits-{}.service"


class UnitCondition(enum.Enum):
    """Each value completes a sentence about the unit. After EXITED, the unit may be started again."""

    UP = "runs"
    CHANGING = "is starting or stopping"
    EXITED = "has stopped"
    FAILED = "has failed"
    UNSTABLE = "does not stay up"
    STUCK = "has not started within an hour, and has no shorter TimeoutStartSec"
    BLOCKED = "waits too long for another unit"


class _Record(NamedTuple):
    """The observations since the cluster has started or adopted a unit. Times are on the monotonic clock.

    restarts, exits: systemd's counts at `seen_at`. needs: the uptime to reach before another exit is tolerated.
    period_end: the end of the start period. ends_at_proof: the start period also ends when the start is proved.
    is_unproved: the start has yet to be proved. worked_for: the uptime at which the present run last worked.
    queued_at: since when the unit's start waits for another unit.
    """

    restarts: int = 0
    exits: int = 0
    needs: float = 0
    seen_at: Optional[float] = None
    period_end: float = 0
    ends_at_proof: bool = False
    is_unproved: bool = False
    worked_for: Optional[float] = STABLE_UPTIME
    queued_at: Optional[float] = None


def _read(state: State, name: str) -> Optional[_Record]:
    stored = state.read(_FILE.format(name))
    return _Record(**{key: stored[key] for key in _Record._fields if key in stored}) if stored else None


def is_watched(state: State, name: str) -> bool:
    """Return whether the cluster has started or adopted a unit on this node."""
    return _read(state, name) is not None


def is_unproved(state: State, name: str) -> bool:
    """Return whether the cluster has started a unit that has not yet worked for PROVEN_UPTIME."""
    return (_read(state, name) or _Record()).is_unproved


class ServiceWatch:
    """Watches a unit that the cluster wants to run on this node. The methods raise ProcessError."""

    def __init__(self, name: str, run: Systemctl, state: State, clock: Clock) -> None:
        self._name = name
        self._run = run
        self._state = state
        self._clock = clock
        self._uptime = 0.0

    def expect_start(self) -> None:
        """Begin the start period, and reset systemd's count of restarts and its start limit."""
        self._unit().reset_failed()
        of_check = check_start_period(self._name)
        # A check may pass while the service still waits for something. After a failed start, it gets the whole period.
        last = latest_evidence(OF_SERVICE + self._name, self._state)
        is_early = bool(of_check) and not (last and last.problem)
        end = self._clock.monotonic() + max(START_PERIOD, of_check)
        self._store(_Record(period_end=end, ends_at_proof=is_early, is_unproved=True, worked_for=None))

    def restart(self) -> None:
        """Restart a unit that has exited, in place of systemd."""
        self._unit().reset_failed()
        self._store(_after_exit(self._record(), self._clock.monotonic())._replace(restarts=0, exits=0))
        self._run(["restart", "--no-block", self._name + ".service"], _TIMEOUT)

    def forget(self) -> None:
        """Delete the record of a unit that the cluster stops."""
        with contextlib.suppress(OSError):
            self._state.remove(_FILE.format(self._name))

    def describe(self, condition: UnitCondition) -> str:
        advice = "systemctl list-jobs" if condition is UnitCondition.BLOCKED else f"journalctl -u {self._name}.service"
        return f"{self._name}.service {condition.value}; see {advice}"

    def settled(self, seconds: float) -> UnitCondition:
        """Poll for up to `seconds` while the unit changes, or has just been restarted after an exit."""
        deadline = Deadline(self._clock, seconds)
        while True:
            condition = self.poll()
            is_open = condition is UnitCondition.CHANGING or (condition is UnitCondition.UP and self.may_exit_again())
            if not is_open or deadline.remaining() <= 0:
                return condition
            self._clock.sleep(_PAUSE)

    def poll(self) -> UnitCondition:
        """Return the unit's condition. Restart it if systemd delays that for too long."""
        status = self._unit().status()
        now = self._clock.monotonic()
        condition, record = _judge(status, self._record(), now)
        self._store(record)
        self._uptime = now - status.active_since
        if condition is UnitCondition.CHANGING and record.queued_at is not None:
            limit = max(START_PERIOD, check_start_period(self._name), status.start_timeout)
            return UnitCondition.BLOCKED if now >= record.queued_at + limit else condition
        if condition is UnitCondition.CHANGING and status.awaits_restart and now >= status.changed_at + _RESTART_DELAY:
            self.restart()
        return condition

    def may_exit_again(self) -> bool:
        """Return whether the unit has just been restarted after an exit, so that it has to be polled quickly."""
        return bool(self._record().needs) and self._uptime < PROVEN_UPTIME

    def record_success(self) -> None:
        """Record that the unit works: the last poll found it UP, and its check has passed."""
        record = self._record()._replace(worked_for=self._uptime)
        if self._uptime >= PROVEN_UPTIME:
            record_evidence(self._state, self._clock, OF_SERVICE + self._name, renew=record.is_unproved)
            record = record._replace(is_unproved=False, period_end=0 if record.ends_at_proof else record.period_end)
        self._store(record)

    def record_failure(self, problem: str) -> None:
        """Record a failed start, unless the unit had worked for STABLE_UPTIME."""
        if (self._record().worked_for or 0) < STABLE_UPTIME:
            record_evidence(self._state, self._clock, OF_SERVICE + self._name, problem)

    def _unit(self) -> Unit:
        return Unit(self._name, _TIMEOUT, self._run)

    def _record(self) -> _Record:
        return _read(self._state, self._name) or _Record()

    def _store(self, record: _Record) -> None:
        # A full /run must not fail a healthy service.
        with contextlib.suppress(OSError):
            self._state.write(_FILE.format(self._name), record._asdict())


def _after_exit(record: _Record, now: float) -> _Record:
    is_unproved = record.is_unproved or now < record.period_end
    return record._replace(needs=STABLE_UPTIME, is_unproved=is_unproved, worked_for=None)


def _judge(status: UnitStatus, record: _Record, now: float) -> Tuple[UnitCondition, _Record]:
    """Return a unit's condition and its new record."""
    # An exit has happened at some time since the last poll, so the start period has to have ended by then.
    last_poll = now if record.seen_at is None else record.seen_at
    is_starting = last_poll < record.period_end
    is_adopted = record.seen_at is None and not record.period_end
    # A person's restart resets systemd's count.
    is_count_reset = status.restarts < record.restarts
    # Exits while nobody was watching may lie far apart.
    was_unwatched = now - last_poll > STABLE_UPTIME
    if is_adopted or is_count_reset or was_unwatched:
        record = record._replace(exits=status.restarts, needs=0)
    new_exits = max(0, status.restarts + status.awaits_restart - record.exits)
    tolerates_exit = is_starting or not record.needs
    tolerated_exits = 1 if tolerates_exit else 0
    queued_at = _queued_since(status, record, now)
    if new_exits:
        record = _after_exit(record, last_poll)
    record = record._replace(restarts=status.restarts, exits=record.exits + new_exits, seen_at=now, queued_at=queued_at)
    if new_exits > tolerated_exits and not is_starting:
        return UnitCondition.UNSTABLE, record
    if status.state not in RUNNING:
        return _condition_while_down(status, record, now, tolerates_exit), record
    if now - status.active_since >= record.needs:
        record = record._replace(needs=0)
    return UnitCondition.UP, record


def _queued_since(status: UnitStatus, record: _Record, now: float) -> Optional[float]:
    """Return since when the unit's start has waited for another unit, or None if it does not wait."""
    if not status.is_queued:
        return None
    return now if record.queued_at is None else record.queued_at


def _condition_while_down(status: UnitStatus, record: _Record, now: float, tolerates_exit: bool) -> UnitCondition:
    """Return the condition of a unit that is not running."""
    if status.is_changing:
        is_stuck = status.state == "activating" and 0 < status.changed_at < now - _LONGEST_START
        return UnitCondition.STUCK if is_stuck else UnitCondition.CHANGING
    if not tolerates_exit:
        return UnitCondition.UNSTABLE
    # A unit also stays inactive if one of its conditions or required units fails.
    has_run = status.state == "inactive" and record.worked_for is not None
    return UnitCondition.EXITED if has_run else UnitCondition.FAILED
