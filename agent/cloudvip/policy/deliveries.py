# SPDX-License-Identifier: GPL-3.0-or-later
"""Find out from the peers whether the cloud still delivers a VIP to this node, for the time that its API is down.

A delivery is the cloud's confirmation that it sends some VIPs to a node. It lasts until another node claims them, so
their last holder can serve them again without the API. A delivery is known by its date, but the nodes' clocks may
differ, so the dates order nothing. Instead, each node publishes the peers' deliveries that its own has replaced.
"""

from functools import partial
from typing import Dict, List, Mapping, Optional

from cloudvip.base.config import Config
from cloudvip.base.fitness import CLAIM_FAILED, NO_LINK
from cloudvip.base.model import Claim
from cloudvip.core.mover import Mover
from cloudvip.core.record import Delivery
from cloudvip.engines.exchange import HealthMessage


def with_deliveries(
    mover: Mover, config: Config, own: HealthMessage, others: Mapping[str, HealthMessage]
) -> HealthMessage:
    """Forget the deliveries that the peers have replaced, and return this node's message with the remaining ones."""
    delivered_at: Dict[str, float] = {}
    supersedes: Dict[str, List[float]] = {}
    for group in config.groups:
        after_news = partial(_after_news, group=group, claim=mover.state.held(group), others=others)
        mover.record(group).update(Delivery, after_news)
        delivery = mover.record(group).read().delivery
        if not delivery.addresses:
            continue
        delivered_at[group] = delivery.date
        # A peer needs to hear only of the delivery that it still publishes.
        current = sorted(set(delivery.supersedes).intersection(delivery.of_peers.values()))
        if current:
            supersedes[group] = current
    return own._replace(delivered_at=delivered_at, supersedes=supersedes)


def _after_news(
    delivery: Delivery, group: str, claim: Optional[Claim], others: Mapping[str, HealthMessage]
) -> Delivery:
    """Return this node's delivery of a group after the peers' messages. claim: None on a standby."""
    rivals = {name for name, peer in others.items() if delivery.date in peer.supersedes.get(group, ())}
    for name in rivals:
        if group in others[name].fitness:
            # The VIPs that the peer could not claim still come here.
            not_taken = others[name].fitness[group].addresses(NO_LINK, CLAIM_FAILED)
            delivery = delivery.without(set(delivery.addresses) - not_taken, by_peer=True)

    dates = {name: peer.delivered_at.get(group, 0.0) for name, peer in others.items()}
    replaced = set(delivery.supersedes)
    if claim and set(delivery.addresses).difference(claim.pending):
        # This node serves the group, so its delivery has replaced those of the standbys.
        standbys = (name for name, peer in others.items() if group not in peer.held and name not in rivals)
        replaced.update(dates[name] for name in standbys if dates[name])
    return delivery._replace(of_peers={**delivery.of_peers, **dates}, supersedes=sorted(replaced))
