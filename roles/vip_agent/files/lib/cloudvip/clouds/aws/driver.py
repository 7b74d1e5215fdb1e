# SPDX-License-Identifier: GPL-3.0-or-later
"""Move VIPs in AWS, and find out where they are."""

import collections
import contextlib
from typing import TYPE_CHECKING, Any, Callable, Dict, Iterator, List, NamedTuple, Optional, Sequence, Tuple

from cloudvip.base.clock import Clock, Deadline
from cloudvip.base.config import Config
from cloudvip.base.errors import CloudError, ErrorKind
from cloudvip.base.model import Presence, Vip
from cloudvip.base.retry import at_once, delay
from cloudvip.base.state import State
from cloudvip.clouds.aws.client import Client, request_id
from cloudvip.clouds.aws.parts import ASSIGN, OWNERS, Part, interface_of, missing, parameters, parts_of, says_missing
from cloudvip.clouds.driver import Assigned, Driver, Location, NodeView, nowhere, unknown

if TYPE_CHECKING:
    from cloudvip.base.findings import Finding

# An account may make 50 changes at once, and then five each second. Some are left to others.
_BURST, _PER_SECOND = 40, 5.0
# Seconds after a change for which a read may not show it. AWS tells its users to allow for five minutes.
_STALE = 360.0
# The state file of an address that says when this node has moved it, until a read shows that.
_UNSEEN = "unseen-"
# How often a call tries to get credentials if the node has none. Another node may well have some.
_CREDENTIAL_ATTEMPTS = 2
_LATE = "EC2 did not answer in time"


class _Moved(NamedTuple):
    """How the call for a part has ended."""

    seconds: float = 0.0
    attempts: int = 0
    request_id: str = ""
    error: Optional[CloudError] = None
    is_missing: bool = False
    retried: str = ""


class Aws(Client, Driver):
    """The driver of AWS. Raises ConfigError if the configuration lacks something of AWS's."""

    def __init__(self, config: Config, state: State, clock: Clock) -> None:
        super().__init__(config, state, clock)
        self._state = state

    def assign(
        self, vips: Sequence[Vip], deadline: Deadline, done: Callable[[Assigned], None], may_send: Callable[[], str]
    ) -> None:
        """One call for the secondary addresses of each interface, and one for each route and Elastic IP."""
        calls: Dict[Tuple[str, Optional[Part]], List[Part]] = {}
        for vip in vips:
            for part in parts_of(vip):
                calls.setdefault((interface_of(vip), None if part.action == ASSIGN else part), []).append(part)
        moved: Dict[Part, _Moved] = {}
        began = self.clock.monotonic()

        def move(numbered: Tuple[int, Tuple[str, Optional[Part]]]) -> None:
            number, key = numbered
            wait = began + (number - _BURST) / _PER_SECOND - self.clock.monotonic()
            if number > _BURST and wait > 0:
                self.clock.sleep(wait)
            result = self._move(calls[key], key[0], deadline, may_send, lambda: len(calls) - number)
            is_refused = result.error is not None and result.error.kind is ErrorKind.FATAL
            for part in calls[key]:
                # One wrong address fails the call for all.
                alone = is_refused and len(calls[key]) > 1
                moved[part] = self._move([part], key[0], deadline, may_send, lambda: 1) if alone else result

        crashed = at_once(move, list(enumerate(calls)), deadline)
        unfinished = _Moved(error=CloudError(ErrorKind.RETRYABLE, crashed or _LATE))
        for vip in vips:
            results = [moved.get(part, unfinished) for part in parts_of(vip)]
            last = max(results, key=lambda result: (result.error is not None, result.seconds))
            gone = missing(part for part, result in zip(parts_of(vip), results) if result.is_missing)
            with contextlib.suppress(OSError):
                self._state.write(_UNSEEN + vip.address, {"at": self.clock.now()})
            retried = next((result.retried for result in results if result.retried), "")
            done(Assigned(vip, last.seconds, last.attempts, last.request_id, last.error, missing=gone, retried=retried))

    def _move(
        self,
        parts: Sequence[Part],
        interface: str,
        deadline: Deadline,
        may_send: Callable[[], str],
        left: Callable[[], int],
    ) -> _Moved:
        began = self.clock.monotonic()
        failures: Dict[ErrorKind, int] = collections.defaultdict(int)
        retried = ""
        while True:
            attempts = sum(failures.values()) + 1
            try:
                response = self.call(parts[0].action, parameters(parts, interface), deadline, may_send)
                return _Moved(self.clock.monotonic() - began, attempts, request_id(response), None, retried=retried)
            except CloudError as error:
                retried = str(error)
                failures[error.kind] += 1
                if len(parts) == 1 and not may_send() and self._is_missing(parts[0], error, deadline):
                    return _Moved(self.clock.monotonic() - began, attempts, "", None, is_missing=True)
                wait = delay(error, failures[error.kind], left(), self.clock.uniform)
                is_hopeless = attempts >= _CREDENTIAL_ATTEMPTS and not self.credentials.cached()
                if wait is None or wait >= deadline.remaining() or is_hopeless:
                    return _Moved(self.clock.monotonic() - began, attempts, "", error)
            self.clock.sleep(wait)

    def _is_missing(self, part: Part, error: CloudError, deadline: Deadline) -> bool:
        """Whether no other node could do better with a part. If the error does not tell, a read has to."""
        if says_missing(error):
            return True
        if error.kind not in (ErrorKind.FATAL, ErrorKind.PERMISSION):
            return False
        try:
            return part not in dict(OWNERS[part.action](self, [part], deadline))
        except CloudError:
            return False

    def locate(self, vips: Sequence[Vip], deadline: Deadline) -> Dict[str, Location]:
        """One read for each kind of part, all at the same time."""
        parts: Dict[str, List[Part]] = {}
        for part in (part for vip in vips for part in parts_of(vip)):
            parts.setdefault(part.action, []).append(part)
        owners: Dict[Part, Optional[str]] = {}
        late = Location(Presence.UNKNOWN, _LATE)
        problems = dict.fromkeys(parts, late)

        def look(action: str) -> None:
            try:
                owners.update(dict(OWNERS[action](self, parts[action], deadline)))
                del problems[action]
            except CloudError as error:
                problems[action] = unknown(error)

        unfinished = late._replace(detail=at_once(look, list(parts), deadline) or _LATE)
        failed = {action: unfinished if place is late else place for action, place in dict(problems).items()}
        claims = filter(None, map(self._state.claim, self._state.claimed_groups()))
        ages = {address: self.clock.now() - at for claim in claims for address, at in claim.since.items()}
        return {
            vip.address: next((failed[part.action] for part in parts_of(vip) if part.action in failed), None)
            or self._with_doubts(vip, _location(vip, owners), ages.get(vip.address, _STALE))
            for vip in vips
        }

    def _with_doubts(self, vip: Vip, place: Location, age: float) -> Location:
        """The location, and whether the read may be older than this node's claim. age: that of the claim."""
        if place.presence is Presence.HERE:
            with contextlib.suppress(OSError):
                self._state.remove(_UNSEEN + vip.address)
            return place
        moved = (self._state.read(_UNSEEN + vip.address) or {}).get("at", 0.0)
        return place._replace(doubtful=abs(age) < _STALE, unseen=abs(self.clock.now() - moved) < _STALE)

    def renew(self, vips: Sequence[Vip], seconds: float, only_if_due: bool = False) -> bool:
        """Fetch the role's credentials, and the addresses of EC2. Raises CloudError."""
        del vips, seconds
        if only_if_due and not self.credentials.is_due():
            return False
        self.endpoint.remember()
        return self.credentials.cached() != self.credentials.fetch()

    def facts(self) -> Dict[str, Any]:
        """The instance, and how fresh its credentials are."""
        credential, age = self.credentials.cached(), self.credentials.age()
        return {
            "instance_id": self.instance_id,
            "token_age_seconds": None if age is None else round(age),
            "token_seconds_left": None
            if not credential or age is None
            else round(credential.expires - self.clock.now()),
            **({"fencing": self.instances} if self.instances else {}),
        }

    def examine(self, node: NodeView) -> "Iterator[Finding]":
        """Every call of a takeover, tried without moving anything."""
        from cloudvip.clouds.aws.examine import examine

        return examine(self, node, lambda: self.holders(node.vips, node.at_most(20.0)))


def _location(vip: Vip, owners: Dict[Part, Optional[str]]) -> Location:
    own, parts = interface_of(vip), parts_of(vip)
    existing = [owners[part] for part in parts if part in owners]
    gone = missing(part for part in parts if part not in owners)
    if gone and not existing:
        return nowhere(gone)
    away = [owner for owner in existing if owner != own]
    if not away:
        return Location(Presence.HERE, gone, own, missing=gone)
    owner = next(filter(None, away), None)
    return Location(Presence.ELSEWHERE, gone, owner, partly=own in existing, free=owner is None, missing=gone)
