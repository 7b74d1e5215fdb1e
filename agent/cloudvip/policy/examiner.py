# SPDX-License-Identifier: GPL-3.0-or-later
"""Run doctor for this node's fitness: in full before a planned move, and without the cloud while a group is due here.

Doctor runs in a transient systemd unit, because the health service must stay responsive, and because its sandbox would
hide files from health checks and fence agents.
"""

import os
from typing import Any, Collection, List, Sequence, Set

from cloudvip.base import process
from cloudvip.base.clock import Deadline
from cloudvip.base.fitness import Loss
from cloudvip.core.checks import PROGRAM
from cloudvip.core.mover import Mover
from cloudvip.policy.fitness import Probe, of_firewall
from cloudvip.report.doctor import doctor, local_verdict
from cloudvip.report.verdict import NodeVerdict, VerdictReason

_FILE = "verdict"
# Seconds that doctor may take. It makes dozens of calls to a cloud that may be slow.
_TIMEOUT = 60
# Seconds for which a peer waits for the verdict.
ANSWER_TIMEOUT = _TIMEOUT + 5
# Seconds for which a requested verdict counts: until the slowest peer has answered, and the election is over.
_VALID = ANSWER_TIMEOUT + 10
# Seconds between two runs that no peer has requested.
_PAUSE = 10
# The length of a token.
_TOKEN = 8
# How many answered tokens are published.
_ANSWERS = 4


def new_token() -> str:
    """Return a random identifier for a request, or for a run of doctor."""
    return os.urandom(_TOKEN // 2).hex()


def write_verdict(mover: Mover, run: str, is_local: bool) -> None:
    """Run doctor, and store its failures for the Examiner that has started `run`. Raises ConfigError and OSError."""
    verdict = local_verdict(mover, mover.config()) if is_local else NodeVerdict(doctor(mover))
    closing = of_firewall([each for each in verdict.findings if any(loss.is_flow for loss in each.losses)])
    flows = [closing.reasons, sorted(closing.partial_losses)]
    mover.state.write(_FILE, {run: verdict.objections(), "closed_flows": flows})


def _decoded(reasons: Sequence[Any]) -> List[VerdictReason]:
    return [VerdictReason(*fields) for fields in reasons]


class Examiner:
    """Starts one run of doctor at a time.

    verdict: its failures, while they count. has_verdict: a run has ended, and counts. answered: see HealthMessage.
    closed_flows: the part of `verdict` that concerns the flows of single routed networks, which only doctor tries.
    """

    def __init__(self, mover: Mover) -> None:
        self._mover = mover
        self.verdict: List[VerdictReason] = []
        self.closed_flows = Probe()
        self.has_verdict = False
        self.answered: List[str] = []
        # The tokens that wait for the next run, and those that the current run answers.
        self._waiting: Set[str] = set()
        self._answering: Set[str] = set()
        self._run = ""
        self._limit = self._pause = self._validity = Deadline(mover.clock, 0.0)

    @property
    def is_busy(self) -> bool:
        """True while a peer waits for an answer."""
        return bool(self._waiting or self._answering)

    @property
    def is_asked(self) -> bool:
        """True while the planned move for which a peer has asked may still be under way."""
        return self._validity.remaining() > 0

    def step(self, tokens: Collection[str], awaits_group: bool) -> None:
        """Collect a finished verdict, and start the next run if one is due.

        tokens: the peers' requests. awaits_group: a failback or a recovery may bring a group to this node.
        """
        self._waiting |= {token[:_TOKEN] for token in tokens}.difference(self._answering, self.answered)
        if self._run:
            self._collect()
        elif self._waiting:
            self._answering = self._waiting
            self._waiting = set()
            self._validity = Deadline(self._mover.clock, _VALID)
            self._start()
        elif not (self.is_asked or awaits_group):
            self.verdict = []
            self.closed_flows = Probe()
            self.has_verdict = False
        elif not self.has_verdict or self._pause.remaining() <= 0:
            self._renew(awaits_group)

    def _renew(self, awaits_group: bool) -> None:
        """Run doctor without a new request, to keep the verdict current."""
        if self.is_asked and self.verdict:
            # The failure may be the cloud's, so only a full run can show that it has ended.
            if all(reason.temporary for reason in self.verdict):
                self._start()
        elif awaits_group:
            self._start("--readiness")

    def _start(self, *options: str) -> None:
        self._run = new_token()
        self._limit = Deadline(self._mover.clock, _TIMEOUT)
        unit = ["systemd-run", "--quiet", "--collect", f"--property=RuntimeMaxSec={_TIMEOUT}"]
        try:
            process.run([*unit, PROGRAM, "health", "--verdict", self._run, *options])
        except process.ProcessError as error:
            self._finish([VerdictReason(f"it cannot examine itself: {error}")])

    def _collect(self) -> None:
        stored = self._mover.state.read(_FILE) or {}
        if self._run in stored:
            reasons, losses = stored["closed_flows"]
            self.closed_flows = Probe(_decoded(reasons), frozenset(Loss(*fields) for fields in losses))
            self._finish(_decoded(stored[self._run]))
        elif self._limit.remaining() <= 0:
            self._finish([VerdictReason(f"its self-test takes more than {_TIMEOUT} s", "see cloudvip doctor there")])

    def _finish(self, verdict: List[VerdictReason]) -> None:
        self.verdict = verdict
        self.answered = [*self.answered, *self._answering][-_ANSWERS:]
        self.has_verdict = True
        self._run = ""
        self._answering = set()
        self._pause = Deadline(self._mover.clock, _PAUSE)
