# SPDX-License-Identifier: GPL-3.0-or-later
"""The driver for the user's script: claim one VIP at a time, confirm each claim, and keep within the rate limit."""

import collections
import contextlib
from typing import Any, Dict, Iterator, Optional, Sequence, Set

from cloudvip.base.clock import Clock, Deadline
from cloudvip.base.config import Config
from cloudvip.base.errors import AbortReason, CloudError, ErrorKind
from cloudvip.base.findings import Finding
from cloudvip.base.model import Presence, Vip
from cloudvip.base.retry import in_parallel
from cloudvip.base.state import BusyError, State
from cloudvip.clouds.command.calls import CLAIM_RESERVE, RESERVE, CallLedger
from cloudvip.clouds.command.script import CLAIM, GONE, LOCATE, LOCATE_SECONDS, TICK, Script, unknown
from cloudvip.clouds.driver import AssignResult, Driver, Location, NodeView

# The lock that serialises the claims of all groups: many providers lock a server while one of its addresses changes.
CLAIM_LOCK = "script-claim."
# The fill level of the rate limit's bucket below which reports reuse recent answers.
_REPORT_LEVEL = 0.5
# The fill level below which all callers reuse recent answers.
_DECISION_LEVEL = 0.25
# Seconds for which a report may reuse an answer that contradicts this node's claims, as during a move.
_UNSETTLED_AGE = 3.0
# Seconds between the confirmations of a claim. The pause doubles, up to _LONGEST_PAUSE.
_FIRST_PAUSE = 0.5
_LONGEST_PAUSE = 4.0


class _ClaimQueue:
    """The progress of one call of CommandDriver.assign(), which tries to claim at most one VIP in each round."""

    def __init__(self, vips: Sequence[Vip], clock: Clock) -> None:
        # The VIPs without a result, and the number of attempts for each VIP, by address.
        self.waiting = {vip.address: vip for vip in vips}
        self.attempts: Dict[str, int] = collections.Counter()
        self.has_claimed = False
        # Seconds spent on failures and back-offs since the last success.
        self.wasted = 0.0
        self._clock = clock
        self._began = clock.monotonic()
        self._round_began = self._began

    def begin_round(self) -> None:
        self._round_began = self._clock.monotonic()

    def waste_round(self) -> None:
        """Count the time since begin_round() as wasted."""
        self.wasted += self._clock.monotonic() - self._round_began

    def finish(self, vip: Vip, error: Optional[CloudError], note: str = "", missing: str = "") -> AssignResult:
        """Take a VIP off the queue, and return its result."""
        self.waiting.pop(vip.address, None)
        seconds = self._clock.monotonic() - self._began
        return AssignResult(vip, seconds, self.attempts[vip.address], "", error, note, missing)


class CommandDriver(Driver):
    """The driver for `cloudvip_cloud: command`. Raises ConfigError if a setting is missing."""

    def __init__(self, config: Config, state: State, clock: Clock) -> None:
        self._config = config
        self._state = state
        self._clock = clock
        self._script = Script(config, state, clock)
        self._ledger = CallLedger(config.settings, state, clock)

    def assign(self, vips: Sequence[Vip], deadline: Deadline, abort_reason: AbortReason) -> Iterator[AssignResult]:
        """Claim the VIPs in turn. Give up after twice the script's time limit without a success. Raises OSError."""
        queue = _ClaimQueue(vips, self._clock)
        patience = 2 * self._script.timeout
        while queue.waiting and queue.wasted < patience and deadline.remaining() > 0 and not abort_reason():
            queue.begin_round()
            vip = self._next_due(queue)
            if vip is None:
                self._clock.sleep(TICK)
                queue.waste_round()
                continue
            try:
                with self._state.lock(CLAIM_LOCK):
                    queue.attempts[vip.address] += 1
                    yield queue.finish(vip, None, self._claim(vip, deadline, abort_reason))
                queue.has_claimed = True
                queue.wasted = 0.0
            except BusyError:
                self._clock.sleep(TICK)
            except CloudError as error:
                if abort_reason():
                    break
                yield from self._after_failed_claim(queue, vip, error, deadline, abort_reason)
        for vip in list(queue.waiting.values()):
            reason = abort_reason() or self._ledger.last_error(CLAIM, vip.address) or "other claims took all the time"
            yield queue.finish(vip, CloudError(ErrorKind.RETRYABLE, reason))

    def _next_due(self, queue: _ClaimQueue) -> Optional[Vip]:
        """Return the VIP to claim next, or None if all have to wait for their back-off."""
        due = self._ledger.due(CLAIM, list(queue.waiting))
        if queue.has_claimed:
            # After a success the API evidently works, so each VIP gets one attempt whatever its back-off.
            due += [address for address in queue.waiting if not queue.attempts[address]]
        return queue.waiting[due[0]] if due else None

    def _after_failed_claim(
        self, queue: _ClaimQueue, vip: Vip, error: CloudError, deadline: Deadline, abort_reason: AbortReason
    ) -> Iterator[AssignResult]:
        """Record a failed claim, and yield the results of the VIPs for which no further attempt makes sense."""
        recent = None if queue.has_claimed else self._reusable(_DECISION_LEVEL, 0.0).get(vip.address)
        if self._is_gone(vip, recent or self._ask(vip, deadline, abort_reason), deadline, abort_reason):
            yield queue.finish(vip, None, missing=self._script.location(GONE).missing)
            return
        queue.waste_round()
        self.attempt_failed(str(error))
        self._ledger.record_failure(CLAIM, vip.address, str(error))
        if error.kind is ErrorKind.FATAL:
            yield queue.finish(vip, error)
        # Some providers refuse a repeated claim. Wait out the timeout, in which a peer's claim may still end.
        elif queue.wasted >= self._script.timeout:
            for own in self._still_here(list(queue.waiting.values()), deadline, abort_reason):
                yield queue.finish(own, None, f"{own.address} is here although {error}")

    def _claim(self, vip: Vip, deadline: Deadline, abort_reason: AbortReason) -> str:
        """Claim a VIP, wait until `locate` confirms that, and return a note for the log. Raises CloudError."""
        limit = Deadline(self._clock, min(self._script.timeout, deadline.remaining()))
        self._ledger.spend(CLAIM)
        self._script.run(CLAIM, vip, limit.remaining(), abort_reason)
        place = self._ask(vip, deadline, abort_reason)
        pause = _FIRST_PAUSE
        # Without an answer, trust the exit status: failing the claim would move the group because of an unknown.
        note = f"{vip.address} is not confirmed: {place.detail}" if place.presence is Presence.UNKNOWN else ""
        owner = place.owner
        while place.presence is not Presence.HERE and not note:
            if abort_reason() or limit.remaining() <= 0:
                text = f"the script's claim ended with status 0, but {self._config.node_name(owner)} still has it"
                raise CloudError(ErrorKind.RETRYABLE, text)
            next_call = Deadline(self._clock, min(pause, limit.remaining()))
            while next_call.remaining() > 0 and not abort_reason():
                self._clock.sleep(TICK)
            place, pause = self._ask(vip, deadline, abort_reason), min(2 * pause, _LONGEST_PAUSE)
        self._ledger.record_success(CLAIM, vip.address, place.owner)
        return note

    def _still_here(self, vips: Sequence[Vip], deadline: Deadline, abort_reason: AbortReason) -> Iterator[Vip]:
        """Yield the VIPs that were last seen on this node, if `locate` confirms that. Raises OSError."""
        seen = {address: self._script.location(owner) for address, (_age, owner) in self._ledger.answers().items()}
        for vip in (vip for vip in vips if vip.address in seen and seen[vip.address].presence is Presence.HERE):
            if self._ask(vip, deadline, abort_reason).presence is Presence.HERE:
                yield vip

    def _working_vip(self) -> Optional[Vip]:
        """Return a VIP of any group whose latest `locate` has not failed, preferably one with a stored answer."""
        vips = (vip for group in self._config.groups.values() for vip in group.vips)
        working = (v for v in vips if not self._ledger.last_error(LOCATE, v.address))
        answers = self._ledger.answers()
        return min(working, key=lambda vip: answers.get(vip.address, (0, GONE))[1] == GONE, default=None)

    def _is_gone(self, vip: Vip, place: Location, deadline: Deadline, abort_reason: AbortReason = str) -> bool:
        """Return whether the provider has lost a VIP for which `locate` has returned `place`. Raises OSError.

        A script may simply fail for a deleted address. In an outage, it would not answer for another VIP in between.
        """
        working = self._working_vip()
        if place.presence is not Presence.UNKNOWN or working is None or deadline.remaining() <= 0:
            return place.gone
        for each in (working, vip, working, vip):
            has_failed = self._ask(each, deadline, abort_reason).presence is Presence.UNKNOWN
            if has_failed != (each is vip) or deadline.remaining() <= 0 or abort_reason():
                return False
        self._ledger.record_gone(vip.address)
        return True

    def locate(self, vips: Sequence[Vip], deadline: Deadline) -> Dict[str, Location]:
        """Return each VIP's location by address. A reused answer agrees with this node's claims, so nothing moves."""
        return self._locate(vips, deadline, self._reusable(_DECISION_LEVEL, 0.0))

    def holders(self, vips: Sequence[Vip], seconds: float) -> Dict[str, Location]:
        """Return each VIP's location by address, leaving enough of the rate limit to the audits."""
        return self._locate(
            vips, Deadline(self._clock, seconds), self._reusable(_REPORT_LEVEL, _UNSETTLED_AGE), RESERVE
        )

    def facts(self) -> Dict[str, Any]:
        return {"failed_claim": self._ledger.failed_claim()}

    def examine(self, node: NodeView) -> Iterator[Finding]:
        """Look the VIPs up for doctor, which reports the unknown locations."""
        deadline = Deadline(self._clock, node.at_most(2 * LOCATE_SECONDS))
        node.locations = self._locate(node.vips, deadline, self._reusable(_DECISION_LEVEL, 0.0), RESERVE)
        return iter(())

    def _reusable(self, level: float, unsettled_age: float) -> Dict[str, Location]:
        """Return the recent answers by address if the bucket is below `level`, so that frequent callers cost little."""
        if self._ledger.fill_level() >= level:
            return {}
        held = claimed_addresses(self._state)
        found = {}
        for address, (age, owner) in self._ledger.answers().items():
            place = self._script.location(owner)
            is_settled = place.gone or (place.presence is Presence.HERE) == (address in held)
            if age < (self._config.pace("audit_interval") if is_settled else unsettled_age):
                found[address] = place
        return found

    def _locate(
        self, vips: Sequence[Vip], deadline: Deadline, places: Dict[str, Location], reserve: float = 0.0
    ) -> Dict[str, Location]:
        """Add to `places` the VIPs that are due, calling the script in parallel. The other VIPs are UNKNOWN."""
        half = deadline.remaining() / 2

        def ask(vip: Vip) -> None:
            try:
                places[vip.address] = self._ask(vip, deadline, str, reserve)
            except OSError as error:
                places[vip.address] = unknown(f"the calls of the script cannot be counted: {error}")

        # A retry that succeeds in the first round ends the back-off of the other VIPs.
        for least in (0.0, half):
            due = self._ledger.due(LOCATE, [vip.address for vip in vips if vip.address not in places], reserve)
            if deadline.remaining() > least:
                # Wait a little longer than the calls, to get their own error messages.
                in_parallel(ask, [v for v in vips if v.address in due], Deadline(self._clock, deadline.remaining() + 1))
        return {vip.address: self._conclude(vip, places.get(vip.address), deadline) for vip in vips}

    def _conclude(self, vip: Vip, place: Optional[Location], deadline: Deadline) -> Location:
        """Return a VIP's location, given the result of `locate`, or None if the script was not called."""
        if place and place.presence is not Presence.UNKNOWN:
            return place
        error = self._ledger.last_error(LOCATE, vip.address)
        gone = self._script.location(GONE)
        is_still_gone = GONE in self._ledger.answers().get(vip.address, ()) and self._working_vip()
        with contextlib.suppress(OSError):
            if is_still_gone or (place and self._is_gone(vip, place, deadline)):
                return gone._replace(detail=error or gone.detail)
        return place or unknown(error or "not asked, to keep within cloudvip_command_rate_limit")

    def _ask(self, vip: Vip, deadline: Deadline, abort_reason: AbortReason, reserve: float = CLAIM_RESERVE) -> Location:
        """Run `locate` regardless of the rate limit, and record the call. Raises OSError."""
        self._ledger.spend(LOCATE, reserve)
        place = self._script.locate(vip, deadline.remaining(), abort_reason)
        if place.presence is Presence.UNKNOWN:
            self._ledger.record_failure(LOCATE, vip.address, place.detail)
        else:
            self._ledger.record_success(LOCATE, vip.address, GONE if place.gone else place.owner)
        return place


def claimed_addresses(state: State) -> Set[str]:
    """Return the addresses of the VIPs in this node's complete claims."""
    claims = filter(None, map(state.claim, state.claimed_groups()))
    return {vip.address for claim in claims if claim.complete for vip in claim.assigned()}
