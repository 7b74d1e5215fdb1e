# SPDX-License-Identifier: GPL-3.0-or-later
"""What a node remembers of its latest turn as a group's holder: the VIPs that have failed, and those that it has got.

A failure outlasts the release, so that a node gets only one turn while all nodes have the same defect. The VIPs that
it has got are remembered because a release does not call the cloud, which goes on delivering them to this node until a
peer claims them. So this node can serve them again while the API is down.
"""

import contextlib
import math
from typing import Any, Dict, Iterable, Mapping, Optional, Set

from cloudvip.base.clock import Clock
from cloudvip.base.model import Cause, Claim
from cloudvip.base.state import State
from cloudvip.core.evidence import OF_DELIVERY

_FAILED, _RELEASED, _TURN = "unserved-", "released-", "turn-"


class Turn:
    """The latest turn with one group. Write errors are ignored: they must not prevent a failover."""

    def __init__(self, state: State, durable: State, clock: Clock, group: str) -> None:
        self._state, self._durable, self._clock, self._group = state, durable, clock, group

    def failed(self) -> Dict[str, Cause]:
        """Return, by address, the VIPs that this node could not serve in its turn: see Claim.failed()."""
        return {address: Cause(cause) for address, cause in (self._state.read(_FAILED + self._group) or {}).items()}

    def store_failed(self, causes: Mapping[str, Cause]) -> None:
        with contextlib.suppress(OSError):
            self._state.update(_FAILED + self._group, {address: cause.value for address, cause in causes.items()})

    def known_failed(self) -> Set[str]:
        """Return the addresses whose failure the peers have been asked about."""
        failed = self.failed()
        return self._unserved(failed, (address for address, cause in failed.items() if cause is Cause.LINK))

    def ask_at(self) -> Optional[float]:
        """Return the monotonic time at which the holder asks its peers again, if it will."""
        return (self._state.read(_TURN + self._group) or {}).get("ask_at")

    def tries(self) -> int:
        return int((self._state.read(_TURN + self._group) or {}).get("tries", 0))

    def plan(self, ask_at: Optional[float], tries: int) -> None:
        if (ask_at, tries) != (self.ask_at(), self.tries()):
            with contextlib.suppress(OSError):
                self._state.write(_TURN + self._group, {"ask_at": ask_at, "tries": tries})

    def unserved(self, without_link: Iterable[str], claim: Optional[Claim] = None) -> Set[str]:
        """Return the addresses that this node cannot serve, as far as it knows, given those that lack a link now."""
        claim = claim or self._state.held(self._group)
        gone = {address for address, each in claim.pending.items() if each.is_gone} if claim else set()
        return self._unserved(claim.failed() if claim else self.failed(), without_link) - gone

    def _unserved(self, failed: Mapping[str, Cause], without_link: Iterable[str]) -> Set[str]:
        of_cloud = {address for address, cause in failed.items() if cause in (Cause.REFUSED, Cause.NO_ANSWER)}
        of_kernel = {address for address, cause in failed.items() if cause is Cause.ADDRESS}
        return of_kernel.union(without_link, of_cloud and of_cloud - self.delivered())

    def delivered(self) -> Set[str]:
        """Return the addresses that the cloud has confirmed to this node, unless another is known to have them."""
        return set(self._delivery().get("addresses", ()))

    def delivered_at(self) -> float:
        """Return the wall-clock time at which this node last got a VIP. It names that delivery, and orders nothing."""
        return float(self._delivery().get("at", 0.0))

    def confirm(self, addresses: Set[str]) -> None:
        """Record that the cloud delivers these addresses to this node."""
        if addresses:
            self._store(self.delivered() | addresses, self._clock.now(), self.taken_by_peers() - addresses)

    def forget_delivery(self, addresses: Set[str], by_peer: bool = False) -> None:
        """Record that another machine may have got these addresses. by_peer: a peer has said so."""
        if addresses & self.delivered():
            taken = self.taken_by_peers().union(addresses if by_peer else ())
            self._store(self.delivered() - addresses, self.delivered_at(), taken)

    def taken_by_peers(self) -> Set[str]:
        """Return the addresses that a peer has claimed after this node, as on the other side of a split."""
        return set(self._delivery().get("taken", ()))

    def released_at(self) -> float:
        """Return the monotonic time of the last release since the boot."""
        return float((self._state.read(_RELEASED + self._group) or {}).get("at", -math.inf))

    def end(self) -> None:
        with contextlib.suppress(OSError):
            self._state.write(_RELEASED + self._group, {"at": self._clock.monotonic()})

    def _delivery(self) -> Dict[str, Any]:
        return self._state.read(OF_DELIVERY + self._group) or self._durable.read(OF_DELIVERY + self._group) or {}

    def _store(self, addresses: Set[str], at: float, taken: Set[str]) -> None:
        with contextlib.suppress(OSError):
            self._state.write(
                OF_DELIVERY + self._group, {"at": at, "addresses": sorted(addresses), "taken": sorted(taken)}
            )
