# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide when a holder with a failed VIP asks its peers, and what it does with their answers. No input or output.

- While a part of the group is served, the holder asks once for each new failure. If a peer becomes better later, the
  health service makes a planned move.
- While nothing is served, the holder asks at each monitor. A peer that has failed too gets the group only when the
  holder's turn is over. So a cluster that is broken everywhere does not move its group as fast as it can.
"""

from typing import AbstractSet, NamedTuple

from cloudvip.base.comparison import Comparison, Situation
from cloudvip.base.fitness import CLAIM_FAILED, NO_LINK, SILENT
from cloudvip.core.record import NEVER, Turns

# The length of a turn, in seconds.
TURN = 30.0
# Seconds at its beginning in which the holder asks only about a new failure.
_SETTLING = 4.0


class Question(NamedTuple):
    """Whether a holder asks its peers now.

    turns: the holder's Turns, as long as no answer has come. is_news: a VIP has just failed.
    has_had_turn, silent_peers_are_due: see Situation.
    """

    turns: Turns
    is_due: bool = False
    is_news: bool = False
    has_had_turn: bool = False
    silent_peers_are_due: bool = False


class Conclusion(NamedTuple):
    """What a holder does after a comparison, and its Turns from then on."""

    gives_up: bool
    turns: Turns


def plan_question(situation: Situation, turns: Turns, known: AbstractSet[str], now: float) -> Question:
    """Return whether to ask the peers. known: the addresses about whose failure they have been asked."""
    failed = situation.holder.addresses(NO_LINK, CLAIM_FAILED)
    is_news = not failed <= known
    lacks_conclusion = bool(failed) and (is_news or turns.is_undecided)
    if not (failed and situation.serves_nothing):
        without_turn = turns._replace(ends_at=NEVER, last=0, is_undecided=lacks_conclusion)
        return Question(without_turn, is_due=lacks_conclusion, is_news=is_news, silent_peers_are_due=lacks_conclusion)

    # Nothing is served. A new turn begins with a new failure, or when the last one has ended.
    has_had_turn = NEVER < turns.ends_at <= now
    goes_on = turns.ends_at > now and not is_news
    ends_at = turns.ends_at if goes_on else now + TURN
    has_settled = now >= ends_at - TURN + _SETTLING
    is_first = lacks_conclusion or has_had_turn
    is_due = is_first or has_settled
    in_turn = turns._replace(ends_at=ends_at, is_undecided=is_due)
    return Question(in_turn, is_due, is_news, has_had_turn, silent_peers_are_due=is_first)


def conclude(situation: Situation, comparison: Comparison, turns: Turns, is_claim: bool, now: float) -> Conclusion:
    """Return whether the holder gives its group up. A voluntary move is left to the health service."""
    if not comparison.targets or comparison.is_voluntary:
        return Conclusion(False, turns._replace(is_undecided=comparison.is_pending))
    if is_claim and all(situation.peers[name].check == SILENT for name in comparison.targets):
        # A claim that fails removes its addresses. A silent peer may be off, so the next monitor makes that try.
        return Conclusion(False, turns._replace(is_undecided=True))

    turns = turns._replace(is_undecided=False)
    if situation.serves_nothing:
        latest = max(turns.last, *(peer.last_turn for peer in situation.peers.values()))
        return Conclusion(True, turns._replace(last=latest + 1))
    return Conclusion(True, turns if comparison.is_return else turns._replace(offered_at=now))
