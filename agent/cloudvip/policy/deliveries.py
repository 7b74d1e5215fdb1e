# SPDX-License-Identifier: GPL-3.0-or-later
"""Find out from the peers whether the cloud still delivers a VIP to this node, for the time that its API is down.

A delivery is the cloud's confirmation that it sends some VIPs to a node. It lasts until another node claims them, so
their last holder can serve them again without the API. A delivery is known by its date, but the nodes' clocks may
differ, so the dates order nothing. Instead, each node publishes the peers' deliveries that its own has replaced.
"""

from typing import Dict, List, Mapping

from cloudvip.base.config import Config
from cloudvip.base.fitness import CLAIM_FAILED, NO_LINK
from cloudvip.core.mover import Mover
from cloudvip.engines.exchange import HealthMessage


def with_deliveries(
    mover: Mover, config: Config, own: HealthMessage, others: Mapping[str, HealthMessage]
) -> HealthMessage:
    """Forget the deliveries that the peers have replaced, and return this node's message with the remaining ones."""
    delivered_at: Dict[str, float] = {}
    supersedes: Dict[str, List[float]] = {}
    for group in config.groups:
        _forget_replaced(mover, group, others)
        _note_peers_deliveries(mover, group, others)
        record = mover.record(group).read()
        if not record.delivered:
            continue
        delivered_at[group] = record.delivered_at
        # A peer needs to hear only of the delivery that it still publishes.
        current = sorted(set(record.supersedes).intersection(record.known.values()))
        if current:
            supersedes[group] = current
    return own._replace(delivered_at=delivered_at, supersedes=supersedes)


def _forget_replaced(mover: Mover, group: str, others: Mapping[str, HealthMessage]) -> None:
    file = mover.record(group)
    record = file.read()
    for peer in others.values():
        if record.delivered_at in peer.supersedes.get(group, ()) and group in peer.fitness:
            # The VIPs that the peer could not claim still come here.
            not_taken = peer.fitness[group].addresses(NO_LINK, CLAIM_FAILED)
            file.forget_delivery(set(record.delivered) - not_taken, by_peer=True)


def _note_peers_deliveries(mover: Mover, group: str, others: Mapping[str, HealthMessage]) -> None:
    """Store each peer's latest delivery. If this node serves the group and that peer does not, it is replaced."""
    file = mover.record(group)
    record = file.read()
    claim = mover.state.held(group)
    is_serving = claim is not None and bool(set(record.delivered).difference(claim.pending))
    known = dict(record.known)
    replaced = set(record.supersedes)
    for name, peer in others.items():
        known[name] = peer.delivered_at.get(group, 0.0)
        has_replaced_ours = record.delivered_at in peer.supersedes.get(group, ())
        if known[name] and is_serving and group not in peer.held and not has_replaced_ours:
            replaced.add(known[name])
    if (known, replaced) != (record.known, set(record.supersedes)):
        file.change(known=known, supersedes=sorted(replaced))
