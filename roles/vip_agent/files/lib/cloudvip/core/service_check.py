# SPDX-License-Identifier: GPL-3.0-or-later
"""The check of a service. It counts only where the service runs, and every engine judges it here.

The playbook first gives a new check to the engine as a candidate. The engine runs it as it would run a check in force,
with the same rights and in the same sandbox, but only notes the result.
"""

import contextlib
import enum
import math
import os
from typing import Any, Callable, Dict, Optional

from cloudvip.base.clock import Clock
from cloudvip.base.state import State

IN_FORCE = "/etc/cloudvip/check-{}.json"
# State files, by the unit: a check on trial, what it gave, and how the check in force has fared since the start.
CANDIDATE, RESULT, HEALTH = "candidate-", "candidate-result-", "health-"
# Seconds between two runs of the check of a service that is starting.
CHECK_PAUSE = 0.5


class Health(enum.Enum):
    """STARTING: the check has not passed since the service started, and still has time."""

    HEALTHY = "well"
    STARTING = "starting"
    FAILED = "failed"


class ServiceHealth:
    """Judges one running service by its check.

    unit: with `.service`. started: returns when systemd last started it. reason: why the last check failed.
    """

    def __init__(
        self, unit: str, started: Callable[[], float], state: Optional[State] = None, clock: Optional[Clock] = None
    ) -> None:
        self._unit = unit
        self._started = started
        self._state = state or State()
        self._clock = clock or Clock()
        self.reason = ""

    def forget(self) -> None:
        """The cluster starts or stops the service, so the check gets its time anew."""
        with contextlib.suppress(OSError):
            self._state.remove(HEALTH + self._unit)

    def check(self, seconds: float = math.inf) -> Health:
        """Run the check once, for at most so long. Raises what `started` raises.

        A service is healthy unless it is known not to be.
        """
        path = IN_FORCE.format(self._unit)
        candidate = self._state.read(CANDIDATE + self._unit)
        if not candidate and not os.path.exists(path):
            return Health.HEALTHY
        # Imported here: a service without a check is not to wait for it.
        from cloudvip.base.config import ConfigError, Reader, read
        from cloudvip.base.log import Log
        from cloudvip.core.checks import failing, parse

        try:
            wanted = {"own": read(path)} if os.path.exists(path) else {}
            if candidate:
                wanted["candidate"] = candidate
            readers = {name: Reader(definition, path) for name, definition in wanted.items()}
            checks = {name: parse(reader)._replace(name=name) for name, reader in readers.items()}
            reasons = failing(checks.values(), seconds)
            if candidate:
                self._state.write(RESULT + self._unit, {"check": candidate, "reason": reasons.get("candidate", "")})
            if "own" not in checks:
                return Health.HEALTHY
            self.reason = f"the check of {self._unit} fails: {reasons['own']}" if "own" in reasons else ""
            return self._judge(checks["own"].fall, readers["own"].number("start_period", 1, 3600))
        except (ConfigError, OSError) as error:
            Log().warning(f"the check of {self._unit} is not known to pass: {error}")
            return Health.HEALTHY

    def _judge(self, fall: int, start_period: int) -> Health:
        now, started = self._clock.monotonic(), self._started()
        before = self._state.read(HEALTH + self._unit)
        # systemd may start it again by itself. One that keeps crashing before it ever passes gets no more time by that.
        fresh = not before or (before["passed"] and before["started"] != started)
        seen: Dict[str, Any] = dict(before) if before and not fresh else {"since": now, "passed": False, "failures": 0}
        seen.update(
            started=started,
            passed=seen["passed"] or not self.reason,
            failures=seen["failures"] + 1 if self.reason else 0,
            reason=self.reason,
        )
        if seen != before:
            self._state.write(HEALTH + self._unit, seen)
        if seen["passed"]:
            return Health.FAILED if seen["failures"] >= fall else Health.HEALTHY
        return Health.FAILED if now >= seen["since"] + start_period else Health.STARTING


def last_failure(state: State, unit: str) -> str:
    """Why the check of a running service failed when the engine last ran it; empty if it passed, or there is none."""
    seen = state.read(f"{HEALTH}{unit}.service") if os.path.exists(IN_FORCE.format(unit + ".service")) else None
    return str((seen or {}).get("reason", ""))
