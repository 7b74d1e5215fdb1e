# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide whether a service's unit stays up, for all engines.

The unit's state does not tell: with `Restart=always`, one that crashes in a loop may never reach `failed`. So this
counts the exits after which systemd restarts the unit. A person's `systemctl restart` is not among them.
"""

import contextlib
import enum
from typing import Any, Dict, Tuple

from cloudvip.base.clock import Clock, Deadline
from cloudvip.base.state import State
from cloudvip.base.systemd import RUNNING, Systemctl, Unit, UnitStatus

# Seconds for which a unit has to stay up after a start by the cluster, and after an exit.
AFTER_START, AFTER_EXIT = 3, 50
# Seconds after which the cluster cuts a `RestartSec` short, and gives up a start that has no timeout of its own.
_RESTART_DELAY, _LONGEST_START = 6, 3600
# Seconds: the timeout of a systemctl call, and the polling interval.
_TIMEOUT, _PAUSE = 10.0, 0.25


class UnitCondition(enum.Enum):
    """Each value completes a sentence about the unit. EXITED and FAILED follow a successful start."""

    UP = "runs"
    JUST_STARTED = "has just started"
    CHANGING = "is starting or stopping"
    EXITED = "has stopped"
    FAILED = "is failed"
    UNSTABLE = "does not stay up"


class ServiceWatch:
    """Watches a unit that the cluster wants to run on this node. The methods raise ProcessError."""

    def __init__(self, name: str, run: Systemctl, state: State, clock: Clock) -> None:
        self._name, self._run, self._state, self._clock = name, run, state, clock
        self._file = f"exits-{name}.service"

    def expect_start(self, uptime: float = AFTER_START) -> None:
        """Reset systemd's count of restarts and its start limit. The next run has to last for `uptime` seconds."""
        self._unit().reset_failed()
        self._store({"restarts": 0, "exits": 0, "needs": uptime, "seen_at": None})

    def forget(self) -> None:
        """Delete the record of a unit that the cluster stops."""
        with contextlib.suppress(OSError):
            self._state.remove(self._file)

    def describe(self, condition: UnitCondition) -> str:
        return f"{self._name}.service {condition.value}; see journalctl -u {self._name}.service"

    def settled(self, seconds: float) -> UnitCondition:
        """Wait up to `seconds` until the unit is up or has failed, and return its condition."""
        deadline = Deadline(self._clock, seconds)
        while True:
            condition = self.poll()
            if condition not in (UnitCondition.CHANGING, UnitCondition.JUST_STARTED) or deadline.remaining() <= 0:
                return condition
            self._clock.sleep(_PAUSE)

    def poll(self) -> UnitCondition:
        """Return the unit's condition. Restart it if systemd delays that for too long."""
        status = self._unit().status()
        condition, record = _judge(status, self._state.read(self._file) or {}, self._clock.monotonic())
        waited = self._clock.monotonic() - status.changed_at
        if condition is UnitCondition.CHANGING and status.awaits_restart and waited >= _RESTART_DELAY:
            self.expect_start(AFTER_EXIT)
            self._run(["restart", "--no-block", self._name + ".service"], _TIMEOUT)
        else:
            self._store(record)
        return condition

    def _unit(self) -> Unit:
        return Unit(self._name, _TIMEOUT, self._run)

    def _store(self, record: Dict[str, Any]) -> None:
        # A full /run must not fail a healthy service.
        with contextlib.suppress(OSError):
            self._state.write(self._file, record)


def _judge(status: UnitStatus, before: Dict[str, Any], now: float) -> Tuple[UnitCondition, Dict[str, Any]]:
    """Return a unit's condition and its new record, in which `needs` is the uptime that it has yet to reach."""
    exits = status.restarts + status.awaits_restart
    # A person's restart resets systemd's count. Exits while nobody was watching may lie far apart.
    if not before or status.restarts < before["restarts"] or now - (before["seen_at"] or now) > AFTER_EXIT:
        before = {"exits": status.restarts, "needs": 0}
    new, needs = max(0, exits - before["exits"]), before["needs"]
    is_unstable = new > 1 or bool(new and needs)
    needs = AFTER_EXIT if new else needs
    if is_unstable:
        condition = UnitCondition.UNSTABLE
    elif status.state in RUNNING:
        uptime = now - status.active_since
        needs = 0 if uptime >= needs else needs
        condition = UnitCondition.JUST_STARTED if needs and uptime < AFTER_START else UnitCondition.UP
    elif status.is_changing:
        is_stuck = status.state == "activating" and 0 < status.changed_at < now - _LONGEST_START
        condition = UnitCondition.UNSTABLE if is_stuck else UnitCondition.CHANGING
    elif needs:
        condition = UnitCondition.UNSTABLE
    else:
        condition = UnitCondition.FAILED if status.state == "failed" else UnitCondition.EXITED
    return condition, {"restarts": status.restarts, "exits": before["exits"] + new, "needs": needs, "seen_at": now}
