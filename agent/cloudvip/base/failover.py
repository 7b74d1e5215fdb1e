# SPDX-License-Identifier: GPL-3.0-or-later
"""The rule by which a holder with failed VIPs leaves, for the claim, the monitor and the health service.

Fresh facts rule a peer out, memories and lesser defects put it last, and silence does neither. No input or output.
"""

from typing import AbstractSet, List, Mapping

from cloudvip.base.fitness import BARRED, Fitness

# Seconds for which a holder that serves nothing keeps trying before a peer that has failed too gets another turn.
TURN = 30.0
# The fitness of a peer that does not report one. It is like a fit one, but may be dead.
SILENT = Fitness(reason="it does not answer")


def successors(
    holder: Fitness, peers: Mapping[str, Fitness], addresses: AbstractSet[str], has_waited: bool = False
) -> List[str]:
    """Return the peers to which the holder should leave its group, the best first.

    addresses: those of the VIPs that count. has_waited: the holder has had its TURN.
    """
    failed = addresses & set(holder.failed)

    def may_help(peer: Fitness) -> bool:
        if peer.has(BARRED) or not failed:
            return False
        if failed == addresses:
            # Nothing is served, so a try costs nothing.
            return not addresses <= set(peer.without_link if has_waited else peer.failed)
        loses_nothing = addresses & set(peer.unserved) <= set(holder.unserved) and not peer.loses_service(holder)
        return loses_nothing and addresses & set(peer.failed) < failed

    def rank(node: str) -> List[int]:
        peer = peers[node]
        return [peer.last_turn, peer.loses_service(holder), len(peer.unserved), len(peer.flaws), len(peer.closed_ports)]

    return sorted((node for node in sorted(peers) if may_help(peers[node])), key=rank)
