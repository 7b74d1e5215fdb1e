# SPDX-License-Identifier: GPL-3.0-or-later
"""A standby's takeover check: before a holder risks the VIPs that it serves, the standby finds out what it could do.

The standby asks the cloud's API a question, and the health service probes its ports and routes afresh. The check runs
only when a holder asks for it or would hand its group over, so an idle standby makes no call.
"""

import math
import os
import threading
from typing import AbstractSet, Callable, Dict, Optional

from cloudvip.base import crash
from cloudvip.base.comparison import Situation, compare
from cloudvip.base.config import Config
from cloudvip.base.fitness import CHECKED, CHECKING, NO_API, OLDER, REFUSED_BEFORE, STALE, UNCHECKED, Fitness
from cloudvip.clouds.driver import CALL_SECONDS
from cloudvip.core.api import ApiState, ask_api
from cloudvip.core.mover import Mover
from cloudvip.engines.engine import Engine
from cloudvip.engines.exchange import REQUEST_LASTS
from cloudvip.policy.failed_claims import settle_unanswered, unanswered_claims

# Seconds between two questions to the API during a check.
_INTERVAL = 5.0
# The same without a check, while a claim here has got no answer.
_SLOW_INTERVAL = 20.0
# Seconds for which a holder has wanted this node before it runs doctor without being asked.
_DOCTOR_DELAY = 2.0
# Seconds for which the check waits for the trial of the firewall. A slow copy must not keep a VIP down.
_FIREWALL_SECONDS = 2.0


def is_wanted(standby: Fitness, holder: Fitness, vips: AbstractSet[str]) -> bool:
    """Return whether a holder would hand its group to a standby in a recovery, unless a takeover check objects."""
    # A check finds the other flaws afresh, so they must not keep it from running.
    lasting_flaws = tuple(flaw for flaw in standby.flaws if flaw in (OLDER, STALE, REFUSED_BEFORE))
    unchecked = standby._replace(flaws=lasting_flaws, check=UNCHECKED)
    comparison = compare(Situation(vips, holder, {"the standby": unchecked}))
    return bool(comparison.targets) and not comparison.is_voluntary


class TakeoverCheck:
    """Asks the API in a thread, because the health service must keep publishing while the API hangs.

    on_result: called in that thread after each question.
    """

    def __init__(self, mover: Mover, config: Config, engine: Engine, on_result: Callable[[], None]) -> None:
        self._mover = mover
        self._config = config
        self._on_result = on_result
        self._thread: Optional[threading.Thread] = None
        self._requested_at = self._began_at = self._answered_at = -math.inf
        # The latest result of the present check; None before its first.
        self._api: Optional[ApiState] = None
        # The claims without an answer at the latest question.
        self._unanswered: Dict[str, float] = {}
        self._wanted_since = math.inf
        self.is_running = False
        # A failing health check would let the standby's start fail, after the holder has stopped.
        self._has_untested_checks = not engine.checks_standbys and os.path.exists(mover.checks_file)

    @property
    def waits_for_doctor(self) -> bool:
        """True if the check has no result without a run of doctor's local steps."""
        return self.is_running and self._has_untested_checks

    @property
    def needs_doctor(self) -> bool:
        """True if those steps are to run. They are slow, so they do not compete with a failover that begins at once."""
        return self.waits_for_doctor or self._mover.clock.monotonic() >= self._wanted_since + _DOCTOR_DELAY

    @property
    def waits_for_firewall(self) -> bool:
        """True if the check has no result while the firewall is being tried."""
        return self.is_running and self._mover.clock.monotonic() < self._began_at + _FIREWALL_SECONDS

    def step(self, is_requested: bool, is_wanted: bool) -> bool:
        """Begin, continue or end the check, and return whether it has just begun.

        is_requested: a holder has just asked for it. is_wanted: a holder would hand its group to this node.
        """
        now = self._mover.clock.monotonic()
        if is_requested:
            self._requested_at = now
        self._wanted_since = min(self._wanted_since, now) if is_wanted else math.inf
        was_running = self.is_running
        self.is_running = is_wanted or now < self._requested_at + REQUEST_LASTS
        has_begun = self.is_running and not was_running
        if has_begun:
            self._api = None
            self._began_at = now
        if self._is_question_due(now) and not (self._thread and self._thread.is_alive()):
            self._thread = crash.start_thread(self._ask, self._on_crash)
        return has_begun

    def applied_to(self, fitness: Fitness, is_incomplete: bool) -> Fitness:
        """Return a standby's fitness with the state of the check. is_incomplete: it awaits doctor or the firewall."""
        api = self._api
        if not self.is_running:
            return fitness
        if api is None:
            return fitness._replace(check=CHECKING)
        if api is not ApiState.ANSWERS:
            return fitness.with_flaw(NO_API, "it cannot reach the cloud's API")._replace(check=CHECKED)
        return fitness._replace(check=CHECKING if is_incomplete else CHECKED)

    def _is_question_due(self, now: float) -> bool:
        if self.is_running:
            return self._api is None or now >= self._answered_at + _INTERVAL
        unanswered = unanswered_claims(self._mover, self._config)
        # Only a question during an outage shows that it was one, so the first one does not wait.
        return bool(unanswered) and (unanswered != self._unanswered or now >= self._answered_at + _SLOW_INTERVAL)

    def _ask(self) -> None:
        self._unanswered = unanswered_claims(self._mover, self._config)
        api = ask_api(self._mover, self._config, CALL_SECONDS)
        settle_unanswered(self._mover, self._unanswered, api)
        self._finish(api)

    def _on_crash(self, _description: str) -> None:
        # A fault of our own rules no node out.
        self._finish(ApiState.ANSWERS)

    def _finish(self, api: ApiState) -> None:
        self._api = api
        self._answered_at = self._mover.clock.monotonic()
        self._on_result()
