# SPDX-License-Identifier: GPL-3.0-or-later
"""Ask the peers for their present fitness when a VIP has failed, and wait only for answers that could matter."""

import contextlib
from typing import Callable, Dict, Optional

from cloudvip.base.clock import Deadline
from cloudvip.base.comparison import Situation, compare
from cloudvip.base.config import Config, ConfigError
from cloudvip.base.fitness import CHECKING, OLDER, SILENT, SILENT_PEER, UNCHECKED, Fitness
from cloudvip.base.process import ProcessError
from cloudvip.core.mover import Mover
from cloudvip.core.peer_generations import outdated_peers
from cloudvip.engines.exchange import HealthExchange

# Seconds for which the holder waits for a takeover check that has begun. A later result counts at its next monitor.
_CHECK_SECONDS = 5.0


def ask_peers(
    mover: Mover, exchange_of: Callable[[Mover, Config], HealthExchange], group: str, situation: Situation
) -> Optional[Dict[str, Fitness]]:
    """Return each peer's fitness for a group. After an error, a holder that serves a part gets None, and asks again."""
    try:
        config = mover.config()
        with contextlib.closing(exchange_of(mover, config)) as exchange:
            return _collect(mover, config, exchange, group, situation)
    except (ConfigError, ProcessError, OSError) as error:
        mover.log.warning(f"{group}: cannot ask the other nodes whether they could serve this group better: {error}")
        return {"a peer": SILENT_PEER} if situation.serves_nothing else None


def _collect(
    mover: Mover, config: Config, exchange: HealthExchange, group: str, situation: Situation
) -> Dict[str, Fitness]:
    is_urgent = situation.serves_nothing
    outdated = outdated_peers(mover, config)
    # While nothing is served, a try costs nothing, and is as quick as a check.
    requested_ago = 0.0 if is_urgent else exchange.request_takeover_check()
    reactions = Deadline(mover.clock, exchange.reaction_seconds(is_urgent, requested_ago))
    results = Deadline(mover.clock, _CHECK_SECONDS)
    peers: Dict[str, Fitness] = {}
    for answers in exchange.answers(group, is_urgent):
        # A silent peer has the configuration that it has last reported.
        peers = {
            name: peer.with_flaw(OLDER) if _is_outdated(peer, name in outdated) else peer
            for name, peer in answers.items()
        }
        asked = situation._replace(peers=peers)
        awaits_reaction = reactions.remaining() > 0 and _awaits_reaction(asked, exchange.answers_on_request)
        awaits_result = results.remaining() > 0 and _awaits_result(asked)
        if not (awaits_reaction or awaits_result):
            break
    return peers


def _is_outdated(peer: Fitness, was_outdated: bool) -> bool:
    return peer.check == SILENT and was_outdated


def _awaits_reaction(situation: Situation, silent_may_answer: bool) -> bool:
    """Return whether the result rests on a peer that has not begun its takeover check, or may still answer."""
    targets = [situation.peers[name].check for name in compare(situation).targets]
    if UNCHECKED in targets and not situation.serves_nothing:
        return True
    has_answered = any(check != SILENT for check in targets)
    return silent_may_answer and not has_answered and any(peer.check == SILENT for peer in situation.peers.values())


def _awaits_result(situation: Situation) -> bool:
    """Return whether no peer is known to be better, but one that may be is still at its takeover check."""
    comparison = compare(situation)
    if any(situation.peers[name].check != SILENT for name in comparison.targets):
        return False
    return any(
        each.may_pass and situation.peers[name].check == CHECKING for name, each in comparison.objections.items()
    )
