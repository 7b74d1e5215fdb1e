# SPDX-License-Identifier: GPL-3.0-or-later
"""When a holder with failed VIPs asks its peers, and gives its group up by the rule of base/failover.py."""

from typing import Sequence, Set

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
    """Return why the engine has to choose another node; empty if the group stays. known: see Record.known_failed().

    The peers are asked when a VIP has just failed, and by each monitor while nothing is served. A silent one gets a try
    for each new failure and after each TURN. While a part is served, asking again would interrupt that part again, so
    the health service makes the later moves, as planned ones.
    """
    name, now, addresses = claim.group, node.clock.monotonic(), claim.servable()
    file = node.record(name)
    record = file.read()
    failed = record.unserved(claim, link_faults(interfaces, claim.vips)) & addresses
    serves_nothing, has_waited = bool(failed) and failed == addresses, NEVER < record.ask_at <= now
    next_turn, last_turn = (now + TURN, record.last_turn) if serves_nothing else (NEVER, 0)
    is_due = has_waited or not failed <= known
    if not is_due:
        next_turn = min(record.ask_at, next_turn) if record.ask_at > now else next_turn
    if not failed or not (is_due or (serves_nothing and now >= next_turn - TURN + _PAUSE)):
        file.change(ask_at=next_turn, last_turn=last_turn)
        return ""
    hints, mtu_age = node.state.hints(name), now - (node.state.read(MTU_SET) or {}).get("at", NEVER)
    own = Fitness(hints.get("flaws", ()), unserved=(*failed, *hints.get("unserved", ())), failed=tuple(failed))
    peers = None
    if is_claim or not 0 <= mtu_age < _RESET_SECONDS:
        peers = node.ask_peers(name, lambda peer: bool(successors(own, {"": peer}, addresses)), serves_nothing)
    asked = {peer: fitness for peer, fitness in (peers or {}).items() if is_due or fitness is not SILENT}
    names = successors(own, asked, addresses, has_waited)
    # A claim that fails removes its addresses. A silent peer may be dead, so that try is left to the monitor.
    if peers is None or (is_claim and names and all(asked[each] is SILENT for each in names)):
        file.change(ask_at=now)
        return ""
    causes = {address: cause.value for address, cause in claim.failed().items()}
    if names and serves_nothing:
        last_turn = 1 + max(last_turn, *(peer.last_turn for peer in peers.values()))
    file.change(failed=causes, ask_at=next_turn, last_turn=last_turn)
    if not names:
        return ""
    reason = f"{describe(claim.pending)}; {' or '.join(names)} may do better"
    # The other VIPs work, so they linger until the peer has them.
    file.change(trouble=reason, lingers=True)
    return reason
