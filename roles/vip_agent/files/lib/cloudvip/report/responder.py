# SPDX-License-Identifier: GPL-3.0-or-later
"""Answer a peer's request for this node's takeover verdict before a planned move. inquiry.py sends the requests.

Each verdict comes from a fresh run of `cloudvip doctor`. That runs in a transient systemd unit, because the health
service must stay responsive, and because its sandbox would hide files from health checks and fence agents.
"""

from typing import Dict, Sequence, Set, Tuple

from cloudvip.base import process
from cloudvip.base.clock import Deadline
from cloudvip.base.config import Config
from cloudvip.core.checks import PROGRAM
from cloudvip.core.mover import Mover
from cloudvip.engines.reply import VerdictChannel, VerdictReason, VerdictReply, parse_reply
from cloudvip.report.doctor import doctor
from cloudvip.report.verdict import UNKNOWN, NodeVerdict

_FILE = "verdict"
# Time limit of the examination, in seconds. It makes dozens of calls to a cloud that may be slow.
EXAMINATION_TIMEOUT = 60
# Seconds for which a verdict is kept after the last request for it: long enough for the engine's election that follows.
_VALID = 30.0
# Maximum total length of the texts and remedies in a reply, which has to fit into one packet.
_MAX_TEXT = 900
_REMEDY = "see cloudvip doctor there"


def write_verdict(mover: Mover, tokens: Sequence[str]) -> None:
    """Run doctor, and store its verdict as the reply to the requests `tokens`. Raises OSError."""
    # Keep one reason for each kind and set of groups: that shortens the reply, and the peer decides by those fields.
    distinct: Dict[Tuple[str, Tuple[str, ...]], VerdictReason] = {}
    for reason in sorted(NodeVerdict(doctor(mover)).objections(), key=lambda each: each.temporary):
        distinct.setdefault((reason.kind, reason.groups), reason)
    longest = _MAX_TEXT // (2 * len(distinct) or 1)
    reasons = (each._replace(text=each.text[:longest], remedy=each.remedy[:longest]) for each in distinct.values())
    mover.state.write(_FILE, {"reply": VerdictReply(tuple(tokens), tuple(reasons))})


class Responder:
    """Answers the peers' verdict requests from within the health service, with at most one doctor run at a time."""

    def __init__(self, mover: Mover, config: Config, channel: VerdictChannel) -> None:
        self._mover, self._config, self._channel = mover, config, channel
        self._reply = VerdictReply()
        self._requests: Set[str] = set()
        self._waiting: Set[str] = set()
        self._examined: Tuple[str, ...] = ()
        self._limit = self._expiry = Deadline(mover.clock, 0.0)
        self._is_busy = False

    @property
    def is_busy(self) -> bool:
        """Return whether a peer is waiting for a reply, so that publish() should be called again soon."""
        return self._is_busy

    def step(self) -> None:
        """Read the requests, collect a finished verdict, and start the next examination. Raises OSError."""
        before, self._requests = self._requests, self._channel.requests()
        self._waiting |= self._requests.difference(before, self._examined, self._reply.answered)
        self._is_busy = bool(self._waiting or self._examined)
        if self._requests:
            self._expiry = Deadline(self._mover.clock, _VALID)
        if self._examined:
            self._collect()
        elif self._expiry.remaining() <= 0:
            self._reply = VerdictReply()
        if self._waiting and not self._examined:
            self._start()

    def publish(self) -> None:
        """Send the reply. Call this only after the engine has got last_choice(): the peer then starts its move."""
        self._channel.publish(self._reply._replace(pending=(*self._examined, *sorted(self._waiting))))

    def last_choice(self, lacks_connections: bool) -> Set[str]:
        """Return the groups for which the engine should pick this node last, according to its latest reply."""
        groups = {group for group in self._config.groups if any(r.concerns(group) for r in self._reply.reasons)}
        return groups.union(self._config.routed if lacks_connections and self._reply.answered else ())

    def close(self) -> None:
        self._channel.close()

    def _start(self) -> None:
        self._examined, self._waiting = tuple(sorted(self._waiting)), set()
        self._limit = Deadline(self._mover.clock, EXAMINATION_TIMEOUT)
        unit = ["systemd-run", "--quiet", "--collect", f"--property=RuntimeMaxSec={EXAMINATION_TIMEOUT}"]
        try:
            process.run([*unit, PROGRAM, "health", "--verdict", *self._examined])
        except process.ProcessError as error:
            self._finish(VerdictReason(f"it cannot examine itself: {error}"[:_MAX_TEXT], _REMEDY, kind=UNKNOWN))

    def _collect(self) -> None:
        stored = parse_reply((self._mover.state.read(_FILE) or {}).get("reply"))
        if stored and stored.answered == self._examined:
            self._finish(*stored.reasons)
        elif self._limit.remaining() <= 0:
            self._finish(
                VerdictReason(f"its examination takes longer than {EXAMINATION_TIMEOUT} s", _REMEDY, kind=UNKNOWN)
            )

    def _finish(self, *reasons: VerdictReason) -> None:
        # A peer may not have fetched the previous reply yet, and the newer verdict answers its request too.
        still_open = self._requests.intersection(self._reply.answered)
        self._reply = VerdictReply((*sorted(still_open), *self._examined), reasons)
        self._examined, self._expiry = (), Deadline(self._mover.clock, _VALID)
