# SPDX-License-Identifier: GPL-3.0-or-later
"""The service for `cloudvip_engine: external`: keep the VIP groups on the leader of an election such as Patroni's.

The service polls the elector, which never waits for cloudvip. An elector that does not respond may have chosen another
node. So this node then releases the VIPs as soon as another node has them, and after a timeout in any case, unless the
election was paused.
"""

import math
import threading
from typing import Callable, Dict, Optional

from cloudvip.base import crash
from cloudvip.base.clock import Deadline
from cloudvip.base.config import Config, ConfigError
from cloudvip.core.mover import Mover
from cloudvip.core.succession import awaits_successor
from cloudvip.engines.engine import CHOSEN, NOT_CHOSEN, SILENT
from cloudvip.engines.external.engine import ELECTOR
from cloudvip.engines.external.query import ElectorAnswer, query_elector
from cloudvip.engines.worker import GroupWorker

# Seconds: the polling interval, and how long one step waits for the elector's response.
_EVERY = _WAIT = 0.5
# Seconds without a response from the elector until this node releases. Patroni's leader lock expires after 30 s.
_SILENCE_LIMIT = 30.0
# Seconds to ignore "not the leader" from a restarted Patroni, which needs one cycle (10 s) to regain its lock.
_STARTING = 15.0
# Seconds: the interval and the timeout of the cloud query for VIPs that another node has taken. The API is
# rate-limited, and there is no hurry, because the cloud delivers a VIP to one node only.
_CLOUD_EVERY = 10.0
_CLOUD_TIMEOUT = 3.0


class _ElectorPoller:
    """Sends one request at a time to the elector in a thread, so that a slow elector does not block the service."""

    def __init__(self) -> None:
        self._thread: Optional[threading.Thread] = None
        self._answer = ElectorAnswer(SILENT)

    def poll(self, config: Config) -> Optional[ElectorAnswer]:
        """Start a request unless one is running, and return the answer; None if it has not arrived within _WAIT."""
        if self._thread is None:
            self._answer = ElectorAnswer(SILENT)
            self._thread = crash.start_thread(lambda: self._query(config))
        self._thread.join(_WAIT)
        if self._thread.is_alive():
            return None
        self._thread = None
        return self._answer

    def _query(self, config: Config) -> None:
        self._answer = query_elector(config)


class ElectorService:
    """Polls the elector, and promotes or demotes the worker of each group."""

    def __init__(self, mover: Mover, make_worker: Callable[[Mover, str], GroupWorker] = GroupWorker) -> None:
        self._mover = mover
        self._poller = _ElectorPoller()
        self._make_worker = make_worker
        self._workers: Dict[str, GroupWorker] = {}
        self._result = self._tls_error = ""
        before = mover.state.read(ELECTOR) or {}
        # True once the elector has responded since the boot. Until then, its silence does not start the release
        # timeout.
        self._has_responded = bool(before.get("heard"))
        self._paused = bool(before.get("paused"))
        # The time at which an elector that was paused and unreachable began to answer "not this node".
        self._started: Optional[float] = None
        self._next_probe = -math.inf

    def run(self) -> None:
        """Poll the elector until it is removed from the configuration. Raises ConfigError and OSError."""
        while self.step():
            self._mover.clock.sleep(_EVERY)
        self._mover.state.remove(ELECTOR)

    def step(self) -> bool:
        """Poll the elector once, and promote or demote the groups. Return False if no elector is configured."""
        mover = self._mover
        config = mover.config()
        if not config.elector:
            return False
        before = self._result
        answer = self._poller.poll(config)
        if answer:
            self._record(config.elector, ElectorAnswer(SILENT) if self._is_starting(answer) else answer)
        if self._result:
            mover.reason = f"the elector says: {self._result}"
            for name in {*config.groups, *self._workers, *mover.state.claimed_groups()}:
                self._follow(config, name, self._result != before)
        if self._result == SILENT:
            self._release_taken_groups(config)
        return True

    def _is_starting(self, answer: ElectorAnswer) -> bool:
        """Return whether to ignore a "not this node", because the elector may just have restarted during a pause."""
        if not (answer.result == NOT_CHOSEN and self._paused and self._result != CHOSEN):
            self._started = None
            return False
        now = self._mover.clock.monotonic()
        if self._started is None:
            self._started = now
        return now < self._started + _STARTING

    def _record(self, url: str, answer: ElectorAnswer) -> None:
        paused = self._paused if answer.result == SILENT else answer.paused
        # Keep the last TLS error: a server that rejects a client certificate sometimes just closes the connection.
        tls_error = (answer.tls_error or self._tls_error) if answer.result == SILENT else ""
        if (answer.result, paused, tls_error) == (self._result, self._paused, self._tls_error):
            return
        if not (tls_error and self._tls_error):
            # Log the URL without its query string, which may contain a secret.
            self._mover.log.decision(
                "elector", url.partition("?")[0], answer.result, note=tls_error or ("paused" if paused else "")
            )
        self._result = answer.result
        self._paused = paused
        self._tls_error = tls_error
        self._has_responded = self._has_responded or answer.result != SILENT
        stored = {"word": self._result, "heard": self._has_responded, "paused": paused}
        self._mover.state.write(ELECTOR, dict(stored, refusal=tls_error) if tls_error else stored)

    def _follow(self, config: Config, name: str, changed: bool) -> None:
        worker = self._worker(name)
        if self._result == SILENT:
            if changed:
                # Keep the held VIPs for now, but stop taking VIPs back, because another node may be the leader.
                worker.demote(_SILENCE_LIMIT if self._has_responded and not self._paused else math.inf)
        elif self._result == CHOSEN and name in config.groups:
            if not worker.schedule.master:
                worker.promote(resumed=True)
        elif self._result == CHOSEN and awaits_successor(config, self._mover.state, name):
            return
        elif changed or self._mover.state.has_claim(name) or worker.schedule.master:
            worker.demote()

    def _release_taken_groups(self, config: Config) -> None:
        """Release the held groups that another node has taken over while the elector does not respond."""
        mover = self._mover
        claims = [claim for claim in map(mover.state.claim, mover.state.claimed_groups()) if claim and claim.assigned()]
        if not claims or mover.clock.monotonic() < self._next_probe:
            return
        if config.exclusive:
            self._next_probe = mover.clock.monotonic() + _CLOUD_EVERY
        vips = [vip for claim in claims for vip in claim.assigned()]
        try:
            owners = mover.cloud(config).held_by_others(vips, Deadline(mover.clock, _CLOUD_TIMEOUT))
        except (ConfigError, OSError):
            # An unknown location never causes a failover.
            return
        # In an exclusive cloud, release only if all VIPs are elsewhere. If only some are, this node serves the rest.
        enough = all if config.exclusive else any
        for claim in claims:
            names = {config.node_name(owners[vip.address]) for vip in claim.assigned() if owners.get(vip.address)}
            if names and enough(vip.address in owners for vip in claim.assigned()):
                mover.reason = f"the elector is silent, and {', '.join(sorted(names))} has the VIPs"
                mover.log.warning(f"elector {claim.group}: {mover.reason}")
                self._worker(claim.group).demote()

    def _worker(self, name: str) -> GroupWorker:
        if name not in self._workers:
            self._workers[name] = self._make_worker(self._mover, name)
            self._workers[name].start()
        return self._workers[name]
