# SPDX-License-Identifier: GPL-3.0-or-later
"""When a holder with failed VIPs asks its peers, and gives its group up by the rule of base/failover.py."""

from typing import Dict, Optional, Sequence, Set

from cloudvip.base.failover import SILENT, TURN, successors
from cloudvip.base.fitness import Fitness
from cloudvip.base.model import Claim
from cloudvip.base.netdev import Interface, link_faults
from cloudvip.base.state import MTU_SET
from cloudvip.core.node import LocalNode
from cloudvip.core.reconcile import describe
from cloudvip.core.record import NEVER

# Seconds for which a holder that serves nothing keeps its group at least, unless the failure is new.
_PAUSE = 4.0
# Seconds after a change of an MTU in which a lost link moves nothing: some drivers reset it, on one node after another.
_RESET_SECONDS = 10.0


def why_to_give_up(
    node: LocalNode, claim: Claim, interfaces: Sequence[Interface], known: Set[str], is_claim: bool = False
) -> str:
    """Return why the engine has to choose another node; else empty. known: see GroupRecord.known_failed().

    The peers are asked when a VIP has just failed, and by each monitor while nothing is served. A silent one gets a try
    for each new failure and after each TURN. While a part is served, asking again would interrupt that part again, so
    the health service makes the later moves, as planned ones.
    """
    file, now, addresses = node.record(claim.group), node.clock.monotonic(), claim.servable()
    record = file.read()
    failed = record.unserved(claim, link_faults(interfaces, claim.vips)) & addresses
    serves_nothing, has_waited = bool(failed) and failed == addresses, NEVER < record.ask_at <= now
    is_due = bool(failed) and (has_waited or not failed <= known)
    turn_ends, last_turn = (now + TURN, record.last_turn) if serves_nothing else (NEVER, 0)
    if not is_due and record.ask_at > now:
        turn_ends = min(record.ask_at, turn_ends)
    if not (is_due or (serves_nothing and now >= turn_ends - TURN + _PAUSE)):
        file.change(ask_at=turn_ends, last_turn=last_turn)
        return ""
    hints = node.state.hints(claim.group)
    own = Fitness(hints.get("flaws", ()), unserved=(*failed, *hints.get("unserved", ())), failed=tuple(failed))
    peers = _ask(node, claim, own, serves_nothing) if is_claim or not _may_be_reset(node) else None
    eligible = {name: peer for name, peer in (peers or {}).items() if is_due or peer is not SILENT}
    names = successors(own, eligible, addresses, has_waited)
    # A claim that fails removes its addresses. A silent peer may be dead, so that try is left to the monitor.
    if peers is None or (is_claim and names and all(peers[name] is SILENT for name in names)):
        file.change(ask_at=now)
        return ""
    causes = {address: cause.value for address, cause in claim.failed().items()}
    file.change(failed=causes, ask_at=turn_ends, last_turn=last_turn)
    if not names:
        return ""
    reason = f"{describe(claim.pending)}; {' or '.join(names)} may do better"
    last_turn = 1 + max(last_turn, *(peer.last_turn for peer in peers.values())) if serves_nothing else 0
    # The other VIPs work, so they linger until the peer has them.
    file.change(trouble=reason, lingers=True, last_turn=last_turn)
    return reason


def _ask(node: LocalNode, claim: Claim, own: Fitness, is_urgent: bool) -> Optional[Dict[str, Fitness]]:
    return node.ask_peers(claim.group, lambda peer: bool(successors(own, {"": peer}, claim.servable())), is_urgent)


def _may_be_reset(node: LocalNode) -> bool:
    changed_at: float = (node.state.read(MTU_SET) or {}).get("at", NEVER)
    return 0 <= node.clock.monotonic() - changed_at < _RESET_SECONDS
