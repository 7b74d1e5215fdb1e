# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide whether a standby is the last choice: the engine elects it only if no other is left. No input or output.

A holder that gives its group up cannot name the next one, and a dead holder names nobody. So each standby makes the
holder's comparison too, and steps back unless it is among the best.
"""

from typing import AbstractSet, Mapping, NamedTuple

from cloudvip.base.comparison import Situation, compare, serves_more
from cloudvip.base.fitness import (
    BEHIND,
    CHECKING,
    DEGRADED,
    FAILED,
    NO_API,
    SILENT_PEER,
    SUSPECT,
    UNABLE,
    UNCERTAIN,
    UNPROVEN,
    UNSYNCED,
    UNTRIED,
    Fitness,
)

# The flaws that make a standby the last choice while the holder has no reason to leave.
_LAST_CHOICE = (*UNABLE, DEGRADED, UNTRIED, UNSYNCED, FAILED, SUSPECT, NO_API)
# Further ones during a planned move, which has rejected the standby for them.
_REJECTED_IN_MOVE = (BEHIND, UNCERTAIN)


class Election(NamedTuple):
    """One group, as the standby `node` sees it.

    holder: a fit node if none is known. standbys: those that answer, including `node`. silent: the other peers.
    starting: the holder is still claiming the group or starting its services, and may fail at any moment.
    is_in_move: a planned move is under way, with an engine that cannot be given a target.
    """

    node: str
    vips: AbstractSet[str]
    holder: Fitness
    standbys: Mapping[str, Fitness]
    silent: AbstractSet[str] = frozenset()
    has_holder: bool = True
    starting: bool = False
    is_in_move: bool = False
    was_last_choice: bool = False


def is_last_choice(election: Election) -> bool:
    own = election.standbys[election.node]
    if election.is_in_move and own.has(*_REJECTED_IN_MOVE):
        return True
    best = compare(_situation(election)).best
    if best:
        return election.node not in best
    return _is_last_by_flaws(election)


def _situation(election: Election) -> Situation:
    situation = Situation(election.vips, election.holder, election.standbys, has_had_turn=True)
    # A silent node gets its turn only if the standbys that answer step back for it. It may be off, so they do that only
    # in every other turn: in those with an even number.
    if situation.serves_nothing and election.holder.last_turn % 2 == 0:
        return situation._replace(peers={**dict.fromkeys(election.silent, SILENT_PEER), **election.standbys})
    return situation


def _is_last_by_flaws(election: Election) -> bool:
    """Return whether the standby should be the last choice in case the holder dies."""
    own = election.standbys[election.node]
    rivals = [fitness for name, fitness in election.standbys.items() if name != election.node]
    others = [*rivals, election.holder] if election.has_holder else rivals
    settled = rivals if election.starting else others
    # Whatever its check will show, a standby is a better choice than rivals that are known to be unable.
    has_only_unable_rivals = bool(rivals) and all(rival.has(*UNABLE) for rival in rivals)
    if own.check == CHECKING and not has_only_unable_rivals:
        return True
    if settled and all(serves_more(own, other) for other in settled):
        return False
    if own.has(*_LAST_CHOICE) or (own.last_turn and election.holder.defects):
        return True
    if own.has(UNPROVEN):
        # If all of several other nodes are flawed too, an old failure must not keep this one from getting its turn.
        return len(others) <= 1 or not all(other.has(UNPROVEN, *_LAST_CHOICE) for other in others)
    # A probe that has timed out changes nothing.
    return election.was_last_choice and own.has(UNCERTAIN)
