# SPDX-License-Identifier: GPL-3.0-or-later
"""The rate limit and the back-off of the script's calls, which all processes of a node share through a state file.

The rate limit is a token bucket of API requests. Claims count against it, but never wait for it. After a failure, only
one of the failed VIPs is retried at a time, so that an outage of the API costs few requests.
"""

import contextlib
from typing import Any, Dict, Iterator, List, Optional, Sequence, Tuple

from cloudvip.base.clock import Clock
from cloudvip.base.config import Reader
from cloudvip.base.state import State
from cloudvip.clouds.command.script import CLAIM, GONE, LOCATE

_FILE = "script-calls"
# The assumed number of API requests of a call. Hetzner's CLI makes four for a claim, and polls once more.
_REQUESTS = {CLAIM: 5, LOCATE: 1}
# The range of the back-off, in seconds.
_SHORTEST_PAUSE = 1.0
_LONGEST_PAUSE = 10.0
# The age in seconds at which failures expire.
_EXPIRY = 120.0
# Seconds after which failures count as an outage.
_OUTAGE = 150.0
# The longest back-off during an outage, in seconds. It ends before the next audit.
_OUTAGE_PAUSE = 40.0
# The part of the bucket that is kept for the engine's lookups, because they decide whether to claim.
RESERVE = 0.1
# The part that claims and their confirmations leave, so that the next planned move can see its result.
CLAIM_RESERVE = 0.2


class CallLedger:
    """The node's recent calls of the script. The constructor raises ConfigError, and writing methods raise OSError."""

    def __init__(self, settings: Reader, state: State, clock: Clock) -> None:
        self._state = state
        self._clock = clock
        self._capacity = settings.number("burst", 1, 10**9)
        self._per_second = settings.number("per_hour", 1, 10**9) / 3600

    def fill_level(self) -> float:
        """Return how full the bucket is, from 0 to 1."""
        return float(self._load()["tokens"] / self._capacity)

    def due(self, verb: str, addresses: Sequence[str], reserve: float = 0.0) -> List[str]:
        """Return the VIPs for which the script may be called now: those that have not failed, and at most one retry."""
        data = self._load()
        failures = data[verb]
        due = [address for address in addresses if address not in failures["errors"]]
        if verb == LOCATE and data["tokens"] < len(due) + reserve * self._capacity:
            due = []
        # Waiting as long as the failures have lasted doubles the pause with each attempt.
        pause = min(max(failures["last"] - failures["first"], _SHORTEST_PAUSE), _LONGEST_PAUSE)
        if failures["last"] - failures["first"] > _OUTAGE:
            pause = max(pause, min(2 * _REQUESTS[verb] / self._per_second, _OUTAGE_PAUSE))
        retries = [address for address in failures["errors"] if address in addresses]
        return due + (retries[:1] if data["at"] >= failures["last"] + pause else [])

    def last_error(self, verb: str, address: str) -> str:
        """Return the error for which a VIP is in back-off; empty if there is none."""
        return str(self._load()[verb]["errors"].get(address, ""))

    def failed_claim(self) -> str:
        """Return the error of this node's latest claim, however old; empty if that claim has succeeded."""
        return str(self._load().get("failed " + CLAIM, ""))

    def answers(self) -> Dict[str, Tuple[float, Optional[str]]]:
        """Return the age in seconds and the owner of each VIP's last answer of `locate`, by address."""
        data = self._load()
        return {address: (data["at"] - at, owner) for address, (at, owner) in data["answers"].items()}

    def spend(self, verb: str, reserve: float = CLAIM_RESERVE) -> None:
        """Take the requests of one call from the bucket, but none from its last part `reserve`."""
        with self._update() as data:
            floor = min(data["tokens"], reserve * self._capacity)
            data["tokens"] = max(floor, data["tokens"] - _REQUESTS[verb])

    def record_success(self, verb: str, address: str, owner: Optional[str]) -> None:
        """Store a VIP's owner. A successful retry ends the back-off of all VIPs, because the API is back."""
        with self._update() as data:
            if address in data[verb]["errors"]:
                del data[verb]
            if verb == LOCATE:
                data["answers"][address] = (data["at"], owner)
            data.pop("failed " + verb, None)

    def record_failure(self, verb: str, address: str, error: str) -> None:
        """Extend the back-off, and move the VIP to the end of the queue of retries."""
        with self._update() as data:
            if verb == LOCATE and GONE not in data["answers"].get(address, ()):
                data["answers"].pop(address, None)
            if not data[verb]["errors"].pop(address, None):
                # One VIP's lasting failure must not delay the first retry of another.
                data[verb]["first"] = data["at"]
            data[verb]["errors"][address] = data["failed " + verb] = error
            data[verb]["last"] = data["at"]

    def record_gone(self, address: str) -> None:
        """Store that `locate` fails because the VIP is missing. Only an answer replaces that, not another failure."""
        with self._update() as data:
            data["answers"][address] = (data["at"], GONE)

    def _load(self) -> Dict[str, Any]:
        """Return the stored ledger, brought up to the present."""
        now = self._clock.uptime()
        data = self._state.read(_FILE) or {"at": now, "tokens": self._capacity, "answers": {}}
        data.update(at=now, tokens=min(self._capacity, data["tokens"] + (now - data["at"]) * self._per_second))
        for verb in _REQUESTS:
            if not data.get(verb, {}).get("errors") or now - data[verb]["last"] > _EXPIRY:
                data[verb] = {"first": now, "last": now, "errors": {}}
        return data

    @contextlib.contextmanager
    def _update(self) -> Iterator[Dict[str, Any]]:
        with self._state.lock(_FILE + ".", wait=True):
            data = self._load()
            yield data
            self._state.write(_FILE, data)
