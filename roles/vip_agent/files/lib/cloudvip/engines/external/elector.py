# SPDX-License-Identifier: GPL-3.0-or-later
"""With `cloudvip_engine: external`: keep the VIP groups where an external election says, such as Patroni's.

The elector is asked whether it has chosen this node, and waits for nothing that is done here. While it is silent, it
may have chosen another node. So this one lets go as soon as another one has the VIPs, and after a while in any case,
unless the election was paused.
"""

import math
import threading
from typing import Callable, Dict, Optional

from cloudvip.base import crash
from cloudvip.base.clock import Deadline
from cloudvip.base.config import Config, ConfigError
from cloudvip.core.mover import Mover
from cloudvip.engines.engine import CHOSEN, NOT_CHOSEN, SILENT
from cloudvip.engines.external.engine import ELECTOR
from cloudvip.engines.external.question import Answer, ask
from cloudvip.engines.worker import GroupWorker

# Seconds between two steps, and for how long a step waits for the answer.
_EVERY = _WAIT = 0.5
# Seconds until this node releases while the elector is silent. Patroni's leader loses its lock after 30 s by default.
_SILENCE_LIMIT = 30.0
# A Patroni that starts says no until it has the lock again. That takes one cycle, of 10 s by default.
_STARTING = 15.0
# Seconds between two questions to a cloud whether another node has the VIPs, and for its answer. It limits the rate of
# calls, and there is no hurry: it delivers to one node only.
_CLOUD_EVERY, _CLOUD_ANSWER = 10.0, 3.0


class _Asker:
    """Asks one question at a time in a thread, so that a slow elector does not hold up the service."""

    def __init__(self) -> None:
        self._thread: Optional[threading.Thread] = None
        self._answer = Answer(SILENT)

    def poll(self, config: Config) -> Optional[Answer]:
        """The next answer; None while it has not come."""
        if self._thread is None:
            self._answer = Answer(SILENT)
            self._thread = crash.start_thread(lambda: self._ask(config))
        self._thread.join(_WAIT)
        if self._thread.is_alive():
            return None
        self._thread = None
        return self._answer

    def _ask(self, config: Config) -> None:
        self._answer = ask(config)


class ElectorService:
    """Asks the elector, and promotes or demotes the worker of each group."""

    def __init__(self, mover: Mover, make_worker: Callable[[Mover, str], GroupWorker] = GroupWorker) -> None:
        self._mover = mover
        self._asker = _Asker()
        self._make_worker = make_worker
        self._workers: Dict[str, GroupWorker] = {}
        self._result = self._refusal = ""
        before = mover.state.read(ELECTOR) or {}
        # Until the elector has said anything since the boot, it cannot have chosen another node.
        self._heard = bool(before.get("heard"))
        self._paused = bool(before.get("paused"))
        # Since when an elector that was paused and silent has said no.
        self._started: Optional[float] = None
        self._next_probe = -math.inf

    def run(self) -> None:
        """Go on until the configuration names no elector. Raises ConfigError and OSError."""
        while self.step():
            self._mover.clock.sleep(_EVERY)
        self._mover.state.remove(ELECTOR)

    def step(self) -> bool:
        """Take in the elector's next answer, and have the groups follow. Returns whether there is an elector."""
        mover = self._mover
        config = mover.config()
        if not config.elector:
            return False
        before = self._result
        answer = self._asker.poll(config)
        if answer:
            self._record(config.elector, Answer(SILENT) if self._is_starting(answer) else answer)
        if self._result:
            mover.reason = f"the elector says: {self._result}"
            for name in {*config.groups, *mover.state.claimed_groups()}:
                self._follow(name, name in config.groups, self._result != before)
        if self._result == SILENT:
            self._release_taken_groups(config)
        return True

    def _is_starting(self, answer: Answer) -> bool:
        """Whether a no may only mean that the elector, stopped during a pause, has only just started again."""
        if not (answer.result == NOT_CHOSEN and self._paused and self._result != CHOSEN):
            self._started = None
            return False
        now = self._mover.clock.monotonic()
        if self._started is None:
            self._started = now
        return now < self._started + _STARTING

    def _record(self, url: str, answer: Answer) -> None:
        paused = self._paused if answer.result == SILENT else answer.paused
        # A server that refuses a client's certificate sometimes only closes the connection. So the last reason stays.
        refusal = (answer.refusal or self._refusal) if answer.result == SILENT else ""
        if (answer.result, paused, refusal) == (self._result, self._paused, self._refusal):
            return
        if not (refusal and self._refusal):
            # The query may have a secret.
            self._mover.log.decision(
                "elector", url.partition("?")[0], answer.result, note=refusal or ("paused" if paused else "")
            )
        self._result, self._paused, self._refusal = answer.result, paused, refusal
        self._heard = self._heard or answer.result != SILENT
        said = {"word": self._result, "heard": self._heard, "paused": paused}
        self._mover.state.write(ELECTOR, dict(said, refusal=refusal) if refusal else said)

    def _follow(self, name: str, configured: bool, changed: bool) -> None:
        worker = self._worker(name)
        if self._result == SILENT:
            if changed:
                # The node keeps what it has, but takes nothing back: another one may lead.
                worker.demote(_SILENCE_LIMIT if self._heard and not self._paused else math.inf)
        elif self._result == CHOSEN and configured:
            if not worker.schedule.master:
                worker.promote(resumed=True)
        elif changed or self._mover.state.has_claim(name):
            worker.demote()

    def _release_taken_groups(self, config: Config) -> None:
        """Release the groups that another node has by now."""
        mover = self._mover
        claims = [claim for claim in map(mover.state.claim, mover.state.claimed_groups()) if claim and claim.vips]
        if not claims or mover.clock.monotonic() < self._next_probe:
            return
        if config.exclusive:
            self._next_probe = mover.clock.monotonic() + _CLOUD_EVERY
        vips = [vip for claim in claims for vip in claim.vips]
        try:
            owners = mover.cloud(config).others(vips, Deadline(mover.clock, _CLOUD_ANSWER))
        except (ConfigError, OSError):
            # Unknown never causes a failover.
            return
        # In a cloud, a part that is elsewhere was moved by mistake, and this node still serves the rest.
        enough = all if config.exclusive else any
        for claim in claims:
            names = {config.holder(owners[vip.address]) for vip in claim.vips if owners.get(vip.address)}
            if names and enough(vip.address in owners for vip in claim.vips):
                mover.reason = f"the elector is silent, and {', '.join(sorted(names))} has the VIPs"
                mover.log.warning(f"elector {claim.group}: {mover.reason}")
                self._worker(claim.group).demote()

    def _worker(self, name: str) -> GroupWorker:
        if name not in self._workers:
            self._workers[name] = self._make_worker(self._mover, name)
            self._workers[name].start()
        return self._workers[name]
