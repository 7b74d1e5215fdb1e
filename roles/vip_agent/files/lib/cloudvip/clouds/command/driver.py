# SPDX-License-Identifier: GPL-3.0-or-later
"""The driver for the user's script: claim one VIP at a time, confirm each claim, and keep within the rate limit."""

import collections
from typing import Any, Callable, Dict, Iterator, Optional, Sequence, Set

from cloudvip.base.clock import Clock, Deadline
from cloudvip.base.config import Config
from cloudvip.base.errors import CloudError, ErrorKind
from cloudvip.base.findings import Finding
from cloudvip.base.model import Presence, Vip
from cloudvip.base.retry import in_parallel
from cloudvip.base.state import BusyError, State
from cloudvip.clouds.command.calls import RESERVE, CallLedger
from cloudvip.clouds.command.script import CLAIM, LOCATE, LOCATE_SECONDS, TICK, Script, unknown
from cloudvip.clouds.driver import AssignResult, Driver, Location, NodeView

# The lock that serialises the claims of all groups: many hosters lock a server while one of its addresses changes.
CLAIM_LOCK = "script-claim."
# The fill levels of the rate limit's bucket below which reports, and then all callers, reuse recent answers.
_REPORT_LEVEL, _DECISION_LEVEL = 0.5, 0.25
# Seconds for which a report may reuse an answer that contradicts this node's claims, as during a move.
_UNSETTLED_AGE = 3.0
# Seconds between the confirmations of a claim: the first pause, which doubles, and the longest.
_FIRST_PAUSE, _LONGEST_PAUSE = 0.5, 4.0


class CommandDriver(Driver):
    """The driver for `cloudvip_cloud: command`. Raises ConfigError if a setting is missing."""

    def __init__(self, config: Config, state: State, clock: Clock) -> None:
        self._config, self._state, self._clock = config, state, clock
        self._script = Script(config, state, clock)
        self._ledger = CallLedger(config.settings, state, clock)

    def assign(
        self,
        vips: Sequence[Vip],
        deadline: Deadline,
        done: Callable[[AssignResult], None],
        abort_reason: Callable[[], str],
    ) -> None:
        """Claim the VIPs in turn. Give up after twice the script's time limit without a success. Raises OSError."""
        began, wasted = self._clock.monotonic(), 0.0
        waiting = {vip.address: vip for vip in vips}
        attempts: Dict[str, int] = collections.Counter()
        claimed: Optional[Vip] = None

        def finish(vip: Vip, error: Optional[CloudError], note: str = "", missing: str = "") -> None:
            del waiting[vip.address]
            done(AssignResult(vip, self._clock.monotonic() - began, attempts[vip.address], "", error, note, missing))

        while waiting and wasted < 2 * self._script.timeout and deadline.remaining() > 0 and not abort_reason():
            started, due = self._clock.monotonic(), self._ledger.due(CLAIM, list(waiting))
            if not due:
                self._clock.sleep(TICK)
                wasted += self._clock.monotonic() - started
                continue
            vip = waiting[due[0]]
            try:
                with self._state.lock(CLAIM_LOCK):
                    attempts[vip.address] += 1
                    finish(vip, None, self._claim(vip, deadline, abort_reason))
                claimed, wasted = vip, 0.0
            except BusyError:
                self._clock.sleep(TICK)
            except CloudError as error:
                wasted += self._clock.monotonic() - started
                if abort_reason():
                    break
                self._ledger.record_failure(CLAIM, vip.address, str(error))
                is_final = error.kind is ErrorKind.FATAL
                if claimed and (is_final or attempts[vip.address] > 1) and self._is_missing(vip, claimed, deadline):
                    finish(vip, None, missing=f"{vip.address} can neither be claimed nor located: {error}")
                elif is_final:
                    finish(vip, error)
        for vip in list(waiting.values()):
            reason = abort_reason() or self._ledger.last_error(CLAIM, vip.address) or "other claims took all the time"
            finish(vip, CloudError(ErrorKind.RETRYABLE, reason))

    def _claim(self, vip: Vip, deadline: Deadline, abort_reason: Callable[[], str]) -> str:
        """Claim a VIP, wait until `locate` confirms that, and return a note for the log. Raises CloudError."""
        limit = Deadline(self._clock, min(self._script.timeout, deadline.remaining()))
        self._ledger.spend(CLAIM)
        self._script.run(CLAIM, vip, limit.remaining(), abort_reason)
        place, pause = self._ask(vip, deadline, abort_reason), _FIRST_PAUSE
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

    def _is_missing(self, vip: Vip, claimed: Vip, deadline: Deadline) -> bool:
        """Return whether the API works, but not for this VIP. Such a VIP must not keep its group from being served."""
        return (
            self._ask(vip, deadline).presence is Presence.UNKNOWN
            and self._ask(claimed, deadline).presence is Presence.HERE
        )

    def locate(self, vips: Sequence[Vip], deadline: Deadline) -> Dict[str, Location]:
        """Return each VIP's location by address. A reused answer agrees with this node's claims, so nothing moves."""
        return self._locate(vips, deadline, self._reusable(_DECISION_LEVEL, 0.0))

    def holders(self, vips: Sequence[Vip], seconds: float) -> Dict[str, Location]:
        """Return each VIP's location by address, leaving enough of the rate limit to the audits."""
        return self._locate(
            vips, Deadline(self._clock, seconds), self._reusable(_REPORT_LEVEL, _UNSETTLED_AGE), RESERVE
        )

    def facts(self) -> Dict[str, Any]:
        """Return the error of the latest claim. Only a real claim can show a wrong node ID, so doctor reports it."""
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
        held, found = claimed_addresses(self._state), {}
        for address, (age, owner) in self._ledger.answers().items():
            place = self._script.location(owner)
            is_settled = (place.presence is Presence.HERE) == (address in held)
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
                places[vip.address] = self._ask(vip, deadline)
            except OSError as error:
                places[vip.address] = unknown(f"the calls of the script cannot be counted: {error}")

        # A retry that succeeds in the first round ends the back-off of the other VIPs.
        for least in (0.0, half):
            due = self._ledger.due(LOCATE, [vip.address for vip in vips if vip.address not in places], reserve)
            if deadline.remaining() > least:
                # Wait a little longer than the calls, to get their own error messages.
                in_parallel(ask, [v for v in vips if v.address in due], Deadline(self._clock, deadline.remaining() + 1))
        limited = "not asked, to keep within cloudvip_command_rate_limit"
        return {
            vip.address: places.get(vip.address) or unknown(self._ledger.last_error(LOCATE, vip.address) or limited)
            for vip in vips
        }

    def _ask(self, vip: Vip, deadline: Deadline, abort_reason: Callable[[], str] = str) -> Location:
        """Run `locate` regardless of the rate limit, and record the call. Raises OSError."""
        self._ledger.spend(LOCATE)
        place = self._script.locate(vip, deadline.remaining(), abort_reason)
        if place.presence is Presence.UNKNOWN:
            self._ledger.record_failure(LOCATE, vip.address, place.detail)
        else:
            self._ledger.record_success(LOCATE, vip.address, place.owner)
        return place


def claimed_addresses(state: State) -> Set[str]:
    """Return the addresses of the VIPs in this node's complete claims."""
    claims = filter(None, map(state.claim, state.claimed_groups()))
    return {vip.address for claim in claims if claim.complete for vip in claim.vips}
