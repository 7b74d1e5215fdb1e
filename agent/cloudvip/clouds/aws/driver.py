# SPDX-License-Identifier: GPL-3.0-or-later
"""Move VIPs in AWS, and find out where they are."""

import collections
import contextlib
from typing import Any, Dict, Generator, Iterator, List, NamedTuple, Optional, Sequence, Tuple

from cloudvip.base.clock import Deadline
from cloudvip.base.errors import AbortReason, CloudError, ErrorKind
from cloudvip.base.model import Presence, Vip
from cloudvip.base.retry import backoff, in_parallel
from cloudvip.clouds.aws.client import Ec2Client, request_id
from cloudvip.clouds.aws.parts import ASSIGN, OWNERS, Part, interface_of, is_not_found, missing, parameters, parts_of
from cloudvip.clouds.driver import (
    AssignResult,
    Driver,
    Findings,
    Location,
    NodeView,
    SourceChecks,
    gone_location,
    unknown_location,
)

# EC2's rate limit for an account is a burst of 50 changes, and then five a second. Leave some for other clients.
_BURST = 40
_PER_SECOND = 5.0
# Seconds for which a read may be stale after a change. AWS documents up to five minutes of eventual consistency.
_STALE = 360.0
# Prefix of an address's state file, with monotonic times. `first`: when this node moved the address while it did not
# hold it. `at`: when it last moved the address, until a read confirms that.
_MOVED = "unseen-"
# Attempts of a call while the node has no credentials. Fail early, because another node may have credentials.
_CREDENTIAL_ATTEMPTS = 2
_TIMED_OUT = "EC2 did not answer in time"


class _PartResult(NamedTuple):
    """The result of the EC2 call that moves a Part: a secondary address, a route or an Elastic IP."""

    seconds: float = 0.0
    attempts: int = 0
    request_id: str = ""
    error: Optional[CloudError] = None
    is_missing: bool = False
    retried: str = ""


class AwsDriver(Ec2Client, Driver):
    """The AWS driver. Raises ConfigError if an AWS setting is missing."""

    def assign(self, vips: Sequence[Vip], deadline: Deadline, abort_reason: AbortReason) -> Iterator[AssignResult]:
        """Move the VIPs here: one call for each interface's secondary addresses, each route and each Elastic IP."""
        calls: Dict[Tuple[str, Optional[Part]], List[Part]] = {}
        for vip in vips:
            for part in parts_of(vip):
                calls.setdefault((interface_of(vip), None if part.action == ASSIGN else part), []).append(part)
        moved: Dict[Part, _PartResult] = {}
        began = self.clock.monotonic()

        def move(numbered: Tuple[int, Tuple[str, Optional[Part]]]) -> Iterator[None]:
            number, key = numbered
            wait = began + (number - _BURST) / _PER_SECOND - self.clock.monotonic()
            if number > _BURST and wait > 0:
                self.clock.sleep(wait)
            result = yield from self._move(calls[key], key[0], deadline, abort_reason, len(calls) - number)
            # One invalid address fails the whole call, so retry each address separately.
            retry_singly = result.error is not None and result.error.kind is ErrorKind.FATAL and len(calls[key]) > 1
            for part in calls[key]:
                if retry_singly:
                    result = yield from self._move([part], key[0], deadline, abort_reason, 1)
                moved[part] = result

        crashed = in_parallel(move, list(enumerate(calls)), deadline)
        unfinished = _PartResult(error=CloudError(ErrorKind.RETRYABLE, crashed or _TIMED_OUT))
        held = self._claimed_since()
        for vip in vips:
            results = [moved.get(part, unfinished) for part in parts_of(vip)]
            last = max(results, key=lambda result: (result.error is not None, result.seconds))
            gone = missing(part for part, result in zip(parts_of(vip), results) if result.is_missing)
            times = dict.fromkeys(["at"] if vip.address in held else ["at", "first"], self.clock.monotonic())
            with contextlib.suppress(OSError):
                self._state.write(_MOVED + vip.address, {**(self._state.read(_MOVED + vip.address) or {}), **times})
            retried = next((result.retried for result in results if result.retried), "")
            yield AssignResult(vip, last.seconds, last.attempts, last.request_id, last.error, "", gone, retried)

    def _move(
        self, parts: Sequence[Part], interface: str, deadline: Deadline, abort_reason: AbortReason, left: int
    ) -> Generator[None, None, _PartResult]:
        """Move parts with one call, and yield to the other calls before each back-off. left: see backoff()."""
        began = self.clock.monotonic()
        failures: Dict[ErrorKind, int] = collections.defaultdict(int)
        retried = ""
        while True:
            attempts = sum(failures.values()) + 1
            try:
                response = self.call(parts[0].action, parameters(parts, interface), deadline, abort_reason)
                return _PartResult(self.clock.monotonic() - began, attempts, request_id(response), retried=retried)
            except CloudError as error:
                retried = str(error)
                failures[error.kind] += 1
                if len(parts) == 1 and not abort_reason() and self._is_missing(parts[0], error, deadline):
                    return _PartResult(self.clock.monotonic() - began, attempts, is_missing=True)
                self.attempt_failed(retried)
                wait = backoff(error, failures[error.kind], left, self.clock.uniform)
                is_hopeless = attempts >= _CREDENTIAL_ATTEMPTS and not self.credentials.cached()
                if wait is not None and not is_hopeless:
                    yield
                if wait is None or is_hopeless or wait >= deadline.remaining():
                    return _PartResult(self.clock.monotonic() - began, attempts, "", error)
            self.clock.sleep(wait)

    def _is_missing(self, part: Part, error: CloudError, deadline: Deadline) -> bool:
        """Return whether a move failed because no node could get the part. Look it up if the error is ambiguous."""
        if is_not_found(error):
            return True
        if error.kind not in (ErrorKind.FATAL, ErrorKind.PERMISSION):
            return False
        try:
            return part not in dict(OWNERS[part.action](self, [part], deadline))
        except CloudError:
            return False

    def locate(self, vips: Sequence[Vip], deadline: Deadline) -> Dict[str, Location]:
        """Return each VIP's location by address, reading addresses, routes and Elastic IPs in parallel."""
        parts: Dict[str, List[Part]] = {}
        for part in (part for vip in vips for part in parts_of(vip)):
            parts.setdefault(part.action, []).append(part)
        owners: Dict[Part, Optional[str]] = {}
        late = Location(Presence.UNKNOWN, _TIMED_OUT)
        problems = dict.fromkeys(parts, late)

        def look(action: str) -> None:
            try:
                owners.update(dict(OWNERS[action](self, parts[action], deadline)))
                del problems[action]
            except CloudError as error:
                problems[action] = unknown_location(error)

        unfinished = late._replace(detail=in_parallel(look, list(parts), deadline) or _TIMED_OUT)
        failed = {action: unfinished if place is late else place for action, place in dict(problems).items()}
        held = self._claimed_since()
        return {
            vip.address: next((failed[part.action] for part in parts_of(vip) if part.action in failed), None)
            or self._flag_stale(vip, _location(vip, owners), held.get(vip.address))
            for vip in vips
        }

    def _claimed_since(self) -> Dict[str, float]:
        claims = filter(None, map(self._state.claim, self._state.claimed_groups()))
        return {address: at for claim in claims for address, at in claim.since.items()}

    def _flag_stale(self, vip: Vip, place: Location, since: Optional[float]) -> Location:
        """Return the location, flagged if the read may predate this node's claim, which it has made at `since`."""
        moved = self._state.read(_MOVED + vip.address) or {}
        if place.presence is Presence.HERE:
            with contextlib.suppress(OSError):
                self._state.update(_MOVED + vip.address, {key: at for key, at in moved.items() if key != "at"})
            return place
        recent = {key for key, at in moved.items() if 0 <= self.clock.monotonic() - at < _STALE}
        # A claim that is repeated renews `since`, but only `first` outlasts a step of the clock.
        is_fresh = since is not None and ("first" in recent or abs(self.clock.now() - since) < _STALE)
        return place._replace(maybe_stale=is_fresh, unconfirmed="at" in recent)

    def is_renewal_due(self) -> bool:
        return self.credentials.is_due()

    def renew(self, vips: Sequence[Vip], seconds: float) -> bool:
        """Refresh the cached credentials and endpoint addresses. Return whether the credentials changed."""
        del vips, seconds
        self.endpoint.cache_addresses()
        return self.credentials.cached() != self.credentials.fetch()

    def facts(self) -> Dict[str, Any]:
        credential = self.credentials.cached()
        age = self.credentials.age()
        left = None if not credential or age is None else round(credential.expires - self.clock.now())
        return {
            "instance_id": self.instance_id,
            "token_age_seconds": None if age is None else round(age),
            "token_seconds_left": left,
            **({"fencing": self.instances} if self.instances else {}),
        }

    def examine(self, node: NodeView) -> Findings:
        from cloudvip.clouds.aws.examine import examine

        return examine(self, node, lambda: self.holders(node.vips, node.at_most(20.0)))

    def examine_source_checks(self, node: NodeView) -> SourceChecks:
        """Read all interfaces to which routes lead with one DescribeNetworkInterfaces call."""
        from cloudvip.clouds.aws.examine import source_checks

        return source_checks(self, node)


def _location(vip: Vip, owners: Dict[Part, Optional[str]]) -> Location:
    own = interface_of(vip)
    parts = parts_of(vip)
    existing = [owners[part] for part in parts if part in owners]
    gone = missing(part for part in parts if part not in owners)
    if gone and not existing:
        return gone_location(gone)
    away = [owner for owner in existing if owner != own]
    if not away:
        return Location(Presence.HERE, gone, own, missing=gone)
    owner = next(filter(None, away), None)
    return Location(Presence.ELSEWHERE, gone, owner, partly=own in existing, free=owner is None, missing=gone)
