# SPDX-License-Identifier: GPL-3.0-or-later
"""The OCI driver: UpdatePrivateIp moves an address, and ListPrivateIps shows the addresses of a VNIC.

IPv6 addresses are a separate object type, with equivalent calls under another path.
"""

import collections
import contextlib
from typing import Any, Callable, Dict, FrozenSet, Generator, Iterator, Optional, Sequence, Tuple

from cloudvip.base.clock import Clock, Deadline
from cloudvip.base.errors import AbortReason, CloudError, ErrorKind, MissingFieldError
from cloudvip.base.model import Presence, Vip
from cloudvip.base.retry import backoff, in_parallel
from cloudvip.base.transport import quote
from cloudvip.clouds.driver import AssignResult, Driver, Findings, Location, NodeView, SourceChecks, gone_location
from cloudvip.clouds.oci.client import (
    IpKind,
    OciClient,
    PrivateIp,
    canonical,
    ids,
    kind_of,
    missing,
    vnic_of,
    with_policy_hint,
)
from cloudvip.clouds.oci.token import OciCredential

# How many times a claim tries to fetch a token when it has none.
_TOKEN_ATTEMPTS = 2
_TIMED_OUT = "the API did not answer in time"


class _AssignAttempts:
    """The attempts to move one VIP to this node.

    left: returns the number of VIPs that are still to be moved, on which the back-off depends.
    """

    def __init__(self, vip: Vip, clock: Clock, left: Callable[[], int]) -> None:
        self.vip = vip
        self.object_id = ids(vip).private_ip_id
        # See AssignResult for these two.
        self.note = ""
        self.retried = ""
        # The number of attempts that got no token.
        self.tokenless = 0
        self.failure: Optional[CloudError] = None
        # Seconds of back-off before the next attempt, or None to give up.
        self.wait: Optional[float] = None
        # Whether the cause of the last failure has been removed, so that `wait` does not apply.
        self.retries_at_once = False
        self._clock = clock
        self._left = left
        self._began = clock.monotonic()
        self._count = 0
        # Count the failures of each kind, so that throttling does not use up the retries for permission errors.
        self._failures: Dict[ErrorKind, int] = collections.defaultdict(int)

    def begin(self) -> None:
        self._count += 1
        self.retries_at_once = False

    def record(self, failure: CloudError) -> None:
        """Count a failure, and choose the back-off that follows it."""
        self.failure = failure
        self._failures[failure.kind] += 1
        self.wait = backoff(failure, self._failures[failure.kind], self._left(), self._clock.uniform)

    def is_lookup_due(self) -> bool:
        """Return whether to check if the last failure comes from a deleted or recreated object.

        That is checked after the first denial, because the group's services wait for the claim, and before giving up.
        """
        is_denied = self.failure is not None and self.failure.kind is ErrorKind.PERMISSION
        is_first_or_last = self._failures[ErrorKind.PERMISSION] == 1 or self.wait is None
        has_new_object = bool(self.note)
        return is_denied and is_first_or_last and not has_new_object

    def succeeded(self, request_id: str) -> AssignResult:
        return AssignResult(self.vip, self._seconds(), self._count, request_id, None, self.note, retried=self.retried)

    def gone(self, description: str) -> AssignResult:
        return AssignResult(self.vip, self._seconds(), self._count, "", None, missing=description)

    def failed(self) -> AssignResult:
        return AssignResult(self.vip, self._seconds(), self._count, "", self.failure, self.note)

    def _seconds(self) -> float:
        return self._clock.monotonic() - self._began


class OciDriver(OciClient, Driver):
    """The Oracle Cloud driver. Raises ConfigError if an OCI setting is missing."""

    def is_renewal_due(self) -> bool:
        return self.session.due()

    def renew(self, vips: Sequence[Vip], seconds: float) -> bool:
        from cloudvip.clouds.oci.lookup import refresh_token

        refresh_token(self, vips, seconds)
        return True

    def holders(self, vips: Sequence[Vip], seconds: float) -> Dict[str, Location]:
        from cloudvip.clouds.oci.lookup import holders

        return holders(self, vips, seconds)

    def facts(self) -> Dict[str, Any]:
        credential = self.session.cached()
        now = self.clock.now()
        return {
            "instance_id": self.settings.instance_id,
            "token_age_seconds": None if credential is None else round(now - credential.issued),
            "token_seconds_left": None if credential is None else round(credential.expires - now),
            "clock_skew_seconds": round(self.signing_clock.skew),
            **({"fencing": self.instances} if self.instances else {}),
        }

    def examine(self, node: NodeView) -> Findings:
        from cloudvip.clouds.oci.examine import examine

        return examine(self, node)

    def examine_source_checks(self, node: NodeView) -> SourceChecks:
        """Read each routed VNIC with one GetVnic call."""
        from cloudvip.clouds.oci.examine import source_checks

        return source_checks(self, node)

    def assign(self, vips: Sequence[Vip], deadline: Deadline, abort_reason: AbortReason) -> Iterator[AssignResult]:
        """Move the VIPs to this node, with one UpdatePrivateIp call for each, in parallel."""
        results: Dict[str, AssignResult] = {}

        def move(vip: Vip) -> Iterator[None]:
            results[vip.address] = yield from self._assign(
                vip, deadline, abort_reason, lambda: len(vips) - len(results)
            )

        crashed = in_parallel(move, vips, deadline)
        late = CloudError(ErrorKind.RETRYABLE, crashed or "UpdatePrivateIp: no answer in time")
        for vip in vips:
            yield results.get(vip.address) or AssignResult(vip, 0.0, 0, "", late)

    def locate(self, vips: Sequence[Vip], deadline: Deadline) -> Dict[str, Location]:
        """Return each VIP's location by address, with one list call for each VNIC and IP version, in parallel.

        Only a VIP that is missing from its VNIC's list costs an extra call.
        """
        present: Dict[Tuple[str, IpKind], FrozenSet[str]] = {}
        problems: Dict[Tuple[str, IpKind], str] = {}

        def look(key: Tuple[str, IpKind]) -> None:
            vnic_id, kind = key
            ours = {ids(vip).private_ip_id for vip in vips if (ids(vip).vnic_id, kind_of(vip)) == key}
            try:
                # Skip incomplete entries; confirm() below reads those VIPs individually.
                found = self.find(kind, {"vnicId": vnic_id}, deadline, ours=ours, skipped=[])
                present[key] = frozenset(item.address for item in found)
            except CloudError as error:
                problems[key] = str(with_policy_hint(error, f"List{kind.name}s"))

        crashed = in_parallel(look, sorted({(ids(vip).vnic_id, kind_of(vip)) for vip in vips}), deadline)
        located = {}
        for vip in vips:
            key = (ids(vip).vnic_id, kind_of(vip))
            if key in present:
                here = canonical(vip.address) in present[key]
                located[vip.address] = Location(Presence.HERE if here else Presence.ELSEWHERE)
            else:
                located[vip.address] = Location(Presence.UNKNOWN, problems.get(key, crashed or _TIMED_OUT))
        away = [vip for vip in vips if located[vip.address].presence is Presence.ELSEWHERE]
        confirmed: Dict[str, Location] = {}

        def confirm(vip: Vip) -> None:
            try:
                confirmed[vip.address] = self._confirmed(vip, deadline)
            except CloudError as error:
                confirmed[vip.address] = Location(Presence.UNKNOWN, str(error))

        unfinished = Location(Presence.UNKNOWN, in_parallel(confirm, away, deadline) or _TIMED_OUT)
        located.update((vip.address, confirmed.get(vip.address, unfinished)) for vip in away)
        return located

    def _confirmed(self, vip: Vip, deadline: Deadline) -> Location:
        """Read the object of a VIP that is missing from this node's VNIC, and return its location. Raises CloudError.

        A list may be stale just after a move, and a wrong "elsewhere" would make this node release the group.
        """
        try:
            found: Optional[PrivateIp] = self.get(kind_of(vip), ids(vip).private_ip_id, deadline)
        except CloudError as error:
            if error.kind is not ErrorKind.PERMISSION:
                raise
            found = self._find_again(vip, error, deadline, str)
        if found is None or missing(vip, found):
            return gone_location(missing(vip, found))
        if found.vnic_id is None:
            return Location(Presence.ELSEWHERE, "no VNIC has it", free=True)
        return Location(Presence.HERE if found.vnic_id == ids(vip).vnic_id else Presence.ELSEWHERE, "", found.vnic_id)

    def _assign(
        self, vip: Vip, deadline: Deadline, abort_reason: AbortReason, left: Callable[[], int]
    ) -> Generator[None, None, AssignResult]:
        """Move one VIP, and yield to the other VIPs before each back-off."""
        attempts = _AssignAttempts(vip, self.clock, left)
        while True:
            result = self._attempt(attempts, deadline, abort_reason)
            if result:
                return result
            if attempts.retries_at_once:
                continue
            if attempts.wait is None:
                return attempts.failed()
            yield
            if attempts.wait >= deadline.remaining():
                return attempts.failed()
            self.clock.sleep(attempts.wait)

    def _attempt(
        self, attempts: _AssignAttempts, deadline: Deadline, abort_reason: AbortReason
    ) -> Optional[AssignResult]:
        """Try once to move a VIP. Return the result, or None after a failure, which `attempts` then describes."""
        attempts.begin()
        credential = None
        try:
            credential = self.session.credential()
            request_id = self._update(attempts.vip, attempts.object_id, credential, deadline, abort_reason)
            return attempts.succeeded(request_id)
        except CloudError as error:
            failure = error
        attempts.retried = str(failure)
        self.attempt_failed(attempts.retried)
        attempts.record(failure)
        if credential is None:
            attempts.tokenless += 1
        if attempts.tokenless >= _TOKEN_ATTEMPTS:
            # Give up early: another node may have a token, and can only try after this node has failed.
            attempts.wait = None
        try:
            if failure.kind is ErrorKind.AUTH and credential:
                self.session.replace(credential)
                attempts.retries_at_once = True
            elif attempts.is_lookup_due():
                return self._explain_denial(attempts, failure, deadline, abort_reason)
        except CloudError as error:
            if error is not failure:
                attempts.record(error)
        return None

    def _explain_denial(
        self, attempts: _AssignAttempts, denial: CloudError, deadline: Deadline, abort_reason: AbortReason
    ) -> Optional[AssignResult]:
        """Look a VIP's object up after a denial, and return a result if the object is gone. Raises CloudError.

        Otherwise update `attempts` with the ID of the recreated object, or with a more precise error.
        """
        vip = attempts.vip
        found = self._find_again(vip, denial, deadline, abort_reason)
        if found is None or missing(vip, found):
            return attempts.gone(missing(vip, found))
        if found.id != attempts.object_id:
            attempts.object_id = found.id
            attempts.note = f"the object of {vip.address} is {found.id} now; run the playbook"
            attempts.retries_at_once = True
            return None
        text = f"{denial}; the object exists, so it is the permission or this node's VNIC"
        hint = "" if found.vnic_id else "; its first VNIC may need more permissions: see cloudvip doctor"
        attempts.failure = CloudError(denial.kind, f"{text} {ids(vip).vnic_id}{hint}")
        return None

    def _update(
        self, vip: Vip, object_id: str, credential: OciCredential, deadline: Deadline, abort_reason: AbortReason
    ) -> str:
        """Assign the address object to this node's VNIC, and return the request ID."""
        kind = kind_of(vip)
        vnic_id = ids(vip).vnic_id
        operation = "Update" + kind.name
        request = self._request("PUT", f"{kind.path}/{quote(object_id)}", {"vnicId": vnic_id})
        try:
            response = self._call(operation, request, credential, deadline, abort_reason)
            answer = response.json()
            if not isinstance(answer, dict):
                raise MissingFieldError(operation, "object")
            # The HTTP status already confirms the update. A missing field must not fail the claim on every node.
            with contextlib.suppress(MissingFieldError):
                if vnic_of(answer, operation) != vnic_id:
                    raise CloudError(ErrorKind.CONFLICT, f"{operation}: the answer names another VNIC")
            return response.request_id
        except CloudError as error:
            # The conflict may come from this node's own earlier request, whose response was lost.
            if (
                error.kind is ErrorKind.CONFLICT
                and self.get(kind, object_id, deadline, abort_reason).vnic_id == vnic_id
            ):
                return ""
            if error.kind is not ErrorKind.PERMISSION:
                raise
            raise with_policy_hint(error, operation) from error

    def _find_again(
        self, vip: Vip, failure: CloudError, deadline: Deadline, abort_reason: AbortReason
    ) -> Optional[PrivateIp]:
        """Look up the VIP's object after a denied call. Raises CloudError: `failure` if the lookup is denied too."""
        if not ids(vip).subnet_id:
            raise failure
        try:
            return self.look_up(vip, deadline, abort_reason)
        except CloudError as error:
            raise failure if error.kind is ErrorKind.PERMISSION else error from error
