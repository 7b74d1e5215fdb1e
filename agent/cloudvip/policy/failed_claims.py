# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide what a standby goes on remembering of the VIPs that have failed there.

The memory has one purpose: a defect of all nodes must give each of them one try, and not move the group for ever.
"""

from typing import Dict, Iterator, Mapping

from cloudvip.base.comparison import Situation, compare
from cloudvip.base.config import Config
from cloudvip.base.fitness import NO_LINK, Fitness, losses_of
from cloudvip.base.model import Cause
from cloudvip.core.api import ApiState
from cloudvip.core.mover import Mover
from cloudvip.core.record import NEVER, Turns
from cloudvip.engines.exchange import HealthMessage

# Seconds after a release in which a peer's cached message may date from before it, and name the former holder.
_CACHED = 10.0


def forget_needless_failures(
    mover: Mover, config: Config, own: HealthMessage, others: Mapping[str, HealthMessage]
) -> None:
    """Forget this standby's failed claims of a group, unless only they keep its holder from leaving for this node."""
    for group, fitness in own.fitness.items():
        file = mover.record(group)
        record = file.read()
        has_just_released = 0 <= mover.clock.monotonic() - record.release.last_at < _CACHED
        if not record.turns.failed or has_just_released or mover.state.has_claim(group):
            continue
        without_link = fitness.addresses(NO_LINK)
        without_memory = Fitness(losses=losses_of(without_link, NO_LINK), has_just_left=fitness.has_just_left)
        vips = {vip.address for vip in config.groups[group].vips}
        situations = (
            Situation(vips, holder, {config.node: without_memory}) for holder in _settled_holders(group, others)
        )
        if any(not compare(situation).targets for situation in situations):
            kept = {address: cause for address, cause in record.turns.failed.items() if address in without_link}
            file.change(Turns, failed=kept, ends_at=NEVER, last=0)


def _settled_holders(group: str, others: Mapping[str, HealthMessage]) -> Iterator[Fitness]:
    """Yield the fitness of each peer that has claimed the group and started its services."""
    for peer in others.values():
        if group in peer.held and group in peer.fitness and group not in peer.starting:
            yield peer.fitness[group]


def unanswered_claims(mover: Mover, config: Config) -> Dict[str, float]:
    """Return the date of each released group's last claim, if the API has not answered it."""
    records = {group: mover.record(group).read() for group in config.groups if not mover.state.has_claim(group)}
    return {group: record.last_claim.date for group, record in records.items() if record.turns.unanswered}


def settle_unanswered(mover: Mover, claims: Mapping[str, float], api: ApiState) -> None:
    """Tell an outage, which says nothing against this node, from an API that answers all but this node's claims.

    claims: the result of unanswered_claims() before the API was asked.
    """
    for group, date in claims.items():
        file = mover.record(group)
        record = file.read()
        last_claim = record.last_claim
        turns = record.turns
        if mover.state.has_claim(group) or last_claim.date != date:
            continue
        if api is ApiState.DOWN:
            if last_claim.problem:
                file.store_claim(last_claim.problem, is_transient=True, renew=False)
        elif last_claim.is_transient:
            # The outage is over.
            unanswered = turns.unanswered
            file.forget_failure({each: cause for each, cause in turns.failed.items() if each not in unanswered})
        else:
            # The API answers questions, so it was only this node's claim that got no answer.
            file.change(Turns, failed={**turns.failed, **dict.fromkeys(turns.unanswered, Cause.REFUSED.value)})
