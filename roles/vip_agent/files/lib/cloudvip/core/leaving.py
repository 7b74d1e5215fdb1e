# SPDX-License-Identifier: GPL-3.0-or-later
"""When a holder with failed VIPs asks its peers, and gives its group up by the rule of base/failover.py."""

from typing import Sequence, Set

from cloudvip.base.failover import SILENT, TURN, successors
from cloudvip.base.fitness import Fitness
from cloudvip.base.model import Claim
from cloudvip.base.netdev import Interface, link_faults
from cloudvip.base.state import MTU_SET, OWN_FITNESS
from cloudvip.core.events import record_failure
from cloudvip.core.node import LocalNode
from cloudvip.core.reconcile import describe

# Seconds after a change of an MTU in which a lost link moves nothing: some drivers reset it, on one node after another.
_RESET_SECONDS = 10.0


def why_to_give_up(
    node: LocalNode, claim: Claim, interfaces: Sequence[Interface], known: Set[str], is_claim: bool = False
) -> str:
    """Return why the engine has to choose another node; empty if the group stays. known: see Turn.known_failed().

    The peers are asked when a VIP has just failed, and after each TURN that has served nothing. While a part is served,
    asking again would interrupt that part again, so the health service makes the later moves, as planned ones.
    """
    name, turn, now, addresses = claim.group, node.turn(claim.group), node.clock.monotonic(), claim.servable()
    failed, ask_at, tries = (
        turn.unserved(link_faults(interfaces, claim.vips), claim) & addresses,
        turn.ask_at(),
        turn.tries(),
    )
    serves_nothing, has_waited = bool(failed) and failed == addresses, ask_at is not None and now >= ask_at
    next_turn = now + TURN if serves_nothing else None
    if not failed or (failed <= known and not has_waited):
        turn.plan(next_turn and min(ask_at or next_turn, next_turn), tries * serves_nothing)
        return ""
    flaws, defects = (node.state.read(OWN_FITNESS) or {}).get(name, ((), ()))
    own = Fitness(flaws, unserved=(*failed, *defects), failed=tuple(failed))
    is_resetting = not is_claim and 0 <= now - (node.state.read(MTU_SET) or {}).get("at", now + 1) < _RESET_SECONDS
    peers = (
        None
        if is_resetting
        else node.ask_peers(name, lambda peer: bool(successors(own, {"": peer}, addresses)), serves_nothing)
    )
    names = successors(own, peers or {}, addresses, has_waited)
    # A claim that fails removes its addresses. A silent peer may be dead, so that try is left to the monitor.
    if peers is None or (is_claim and names and all(peers[each] is SILENT for each in names)):
        turn.plan(now, tries)
        return ""
    turn.store_failed(claim.failed())
    turn.plan(next_turn, (tries + bool(names)) * serves_nothing)
    if not names:
        return ""
    reason = f"{describe(claim.pending)}; {' or '.join(names)} may do better"
    # The other VIPs work, so they linger until the peer has them.
    record_failure(node.state, name, reason, lingers=True)
    return reason
