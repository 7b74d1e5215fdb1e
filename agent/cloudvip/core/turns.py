# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide when a holder with a failed VIP asks its peers. No input or output.

A turn is the time for which a holder that serves nothing keeps trying, before a peer that has failed too gets the group
again. The turns keep a cluster that is broken everywhere from moving its group as fast as it can.
"""

from typing import AbstractSet, NamedTuple

from cloudvip.base.comparison import Situation
from cloudvip.base.fitness import CLAIM_FAILED, NO_LINK
from cloudvip.core.record import NEVER, GroupRecord

# Seconds: the length of a turn, and the time at its beginning in which the holder asks only about a new failure.
TURN = 30.0
_SETTLING = 4.0


class Question(NamedTuple):
    """Whether a holder asks its peers now, and the state of its turn.

    is_news: a VIP has just failed. has_had_turn: a turn has just ended.
    is_first: no comparison has come to a result for this failure or turn.
    turn_ends_at: a monotonic time; NEVER while a part of the group is served. last_turn: see Fitness.
    """

    is_due: bool = False
    is_news: bool = False
    is_first: bool = False
    has_had_turn: bool = False
    turn_ends_at: float = NEVER
    last_turn: int = 0


def plan_question(situation: Situation, record: GroupRecord, known: AbstractSet[str], now: float) -> Question:
    """Return whether to ask the peers. known: the addresses about whose failure they have been asked."""
    failed = situation.holder.addresses(NO_LINK, CLAIM_FAILED)
    if not failed:
        return Question()
    is_news = not failed <= known
    if not situation.serves_nothing:
        is_first = is_news or record.is_undecided
        return Question(is_due=is_first, is_news=is_news, is_first=is_first)

    has_had_turn = NEVER < record.ask_at <= now
    goes_on = record.ask_at > now and not is_news
    turn_ends_at = record.ask_at if goes_on else now + TURN
    turn_began_at = turn_ends_at - TURN
    is_first = is_news or has_had_turn or record.is_undecided
    is_due = is_first or now - turn_began_at >= _SETTLING
    return Question(is_due, is_news, is_first, has_had_turn, turn_ends_at, record.last_turn)
