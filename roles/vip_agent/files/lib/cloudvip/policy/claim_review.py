# SPDX-License-Identifier: GPL-3.0-or-later
"""Forget the results of this node's last claim when they are outdated: by a peer's claim, or by the API's return."""

import contextlib
import threading
from typing import List, Mapping, Optional, Set

from cloudvip.base import crash
from cloudvip.base.clock import Deadline
from cloudvip.base.config import Config
from cloudvip.base.model import Cause, Presence
from cloudvip.clouds.driver import Location
from cloudvip.core.evidence import OF_CLAIM, Evidence
from cloudvip.core.mover import Mover
from cloudvip.engines.exchange import HealthMessage

# Seconds between two queries of the API. Only a query this soon after a claim tells why the claim has failed.
_INTERVAL = 20.0
_CLOUD_TIMEOUT = 10.0


class ClaimReview:
    """Queries the API in a thread, because the health service must keep publishing while the API hangs."""

    def __init__(self, mover: Mover, config: Config) -> None:
        self._mover, self._config = mover, config
        self._thread: Optional[threading.Thread] = None
        self._pause = Deadline(mover.clock, 0.0)

    def step(self, others: Mapping[str, HealthMessage], defects: Set[str]) -> None:
        """Compare this node's last turns with the peers', and start a review if one is due. defects: Probe.unserved."""
        for name, group in self._config.groups.items():
            turn, own = self._mover.turn(name), defects.intersection(vip.address for vip in group.vips)
            for peer in (each for each in others.values() if name in each.fitness):
                unserved = set(peer.fitness[name].unserved).intersection(vip.address for vip in group.vips)
                if peer.delivered_at.get(name, 0.0) > turn.delivered_at():
                    turn.forget_delivery(turn.delivered() - unserved, by_peer=True)
                # Failed VIPs are remembered only to keep this node from a second turn for the same defect.
                has_tried = name in peer.held and name not in peer.starting
                if has_tried and not own < unserved and not self._mover.state.has_claim(name):
                    turn.store_failed({})
        is_waiting = self._pause.remaining() > 0 or (self._thread and self._thread.is_alive())
        if not is_waiting and any(map(self._doubtful, self._config.groups)):
            self._pause, self._thread = Deadline(self._mover.clock, _INTERVAL), crash.start_thread(self.review)

    def review(self) -> None:
        """Mark a new failure as transient if the API is unreachable, and delete a transient one if it answers."""
        mover = self._mover
        for group in self._config.groups:
            name, failure = OF_CLAIM + group, self._doubtful(group)
            is_late = bool(failure and not self._is_recent(failure))
            unknown = self._unknown_locations(group) if failure else []
            # Another claim may have ended during the query.
            if failure and failure == mover.evidence(name):
                with contextlib.suppress(OSError):
                    # A denial is an answer, and no outage. Long after the claim, it says nothing about the cause.
                    is_outage = bool(unknown) and not any(place.refused or place.permanent for place in unknown)
                    if failure.is_transient and not is_outage:
                        turn = mover.turn(group)
                        turn.store_failed(
                            {a: cause for a, cause in turn.failed().items() if cause is not Cause.NO_ANSWER}
                        )
                    if unknown:
                        for state in (mover.state, mover.durable):
                            state.update(name, failure._replace(is_transient=is_outage or is_late)._asdict())
                    elif failure.is_transient:
                        mover.state.remove(name)
                        mover.durable.remove(name)

    def _doubtful(self, group: str) -> Optional[Evidence]:
        found = self._mover.evidence(OF_CLAIM + group)
        is_due = found and found.problem and (found.is_transient or self._is_recent(found))
        return found if is_due else None

    def _is_recent(self, failure: Evidence) -> bool:
        return self._mover.clock.now() < failure.at + _INTERVAL

    def _unknown_locations(self, group: str) -> List[Location]:
        places = self._mover.cloud(self._config).holders(self._config.groups[group].vips, _CLOUD_TIMEOUT)
        return [place for place in places.values() if place.presence is Presence.UNKNOWN]
