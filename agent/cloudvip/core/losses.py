# SPDX-License-Identifier: GPL-3.0-or-later
"""Derive the VIPs that this node cannot serve at all, from its links, its claim and its memory of the last one."""

from typing import AbstractSet, Dict, FrozenSet, Optional, Set

from cloudvip.base.fitness import CLAIM_FAILED, NO_LINK, NO_NODE_SERVES, Loss, losses_of
from cloudvip.base.model import Cause, Claim
from cloudvip.core.record import GroupRecord

# Seconds after its release for which a standby's failed claim of a VIP counts as a loss.
REMEMBERED = 600.0


def total_losses(
    claim: Optional[Claim], record: GroupRecord, without_link: AbstractSet[str], now: float
) -> FrozenSet[Loss]:
    """Return the losses of a group's VIPs that are down here. claim: None on a standby. now: the monotonic time."""
    if claim is None:
        failed = set() if has_expired_failure(record, now) else failed_claims(None, record)
        return losses_of(without_link, NO_LINK) | losses_of(failed, CLAIM_FAILED)
    beyond_help = {address for address, each in claim.pending.items() if each.is_beyond_help}
    return (
        losses_of(beyond_help, NO_NODE_SERVES)
        | losses_of(without_link - beyond_help, NO_LINK)
        | losses_of(failed_claims(claim, record) - beyond_help, CLAIM_FAILED)
    )


def failed_causes(claim: Claim) -> Dict[str, str]:
    """Return Claim.failed() as Turns.failed."""
    return {address: cause.value for address, cause in claim.failed().items()}


def failed_claims(claim: Optional[Claim], record: GroupRecord) -> Set[str]:
    """Return the addresses that the cloud or the kernel has not given to this node, in `claim` or else in its last."""
    causes = failed_causes(claim) if claim else record.turns.failed
    of_cloud = {address for address, cause in causes.items() if cause in (Cause.REFUSED.value, Cause.NO_ANSWER.value)}
    of_kernel = {address for address, cause in causes.items() if cause == Cause.ADDRESS.value}
    # The cloud goes on delivering a VIP to its last holder, whatever it has answered since, unless an audit has
    # found it elsewhere or unassigned.
    return of_cloud.difference(record.delivery.addresses) | of_kernel


def has_expired_failure(record: GroupRecord, now: float) -> bool:
    """Return whether this standby's last claim has failed for some VIP, more than REMEMBERED seconds ago."""
    return now - record.release.last_at > REMEMBERED and bool(failed_claims(None, record))


def known_failures(record: GroupRecord, is_held: bool, now: float) -> Set[str]:
    """Return the addresses whose failure on this node is no news, because the peers have been asked about it."""
    without_link = record.turns.failed_with(Cause.LINK)
    is_forgotten = not is_held and has_expired_failure(record, now)
    return without_link if is_forgotten else without_link | failed_claims(None, record)
