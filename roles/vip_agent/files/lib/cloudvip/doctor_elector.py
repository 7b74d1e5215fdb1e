# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether somebody else's election has a leader, as far as one node can tell."""

from typing import Iterator

from cloudvip.clouds import Location
from cloudvip.engine import ELECTOR
from cloudvip.findings import Finding, Node, warning
from cloudvip.model import Truth


def look(node: Node) -> Iterator[Finding]:
    """That nobody leads, if the elector says no here and no other node has a VIP. Needs `node.held`.

    It is no failure, because this node would take over as soon as it is elected.
    """
    if not node.config.elector:
        return
    # Imported here, because it loads TLS, which the other engines do without in a plain network.
    from cloudvip.elector import NOT_CHOSEN

    refused = (node.mover.state.read(ELECTOR) or {}).get("word") == NOT_CHOSEN
    if refused and node.held and all(_no_other_node_has(place) for place in node.held.values()):
        text = "no node leads, so nobody serves the VIPs: the elector has not chosen this node, and no other has them"
        remedy = "ask the elector why (patronictl list); in a Patroni standby cluster, ask /leader, not /primary"
        yield warning("elector", text, remedy)


def _no_other_node_has(place: Location) -> bool:
    # A cloud goes on delivering a released VIP to its last holder, so there only that node can tell.
    return place.truth is Truth.HERE or (place.truth is Truth.ELSEWHERE and not place.owner)
