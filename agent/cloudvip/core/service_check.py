# SPDX-License-Identifier: GPL-3.0-or-later
"""The health check of a service, for all engines. It runs only on the node where the service runs.

The playbook first installs a new check as a candidate. The engine runs a candidate with the same privileges and in the
same sandbox as the active check, but only records the result.
"""

import contextlib
import enum
import json
import math
import os
from typing import Any, Callable, Dict, Optional

from cloudvip.base.clock import Clock
from cloudvip.base.state import State

ACTIVE_CHECK_FILE = "/etc/cloudvip/check-{}.json"
# Prefix of the state file with a unit's candidate check.
CANDIDATE = "candidate-"
# Prefix of the state file with the candidate check's result.
RESULT = "candidate-result-"
# Prefix of the state file with the recent results of a unit's active check.
HEALTH = "health-"
# Seconds between two runs of a service's health check while the service is starting.
CHECK_PAUSE = 0.5


class HealthState(enum.Enum):
    """A service's health. STARTING: its check has not passed since the start, and the start period is not over."""

    HEALTHY = "well"
    STARTING = "starting"
    FAILED = "failed"


class ServiceHealth:
    """Runs the health check of one running service, and tracks the results.

    unit: the name with `.service`. started: returns the unit's last start time. reason: why the last check failed.
    """

    def __init__(
        self, unit: str, started: Callable[[], float], state: Optional[State] = None, clock: Optional[Clock] = None
    ) -> None:
        self._unit = unit
        self._started = started
        self._state = state or State()
        self._clock = clock or Clock()
        self.reason = ""

    def reset(self) -> None:
        """Delete the recorded results when the cluster starts or stops the service, so a new start period begins."""
        with contextlib.suppress(OSError):
            self._state.remove(HEALTH + self._unit)

    def check(self, seconds: float = math.inf) -> HealthState:
        """Run the health check once, for up to `seconds`. Exceptions from `started` propagate.

        A service counts as healthy if it has no check, or if the check cannot be loaded.
        """
        path = ACTIVE_CHECK_FILE.format(self._unit)
        candidate = self._state.read(CANDIDATE + self._unit)
        if not candidate and not os.path.exists(path):
            return HealthState.HEALTHY
        # Lazy import, so that the monitor of a service without a check stays fast.
        from cloudvip.base.config import ConfigError, Reader, read
        from cloudvip.base.log import Log
        from cloudvip.core.checks import parse, run_checks

        try:
            wanted = {"own": read(path)} if os.path.exists(path) else {}
            if candidate:
                wanted["candidate"] = candidate
            readers = {name: Reader(definition, path) for name, definition in wanted.items()}
            checks = {name: parse(reader)._replace(name=name) for name, reader in readers.items()}
            reasons = run_checks(checks.values(), seconds)
            if candidate:
                self._state.write(RESULT + self._unit, {"check": candidate, "reason": reasons.get("candidate", "")})
            if "own" not in checks:
                if not reasons:
                    # The service has started, so the candidate gets no start period when it comes into force.
                    self._judge(fall=1, start_period=1)
                return HealthState.HEALTHY
            self.reason = f"the check of {self._unit} fails: {reasons['own']}" if "own" in reasons else ""
            return self._judge(checks["own"].fall, readers["own"].number("start_period", 1, 3600))
        except (ConfigError, OSError) as error:
            Log().warning(f"the check of {self._unit} is not known to pass: {error}")
            return HealthState.HEALTHY

    def _judge(self, fall: int, start_period: int) -> HealthState:
        now = self._clock.monotonic()
        started = self._started()
        before = self._state.read(HEALTH + self._unit)
        # A restart by systemd begins a new start period only if the check had passed, so a crash loop still times out.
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
            return HealthState.FAILED if seen["failures"] >= fall else HealthState.HEALTHY
        return HealthState.FAILED if now >= seen["since"] + start_period else HealthState.STARTING


def check_start_period(unit: str) -> int:
    """Return the `start_period` of a service's health check; 0 if it has no readable check."""
    try:
        with open(ACTIVE_CHECK_FILE.format(unit + ".service"), encoding="utf-8") as stream:
            return int(json.load(stream)["start_period"])
    except (OSError, ValueError, KeyError, TypeError):
        return 0


def last_failure(state: State, unit: str) -> str:
    """Return why a running service's health check failed in its last run; empty if it passed or does not exist."""
    name = unit + ".service"
    seen = state.read(HEALTH + name) if os.path.exists(ACTIVE_CHECK_FILE.format(name)) else None
    return str((seen or {}).get("reason", ""))
