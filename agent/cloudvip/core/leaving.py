# SPDX-License-Identifier: GPL-3.0-or-later
"""Let the claim and the monitor give a group up when a VIP fails: collect the facts, compare, and store the result.

The decisions are those of turns.py and base/comparison.py. A claim that gets no VIP, or only some, succeeds with those
VIPs pending unless the group is given up. The monitor runs every 5 s, and the audit claims pending VIPs again.

Giving up means that the operation fails, so that the engine elects another node. If no other node is alive, nothing
moves and nothing is released: keepalived's holder waits for the adverts of a new master, and Pacemaker reports such a
peer as BARRED beforehand.
"""

from typing import AbstractSet, Optional, Sequence

from cloudvip.base.comparison import Situation, compare
from cloudvip.base.config import ConfigError
from cloudvip.base.fitness import CHECKED, CLAIM_FAILED, NO_API, NO_LINK, Fitness, Loss
from cloudvip.base.model import Claim
from cloudvip.base.netdev import Interface, link_faults
from cloudvip.base.state import MTU_SET
from cloudvip.core.losses import failed_causes, total_losses
from cloudvip.core.node import LocalNode
from cloudvip.core.reconcile import describe
from cloudvip.core.record import NEVER, Release, Turns
from cloudvip.core.turns import Question, conclude, plan_question

# Seconds after a change of an MTU in which a lost link moves nothing: some drivers reset it, on one node after another.
_RESET_SECONDS = 10.0
# The timeout of the holder's own question to the API. With the wait for the peers, it has to fit into a monitor.
_API_SECONDS = 5.0


def why_to_give_up(
    node: LocalNode, claim: Claim, interfaces: Sequence[Interface], known: AbstractSet[str], is_claim: bool = False
) -> str:
    """Return why the engine has to choose another node; empty if the group stays.

    known: the addresses about whose failure the peers have been asked. is_claim: the caller is a claim, not a monitor.
    """
    file = node.record(claim.group)
    situation = Situation({vip.address for vip in claim.vips}, _own_fitness(node, claim, interfaces), {})
    question = plan_question(situation, file.read().turns, known, node.clock.monotonic())
    file.update(Turns, lambda _before: question.turns)
    if not question.is_due or (_may_be_reset(node) and not is_claim):
        return ""

    asked = _ask_peers(node, claim.group, situation, question)
    if asked is None:
        return ""
    comparison = compare(asked)
    gives_up, turns = conclude(asked, comparison, file.read().turns, is_claim, node.clock.monotonic())
    file.update(Turns, lambda _before: turns._replace(failed=failed_causes(claim)))
    if not gives_up:
        if question.is_news and not comparison.targets:
            node.log.warning(f"{claim.group} stays on this node: {comparison.reason}")
        return ""

    reason = f"{describe(claim.pending)}; {comparison.reason}"
    # The other VIPs work, so they linger until the peer has them.
    file.change(Release, trouble=reason, lingers=True)
    return reason


def _own_fitness(node: LocalNode, claim: Claim, interfaces: Sequence[Interface]) -> Fitness:
    """Return what the health service last knew of this node, with the VIPs that are down now."""
    hints = node.state.hints(claim.group)
    known = frozenset(Loss(*fields) for fields in hints.get("losses", ()))
    without_link = link_faults(interfaces, claim.vips).keys()
    down = total_losses(claim, node.record(claim.group).read(), without_link, node.clock.monotonic())
    lasting = (loss for loss in known if loss.cause not in (NO_LINK, CLAIM_FAILED))
    return Fitness(tuple(flaw for flaw in hints.get("flaws", ()) if flaw != NO_API), losses=down.union(lasting))


def _ask_peers(node: LocalNode, group: str, situation: Situation, question: Question) -> Optional[Situation]:
    """Return the situation with the peers' answers, or None if they cannot be asked now."""
    situation = situation._replace(
        has_had_turn=question.has_had_turn, silent_peers_are_due=question.silent_peers_are_due
    )
    peers = node.ask_peers(group, situation)
    if peers is None:
        return None
    situation = situation._replace(peers=peers)
    if _rests_on_own_api(situation) and not _reaches_api(node):
        return situation._replace(holder=situation.holder.with_flaw(NO_API))
    return situation


def _rests_on_own_api(situation: Situation) -> bool:
    """Return whether served VIPs would go to peers of which none has said that it reaches the cloud's API."""
    checks = [situation.peers[name].check for name in compare(situation).targets]
    return bool(checks) and CHECKED not in checks and not situation.serves_nothing


def _reaches_api(node: LocalNode) -> bool:
    # Lazy import: the monitor of a healthy group needs no cloud.
    from cloudvip.core.api import ApiState, ask_api

    try:
        # A refusal may concern only this node.
        return ask_api(node, node.config(), _API_SECONDS) is not ApiState.DOWN
    except ConfigError:
        return True


def _may_be_reset(node: LocalNode) -> bool:
    """Return whether an MTU has just changed, so that a lost link may be only a reset by its driver."""
    changed_at: float = (node.state.read(MTU_SET) or {}).get("at", NEVER)
    return 0 <= node.clock.monotonic() - changed_at < _RESET_SECONDS
