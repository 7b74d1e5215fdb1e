# SPDX-License-Identifier: GPL-3.0-or-later
"""Say what has stopped a connection, and how to let it pass. Our own rules are put into the inventory's words."""

from typing import NamedTuple, Optional, Sequence, Tuple

from cloudvip.base.findings import PLAYBOOK
from cloudvip.base.netcopy.fates import FirewallRule, Leg
from cloudvip.base.netcopy.packets import ICMP
from cloudvip.base.netcopy.snapshot import OWN_TABLE
from cloudvip.base.netcopy.traffic import span
from cloudvip.base.netdev import Interface, name_of
from cloudvip.core.router.settings import ANYWHERE, Permit, RoutedNetwork, Routing
from cloudvip.report.explain.question import Inquiry
from cloudvip.report.explain.tracing import Traced

_RUN = "and run playbooks/vips.yml"
_WITHOUT_ISOLATION = (
    "that is usually intended. Without `isolated`, all customers of a VIP reach all others as far as their filters "
    f"allow. If you want that, remove it from one VIP, {_RUN}"
)
# The key that names the other end in an entry of each filter.
_PEER_KEYS = {"outbound": "to", "inbound": "from"}


class Blocker(NamedTuple):
    """step: the name of the step that stops the connection. is_certain: False if the node might let it pass."""

    step: str
    text: str
    remedy: str
    is_certain: bool = True


def permit_for(question: Inquiry, direction: str) -> Optional[Permit]:
    """Return the first entry of the client's `outbound` or the server's `inbound` that matches a connection."""
    connection = question.connection
    network, peer = _ends(question, direction)
    for permit in getattr(network, direction, None) or ():
        first, _dash, last = permit.ports.partition("-")
        has_port = not first or int(first) <= connection.port <= int(last or first)
        low, high = span(permit.peer)
        if permit.protocol == connection.protocol and has_port and low <= span(peer)[0] <= high:
            return Permit(*permit)
    return None


def describe(permit: Permit, direction: str) -> str:
    """Return an entry of a filter as the inventory has it."""
    keys = {"port": permit.ports, "protocol": permit.protocol, _PEER_KEYS[direction]: permit.peer}
    written = (f"{key}: {value}" for key, value in keys.items() if value not in ("", "tcp", ANYWHERE))
    return "{" + (", ".join(written) or "protocol: tcp") + "}"


def obstacle_of(question: Inquiry, traced: Traced, routing: Routing, interfaces: Sequence[Interface]) -> Blocker:
    """Return what has dropped the request or the answer of a connection that does not pass."""
    leg = traced.fate.last
    if leg.dropped_by is None:
        return _of_kernel(leg, traced)
    if leg.dropped_by.table == OWN_TABLE:
        isolated = {name_of(interfaces, vip): vip.name for vip in routing.isolated}
        pods = [isolated.get(name) for name in (leg.place, traced.route.interface)]
        if leg.dropped_by.base == "forward" and all(pods):
            text = (
                f"{' and '.join(dict.fromkeys(map(str, pods)))}: `isolated` lets no connection pass between customers"
            )
            return Blocker("isolation", text, _WITHOUT_ISOLATION)
        return _of_router(question, leg, leg.dropped_by)
    if leg.doubt:
        return Blocker("firewall", f"{leg.dropped_by} may drop it, but {leg.doubt}", "try it as a client", False)
    return Blocker("firewall", f"{leg.dropped_by} drops it", _opening(question, traced))


def _opening(question: Inquiry, traced: Traced) -> str:
    own = "let the connection pass before that rule, on all nodes"
    if traced.fate.answer or question.connection.destination not in traced.snapshot.network.own_addresses:
        return own
    return f"if the VIP's `ports` lack this port or client, add it, {_RUN}; otherwise {own}"


def _ends(question: Inquiry, direction: str) -> Tuple[Optional[RoutedNetwork], str]:
    """Return the network that has this filter, and the address of the other end."""
    if direction == "outbound":
        return question.client, question.connection.destination
    return question.server, question.known_source


def _of_router(question: Inquiry, leg: Leg, rule: FirewallRule) -> Blocker:
    if rule.base in _PEER_KEYS:
        return _of_filter(question, rule.base)
    if rule.base == "reverse_path":
        text = f"no route leads back to {leg.packet.source} through {leg.place}, so the source counts as false"
        return Blocker("source", text, f"if the network is behind that VIP, add it to its `networks`, {_RUN}")
    if rule.base == "untranslated":
        return Blocker("SNAT", "it would leave without SNAT, which another rule has prevented", "nft list ruleset")
    text = "the router forwards no traffic that is meant only for the VIPs' `ports`, and guards the cluster's own ports"
    return Blocker("router", text, "use another port, or give the cloud's security rules an entry of your own for it")


def _of_filter(question: Inquiry, direction: str) -> Blocker:
    connection = question.connection
    network, peer = _ends(question, direction)
    if network is None:
        return Blocker("filter", f"a network's `{direction}` drops it after destination NAT", "see that rule for NAT")
    needed = Permit(connection.protocol, str(connection.port or ""), peer + "/32")
    service = "ICMP" if connection.protocol == ICMP else f"port {connection.port}/{connection.protocol}"
    text = f"`{direction}` of {network.name} has no {service} {_PEER_KEYS[direction]} {peer}"
    return Blocker("filter", text, f"add {describe(needed, direction)} to `{direction}` of {network.name}, {_RUN}")


def _of_kernel(leg: Leg, traced: Traced) -> Blocker:
    source, destination = leg.packet[:2]
    network = traced.snapshot.network
    if leg.doubt:
        return Blocker("arrival", leg.doubt, f"ip route get {source}")
    if traced.fails_source_check:
        text = f"rp_filter drops it, because the route back to {source} does not lead through {leg.place}"
        return Blocker("source", text, f"ip route get {source}")
    setting = "ipv6/conf/all/forwarding" if ":" in source else f"ipv4/conf/{leg.place}/forwarding"
    if leg.place and destination not in network.own_addresses and network.settings.get(setting) == "0":
        text = f"{destination} is no address of this node, which does not forward from {leg.place}"
        return Blocker("route", text, f"if this is a router, {PLAYBOOK}")
    return Blocker("route", f"the kernel has no usable route to {destination}", f"ip rule; ip route get {destination}")
