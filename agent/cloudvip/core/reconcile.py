# SPDX-License-Identifier: GPL-3.0-or-later
"""Try to serve some VIPs of a group, each by itself. A claim, a changed configuration and an audit all do that here."""

from typing import TYPE_CHECKING, Any, Dict, Iterable, List, NamedTuple, Optional, Sequence

from cloudvip.base import crash
from cloudvip.base.clock import Deadline
from cloudvip.base.config import Config, ConfigError
from cloudvip.base.errors import AbortReason, CloudError, ErrorKind
from cloudvip.base.model import Cause, Claim, Group, Pending, Vip
from cloudvip.base.netdev import Interface, link_faults
from cloudvip.core.events import MISSING, record_loss, record_restored
from cloudvip.core.losses import failed_causes, failed_claims
from cloudvip.core.node import LocalNode
from cloudvip.core.record import Turns
from cloudvip.core.release import removable

if TYPE_CHECKING:
    from cloudvip.clouds.driver import AssignResult

# Seconds for which the cloud is asked while no VIP arrives. The VIPs are then pending, and another node may try.
PATIENCE = 15.0
# The same if the cloud has last delivered all of them to this node. Only the group's services wait for its answer.
_SHORT_PATIENCE = 5.0
# The same in a holder's later attempts. After an attempt without an answer, a single call may take all of its patience.
LONG_CALL = 20.0

# By address, why a VIP is pending; None for one that is served.
Results = Dict[str, Optional[Pending]]


class Work(NamedTuple):
    """One operation under the group's lock. fields: those of its log line."""

    deadline: Deadline
    abort_reason: AbortReason
    fields: Dict[str, Any]
    patience: float = PATIENCE
    is_retry: bool = False


def reconcile(
    node: LocalNode, config: Config, name: str, vips: Sequence[Vip], interfaces: Sequence[Interface], work: Work
) -> Results:
    """Add VIPs of the group `name` to the interfaces while the cloud assigns them, and return their results.

    interfaces: the result of Netdev.read(). Raises NetdevError.
    """
    record = node.record(name).read()
    began = node.clock.monotonic()
    faults = link_faults(interfaces, vips)
    results: Dict[str, AssignResult] = {}
    # A VIP without a link stays where it is in the cloud, where its last holder may still forward.
    asked = [vip for vip in vips if vip.address not in faults]
    delivered = set(record.delivery.addresses)
    is_delivered = delivered.issuperset(vip.address for vip in asked)
    patience = config.pace("claim_timeout", _SHORT_PATIENCE if is_delivered and not work.is_retry else work.patience)
    crashes: List[str] = []

    def assign() -> None:
        _assign(node, config, asked, work._replace(patience=patience), bool(record.turns.unanswered), results)
        work.fields["cloud_ms"] = node.milliseconds(began)

    calls = crash.start_thread(assign, crashes.append) if asked else None
    try:
        faults.update(node.netdev.add(interfaces, vips))
        work.fields["interfaces_ms"] = node.milliseconds(began)
    finally:
        if calls:
            calls.join()
    _log_calls(list(results.values()), work.fields)
    node.record(name).store_delivery({address for address, result in results.items() if not result.error})
    unasked = Pending(Cause.NO_ANSWER, "not claimed: no time was left to ask the cloud")
    tried: Results = {vip.address: Pending(Cause.REFUSED, crashes[0]) if crashes else unasked for vip in asked}
    tried.update((address, _pending(result, address in delivered)) for address, result in results.items())
    tried.update(faults)
    return tried


def _assign(
    node: LocalNode,
    config: Config,
    vips: Sequence[Vip],
    work: Work,
    is_slow: bool,
    results: Dict[str, "AssignResult"],
) -> None:
    """Have the cloud deliver the VIPs here. Go on until the deadline only while some arrive within the patience."""

    def attempt_failed(error: str) -> None:
        if "first_error" not in work.fields and not work.abort_reason():
            work.fields["first_error"] = error
            node.log.warning(f"an attempt to claim has failed: {error}")

    try:
        driver = node.cloud(config)
        driver.attempt_failed = attempt_failed
        patience = work.patience
        driver.call_seconds = max(driver.call_seconds, min(patience, LONG_CALL) * is_slow)
        while vips and work.deadline.remaining() > 0:
            deadline = Deadline(node.clock, min(patience, work.deadline.remaining()))
            for result in driver.assign(vips, deadline, work.abort_reason):
                results[result.vip.address] = result
            errors = [(vip, results[vip.address].error) for vip in vips]
            has_progressed = not all(error for _vip, error in errors)
            vips = [vip for vip, error in errors if has_progressed and error and error.kind is ErrorKind.RETRYABLE]
    except (ConfigError, OSError) as error:
        from cloudvip.clouds.driver import AssignResult

        for vip in vips:
            results.setdefault(vip.address, AssignResult(vip, 0.0, 0, "", CloudError(ErrorKind.FATAL, str(error))))


def _log_calls(results: Sequence["AssignResult"], fields: Dict[str, Any]) -> None:
    fields["retries"] = sum(max(0, result.attempts - 1) for result in results) or ""
    # Log only one retried error: fifty rate-limited calls would fill the line with the same text.
    fields["retried"] = next((result.retried for result in results if result.retried), "")
    fields["requests"] = ",".join(result.request_id for result in results if result.request_id)
    fields["note"] = "; ".join(result.note for result in results if result.note)


def _pending(result: "AssignResult", was_delivered: bool) -> Optional[Pending]:
    if result.error is None:
        return Pending(Cause.MISSING, result.missing) if result.missing else None
    cause = Cause.NO_ANSWER if result.error.kind is ErrorKind.RETRYABLE else Cause.REFUSED
    return Pending(
        cause, f"{'not confirmed, but it was here last' if was_delivered else 'not claimed'}: {result.error}"
    )


def updated(held: Optional[Claim], group: Group, results: Results, now: float) -> Claim:
    """Return the claim of `group` after these results. Its other VIPs stay as they are in the claim `held`."""
    before = held or Claim(group.name, "", True, (), {}, {})
    known = {vip.address: vip for vip in before.vips}
    pending = {}
    since = {}
    for vip in group.vips:
        old = before.pending.get(vip.address)
        new = results.get(vip.address, old)
        is_new = vip.address not in known or (old and old.cause is Cause.NEW)
        if new:
            is_added = held and is_new and new.cause is not Cause.MISSING
            pending[vip.address] = new._replace(cause=Cause.NEW) if is_added else new
        has_arrived = (old and not new) or not vip.is_same(known.get(vip.address))
        since[vip.address] = now if has_arrived else before.since.get(vip.address, now)
    return Claim(group.name, group.revision, True, group.vips, pending, since, before.held_since())


def commit(node: LocalNode, claim: Claim) -> int:
    """Store a claim, and return how many VIPs of the previous one it has removed. Raises NetdevError and OSError."""
    name = claim.group
    before = node.state.claim(claim.group)
    addresses = {vip.address for vip in claim.vips}
    # Remove the addresses first. Until the new claim is written, the old one lists them for a release.
    claimed_before = before.vips if before else ()
    dropped = [vip for vip in claimed_before if vip.address not in addresses]
    dropped = list(removable(node, name, dropped)) if dropped else []
    if dropped:
        node.netdev.remove(node.netdev.read(), dropped)
    node.state.write_claim(claim)
    file = node.record(name)
    record = file.read()
    # A link's state is read afresh, so only the other failures stand until a success.
    failed = failed_claims(claim, record)
    # An audit does not ask the peers about a new failure, so the next monitor has to.
    is_new = not failed <= failed_claims(None, record)
    file.change(Turns, failed=failed_causes(claim), is_undecided=is_new or record.turns.is_undecided)
    is_transient = record.last_claim.is_transient and bool(failed) and failed <= file.read().turns.unanswered
    problem = describe({address: claim.pending[address] for address in failed})
    file.store_claim(problem, is_transient, renew=not (before and before.complete))
    return len(dropped)


def describe(pending: Dict[str, Pending]) -> str:
    """Name the pending VIPs with their reasons. A reason that several VIPs share stands once."""
    addresses: Dict[str, List[str]] = {}
    for address, each in sorted(pending.items()):
        addresses.setdefault(each.reason, []).append(address)
    return "; ".join(f"{', '.join(a)} {'are' if a[1:] else 'is'} pending: {reason}" for reason, a in addresses.items())


def record_pending(node: LocalNode, claim: Claim, tried: Iterable[str]) -> None:
    """Queue the events of the VIPs that have become pending, and of those among `tried` that are served again."""
    reasons = {address: each.reason for address, each in claim.pending.items()}
    record_loss(node.state, node.clock, MISSING, claim.group, reasons)
    record_restored(node.state, node.clock, claim.group, (address for address in tried if address not in reasons))
