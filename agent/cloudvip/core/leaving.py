# SPDX-License-Identifier: GPL-3.0-or-later
"""Let the claim and the monitor give a group up when a VIP fails: collect the facts, compare, and store the result.

Giving up means that the operation fails, so that the engine elects another node. While a part of the group is served,
the peers are asked once for each new failure. If a peer becomes better later, the health service makes a planned move.
"""

from typing import AbstractSet, Optional, Sequence

from cloudvip.base.comparison import Comparison, Situation, compare
from cloudvip.base.config import ConfigError
from cloudvip.base.fitness import CHECKED, CLAIM_FAILED, NO_API, NO_LINK, SILENT, Fitness, Loss
from cloudvip.base.model import Claim
from cloudvip.base.netdev import Interface, link_faults
from cloudvip.base.state import MTU_SET
from cloudvip.core.losses import failed_causes, total_losses
from cloudvip.core.node import LocalNode
from cloudvip.core.reconcile import describe
from cloudvip.core.record import NEVER
from cloudvip.core.turns import Question, plan_question

# Seconds after a change of an MTU in which a lost link moves nothing: some drivers reset it, on one node after another.
_RESET_SECONDS = 10.0
# The timeout of the holder's own question to the API. With the wait for the peers, it has to fit into a monitor.
_API_SECONDS = 5.0


def why_to_give_up(
    node: LocalNode, claim: Claim, interfaces: Sequence[Interface], known: AbstractSet[str], is_claim: bool = False
) -> str:
    """Return why the engine has to choose another node; empty if the group stays. known: see known_failures()."""
    file = node.record(claim.group)
    now = node.clock.monotonic()
    situation = Situation({vip.address for vip in claim.vips}, _own_fitness(node, claim, interfaces), {})
    question = plan_question(situation, file.read(), known, now)
    file.change(ask_at=question.turn_ends_at, last_turn=question.last_turn)
    if not question.is_due:
        file.change(is_undecided=False)
        return ""

    situation = situation._replace(has_had_turn=question.has_had_turn, silent_peers_are_due=question.is_first)
    asked = _with_peers(node, claim.group, situation) if is_claim or not _may_be_reset(node) else None
    if asked is None:
        file.change(is_undecided=True)
        return ""

    comparison = compare(asked)
    leaves = bool(comparison.targets) and not comparison.is_voluntary
    # A claim that fails removes its addresses. A silent peer may be off, so the monitor makes that try.
    is_postponed = leaves and is_claim and all(asked.peers[name].check == SILENT for name in comparison.targets)
    file.change(failed=failed_causes(claim), is_undecided=is_postponed or comparison.is_pending)
    if leaves and not is_postponed:
        return _give_up(node, claim, asked, comparison, question)
    if question.is_news and not comparison.targets:
        node.log.warning(f"{claim.group} stays on this node: {comparison.reason}")
    return ""


def _own_fitness(node: LocalNode, claim: Claim, interfaces: Sequence[Interface]) -> Fitness:
    """Return what the health service last knew of this node, with the VIPs that are down now."""
    hints = node.state.hints(claim.group)
    known = frozenset(Loss(*fields) for fields in hints.get("losses", ()))
    without_link = link_faults(interfaces, claim.vips).keys()
    down = total_losses(claim, node.record(claim.group).read(), without_link, node.clock.monotonic())
    lasting = (loss for loss in known if loss.cause not in (NO_LINK, CLAIM_FAILED))
    return Fitness(tuple(flaw for flaw in hints.get("flaws", ()) if flaw != NO_API), losses=down.union(lasting))


def _with_peers(node: LocalNode, group: str, situation: Situation) -> Optional[Situation]:
    """Return the situation with the peers' answers, or None if they cannot be asked now."""
    peers = node.ask_peers(group, situation)
    if peers is None:
        return None
    situation = situation._replace(peers=peers)
    targets = compare(situation).targets
    needs_own_word = bool(targets) and not any(peers[name].check == CHECKED for name in targets)
    if needs_own_word and not situation.serves_nothing and not _reaches_api(node):
        return situation._replace(holder=situation.holder.with_flaw(NO_API))
    return situation


def _reaches_api(node: LocalNode) -> bool:
    # Lazy import: the monitor of a healthy group needs no cloud.
    from cloudvip.core.api import ApiState, ask_api

    try:
        # A refusal may concern only this node.
        return ask_api(node, node.config(), _API_SECONDS) is not ApiState.DOWN
    except ConfigError:
        return True


def _give_up(node: LocalNode, claim: Claim, situation: Situation, comparison: Comparison, question: Question) -> str:
    """Store what the release and the next holder have to know, and return the reason."""
    file = node.record(claim.group)
    reason = f"{describe(claim.pending)}; {comparison.reason}"
    # The other VIPs work, so they linger until the peer has them.
    file.change(trouble=reason, lingers=True)
    if situation.serves_nothing:
        file.change(last_turn=1 + max(question.last_turn, *(peer.last_turn for peer in situation.peers.values())))
    elif not comparison.is_return:
        file.change(offered_at=node.clock.monotonic())
    return reason


def _may_be_reset(node: LocalNode) -> bool:
    changed_at: float = (node.state.read(MTU_SET) or {}).get("at", NEVER)
    return 0 <= node.clock.monotonic() - changed_at < _RESET_SECONDS
