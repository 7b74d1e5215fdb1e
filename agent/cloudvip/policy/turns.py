# SPDX-License-Identifier: GPL-3.0-or-later
"""Compare what this node remembers of its last turn with the peers' turns, and with the API."""

import threading
from typing import Iterable, Mapping, Optional

from cloudvip.base import crash
from cloudvip.base.clock import Deadline
from cloudvip.base.config import Config
from cloudvip.base.model import Cause, Presence
from cloudvip.core.mover import Mover
from cloudvip.core.record import NEVER
from cloudvip.engines.exchange import HealthMessage

# Seconds between two queries of the API, and the timeout of one.
_INTERVAL, _CLOUD_TIMEOUT = 20.0, 10.0
# Seconds after a turn in which a peer's cached message may date from before it, and name the former holder.
_CACHED = 10.0


class TurnReview:
    """Orders the nodes' deliveries without their clocks: each node names those that it knew of before its own."""

    def __init__(self, mover: Mover, config: Config) -> None:
        self._mover, self._config = mover, config
        self._thread: Optional[threading.Thread] = None
        self._pause = Deadline(mover.clock, 0.0)

    def deliveries(self, own: HealthMessage, others: Mapping[str, HealthMessage]) -> HealthMessage:
        """Forget the deliveries that a peer's supersede, and return the message with the remaining ones."""
        delivered_at, supersedes = {}, {}
        for name in self._config.groups:
            file, claim = self._mover.record(name), self._mover.state.held(name)
            record = file.read()
            delivered, known, earlier = set(record.delivered), dict(record.known), set(record.supersedes)
            for node, peer in others.items():
                known[node] = peer.delivered_at.get(name, 0.0)
                if record.delivered_at in peer.supersedes.get(name, ()) and name in peer.fitness:
                    file.forget_delivery(delivered.difference(peer.fitness[name].failed), by_peer=True)
                elif known[node] and claim and delivered.difference(claim.pending) and name not in peer.held:
                    earlier.add(known[node])
            if (known, earlier) != (record.known, set(record.supersedes)):
                file.change(known=known, supersedes=sorted(earlier))
            if delivered and file.read().delivered:
                delivered_at[name], current = record.delivered_at, sorted(earlier.intersection(known.values()))
                supersedes.update({name: current} if current else {})
        return own._replace(delivered_at=delivered_at, supersedes=supersedes)

    def step(self, own: HealthMessage, others: Mapping[str, HealthMessage]) -> None:
        """Forget a standby's failed VIPs when they no longer keep it from a second turn for the same defect."""
        unanswered = []
        for name, fitness in own.fitness.items():
            record = self._mover.record(name).read()
            if record.failed and not self._mover.state.has_claim(name):
                unanswered += [name] if record.unanswered() else []
                if 0 <= self._mover.clock.monotonic() - record.released_at < _CACHED:
                    continue
                holders = (
                    h for h in others.values() if name in h.held and name in h.fitness and name not in h.starting
                )
                if any(not set(fitness.without_link) < set(each.fitness[name].failed) for each in holders):
                    kept = {
                        address: cause for address, cause in record.failed.items() if address in fitness.without_link
                    }
                    self._mover.record(name).change(failed=kept, ask_at=NEVER, last_turn=0)
        if unanswered and self._pause.remaining() <= 0 and not (self._thread and self._thread.is_alive()):
            # In a thread, because the health service must keep publishing while the API hangs.
            self._pause = Deadline(self._mover.clock, _INTERVAL)
            self._thread = crash.start_thread(lambda: self._ask_api(unanswered))

    def _ask_api(self, groups: Iterable[str]) -> None:
        for name in groups:
            ask_api(self._mover, self._config, name)


def ask_api(mover: Mover, config: Config, name: str) -> None:
    """Find out whether a claim without an answer has met an outage, which says nothing against this node."""
    file = mover.record(name)
    tried_at = file.read().tried_at
    places = mover.cloud(config).holders(config.groups[name].vips, _CLOUD_TIMEOUT).values()
    record = file.read()
    if mover.state.has_claim(name) or record.tried_at != tried_at:
        return
    if any(place.presence is Presence.UNKNOWN and not (place.refused or place.permanent) for place in places):
        if record.problem:
            file.tried(record.problem, is_transient=True, renew=False)
    elif record.is_transient:
        file.forget_failure({a: cause for a, cause in record.failed.items() if a not in record.unanswered()})
    else:
        file.change(failed={**record.failed, **dict.fromkeys(record.unanswered(), Cause.REFUSED.value)})
