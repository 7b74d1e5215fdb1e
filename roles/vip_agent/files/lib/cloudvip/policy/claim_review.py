# SPDX-License-Identifier: GPL-3.0-or-later
"""Compare what this node remembers of its last turn with the peers' turns, and with the API."""

import contextlib
import threading
from typing import Dict, Iterable, Mapping, Optional, Set

from cloudvip.base import crash
from cloudvip.base.clock import Deadline
from cloudvip.base.config import Config
from cloudvip.base.model import Cause, Presence
from cloudvip.core.evidence import OF_CLAIM, record_evidence
from cloudvip.core.mover import Mover
from cloudvip.engines.exchange import HealthMessage

# Seconds between two queries of the API, and the timeout of one.
_INTERVAL, _CLOUD_TIMEOUT = 20.0, 10.0


class ClaimReview:
    """Orders the nodes' deliveries without their clocks: each node names those that it knew of before its own."""

    def __init__(self, mover: Mover, config: Config) -> None:
        self._mover, self._config = mover, config
        self._thread: Optional[threading.Thread] = None
        self._pause = Deadline(mover.clock, 0.0)
        # By group: each node's latest known delivery, and those that came before this node's.
        self._known: Dict[str, Dict[str, float]] = {name: {} for name in config.groups}
        self._earlier: Dict[str, Set[float]] = {name: set() for name in config.groups}

    def deliveries(self, own: HealthMessage, others: Mapping[str, HealthMessage]) -> HealthMessage:
        """Forget the deliveries that a peer's supersede, and return the message with the remaining ones."""
        delivered_at, supersedes = {}, {}
        for name, known in self._known.items():
            turn, claim = self._mover.turn(name), self._mover.state.held(name)
            at, delivered = turn.delivered_at(), turn.delivered()
            if at != known.get("", at):
                self._earlier[name] = set(known.values())
            known[""] = at
            is_confirmed = bool(claim and delivered.difference(claim.pending))
            for node, peer in others.items():
                known[node] = peer.delivered_at.get(name, 0.0)
                if at in peer.supersedes.get(name, ()) and name in peer.fitness:
                    turn.forget_delivery(delivered.difference(peer.fitness[name].failed), by_peer=True)
                elif is_confirmed and name not in peer.held:
                    self._earlier[name].add(known[node])
            earlier = sorted(each for node, each in known.items() if node and each and each in self._earlier[name])
            if turn.delivered():
                delivered_at[name] = at
                supersedes.update({name: earlier} if earlier else {})
        return own._replace(delivered_at=delivered_at, supersedes=supersedes)

    def step(self, own: HealthMessage, others: Mapping[str, HealthMessage]) -> None:
        """Forget a standby's failed VIPs when they no longer keep it from a second turn for the same defect."""
        unanswered = []
        for name, fitness in own.fitness.items():
            turn = self._mover.turn(name)
            failed = {} if self._mover.state.has_claim(name) else turn.failed()
            holders = (
                [
                    each.fitness[name]
                    for each in others.values()
                    if name in set(each.held) - set(each.starting) and name in each.fitness
                ]
                if failed
                else []
            )
            if Cause.NO_ANSWER in failed.values():
                unanswered.append(name)
            if any(not set(fitness.without_link) < set(holder.failed) for holder in holders):
                turn.store_failed({})
                turn.plan(None, 0)
        if unanswered and self._pause.remaining() <= 0 and not (self._thread and self._thread.is_alive()):
            # In a thread, because the health service must keep publishing while the API hangs.
            self._pause = Deadline(self._mover.clock, _INTERVAL)
            self._thread = crash.start_thread(lambda: self._ask_api(unanswered))

    def _ask_api(self, groups: Iterable[str]) -> None:
        for name in groups:
            ask_api(self._mover, self._config, name)


def ask_api(mover: Mover, config: Config, name: str) -> None:
    """Find out whether a claim without an answer has met an outage, which says nothing against this node."""
    turn, failure = mover.turn(name), mover.evidence(OF_CLAIM + name)
    places = mover.cloud(config).holders(config.groups[name].vips, _CLOUD_TIMEOUT).values()
    if mover.state.has_claim(name) or failure != mover.evidence(OF_CLAIM + name):
        return
    if any(place.presence is Presence.UNKNOWN and not (place.refused or place.permanent) for place in places):
        if failure and failure.problem:
            record_evidence(mover.state, mover.clock, OF_CLAIM + name, failure.problem, False, True)
    elif failure and failure.is_transient:
        turn.store_failed({address: cause for address, cause in turn.failed().items() if cause is not Cause.NO_ANSWER})
        with contextlib.suppress(OSError):
            mover.state.remove(OF_CLAIM + name)
            mover.durable.remove(OF_CLAIM + name)
    else:
        turn.store_failed({a: Cause.REFUSED if each is Cause.NO_ANSWER else each for a, each in turn.failed().items()})
