# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Judge whether clients get through the cloud's security rules and the nodes' firewalls, to the VIPs and beyond."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from functools import partial
from ipaddress import ip_address
from typing import Any, NamedTuple

from ...module_utils._cloud.rule_sets import Rule
from .._security import servers
from .._security.admission import INGRESS
from .._security.links import NOT_FOR_CLIENTS, Link, RuleFinding, SecurityView, matched_by
from .._security.route_tables import missing_routes, own_tables
from .._security.routers import Router
from .._security.servers import LinkClients
from .._security.tracking import needs_tracking
from .._security.traffic import EVERYONE, TCP, UDP, WITH_PORTS, ConnectionSet, covering
from .._security.wording import PEERS, advice, listed, with_sets
from .statuses import ClusterStatuses, Status

# The key of a node's status that lists its listening sockets, and the name of their protocol.
_SOCKETS = {TCP: ("listeners", "tcp"), UDP: ("udp_listeners", "udp")}
# The addresses at which a socket accepts every VIP of an IP version. ss shows a socket for both versions as `*`.
_ANY_ADDRESS = {4: ("0.0.0.0", "*"), 6: ("::", "*")}


class _Socket(NamedTuple):
    """A port at which a program on the holder listens for a VIP.

    :param is_ephemeral: whether it is probably a UDP socket with which the program sends its own requests
    """

    vip: Mapping[str, Any]
    protocol: int
    port: int
    unit: str
    is_ephemeral: bool

    def __str__(self) -> str:
        return f"{_SOCKETS[self.protocol][1].upper()} {self.port}"

    @property
    def everyone(self) -> str:
        """The network of all possible clients."""
        return EVERYONE[ip_address(self.vip["address"]).version]

    @property
    def traffic(self) -> ConnectionSet:
        """The connections of all possible clients."""
        return ConnectionSet.of(self.protocol, self.everyone, (self.port, self.port))


def refused_on_standby(cluster: ClusterStatuses, node: str, group: str = "") -> Iterator[RuleFinding]:
    """Yield the traffic of `group`, or of any group, that the holder's interfaces admit and the node's refuse."""
    for holder, name in _held(cluster):
        if holder != node and group in ("", name):
            yield from _compared(cluster, name, holder, (holder, node))


def not_forwarded(cluster: ClusterStatuses) -> Iterator[RuleFinding]:
    """Yield each routed group whose holder could forward nothing but SSH and ICMP."""
    for holder, group in _held(cluster):
        yield from Router(cluster.security, holder).forwards_nothing(group)


def unreachable_services(cluster: ClusterStatuses) -> Iterator[RuleFinding]:
    """Yield each group whose services listen for clients, but only at ports that are closed."""
    for holder, name in _held(cluster):
        status = cluster.statuses[holder]
        group = status["groups"][name]
        sockets = [each for each in _sockets(status, group["vips"]) if each.unit in group.get("services", ())]
        closers = [_closers(cluster, holder, each) for each in sockets]
        if any(not each.is_ephemeral for each in sockets) and all(closers):
            causes = listed((cause for each in closers for cause in each), " and by ")
            units = listed(s.unit for s in sockets)
            closed = f"{listed(sockets)} is closed by {causes}"
            if any(_may_be_redirected(cluster, holder, each) for each in sockets):
                text = f"{closed}, so clients reach {units} only if {holder} redirects another port there"
                yield RuleFinding(text, "try it as a client", is_certain=False)
            else:
                yield RuleFinding(
                    f"no client can reach {units}: {closed}", _opening_advice(cluster, holder, sockets[0])
                )


def defects(cluster: ClusterStatuses) -> Iterator[RuleFinding]:
    """Yield the other faults of the security rules and route tables, which cost only some connections."""
    view = cluster.security
    yield from view.findings
    yield from missing_routes(view)
    for holder, group in _held(cluster):
        # If a run would restore the cluster's own group, a rule of the user's is the wrong remedy.
        if not cluster.cloud_problems:
            yield from (each for link in view.of_group(group) for each in servers.closed_ports(view, link, holder))
        for node in (node for node in cluster.nodes if node != holder):
            # A standby that refuses declared traffic would not take over, which is reported for that node.
            refused = _compared(cluster, group, holder, (holder, node))
            yield from (each for each in refused if not (each.is_certain and each.is_declared))
            # After a failover to a node with narrower rules, the former holder is the only evidence of lost clients.
            yield from (each for each in _compared(cluster, group, holder, (node, holder)) if each.is_certain)
        yield from own_tables(view, group)
        router = Router(view, holder)
        yield from router.refuses_declared(group)
        yield from router.lacks_address_pairs(group)
        if group == view.synced_group:
            yield from needs_tracking(router, _local(cluster.statuses[holder]))


def untested(cluster: ClusterStatuses) -> Iterator[RuleFinding]:
    """Yield the security rules that could not be read or judged."""
    yield from servers.unread(cluster.security)
    for find in (not_forwarded, unreachable_services, defects):
        yield from (each for each in find(cluster) if not each.is_certain)


def _held(cluster: ClusterStatuses) -> Iterator[tuple[str, str]]:
    """Yield each holder with each of its groups."""
    return ((holder, group) for holder in cluster.holders() for group in cluster.held_by(holder))


def _compared(cluster: ClusterStatuses, group: str, holder: str, nodes: tuple[str, str]) -> Iterator[RuleFinding]:
    """Yield the traffic of a group that the first of `nodes` admits and the second refuses."""
    for link in cluster.security.of_group(group):
        clients = partial(_clients, cluster.security, cluster.statuses[holder], group, link, nodes[0])
        yield from servers.refused_by_other(cluster.security, link, nodes, clients)


def _clients(view: SecurityView, status: Status, group: str, link: Link, node: str, direction: str) -> LinkClients:
    """Return the connections on a link that the inventory declares, or else those that the holder seems to serve."""
    services = status["groups"][group].get("services", ())
    sockets = list(_sockets(status, link.vips))
    ssh = _ports(each for each in _all_sockets(status) if each[1]["program"] == "sshd")
    possible = (link.everyone or ConnectionSet.of()) - NOT_FOR_CLIENTS - ssh - view.own
    is_routing = view.declares_routing(group)
    if not (is_routing or services or any(each.opened for each in view.of_group(group))):
        # A port at which nothing listens may still have clients, such as those of a container.
        is_known = not link.is_routed and all(key in status for key, _name in _SOCKETS.values())
        unused = WITH_PORTS - ConnectionSet.union(each.traffic for each in sockets) if is_known else ConnectionSet()
        return LinkClients(possible - unused, possible, None)
    own = (each.traffic for each in sockets if each.unit in services and not each.is_ephemeral)
    served = ConnectionSet.union([matched_by(link.opened), *own] if direction == INGRESS else [])
    forwarded, possible = ConnectionSet(), possible - _local(status)
    if is_routing and link.is_routed:
        router = Router(view, node)
        far = covering(router.known(link, direction) or [EVERYONE[4]])
        forwarded = far & router.onwards(link, direction)
        forwarded = forwarded - (router.beyond(link) - router.passable(link, direction)) if link.filters else forwarded
        possible |= router.declared(link, direction)
        possible |= router.named(link, direction) - view.own
    certain = (served - view.own) | (forwarded & possible)
    return LinkClients(certain, certain | possible, served | forwarded)


def _local(status: Status) -> ConnectionSet:
    """Return the ports at which a node listens for other hosts."""
    return _ports(each for each in _all_sockets(status) if not str(each[1]["address"]).startswith(("127.", "::1")))


def _all_sockets(status: Status) -> Iterator[tuple[int, Mapping[str, Any]]]:
    """Yield the protocol and the entry of each listening socket of a node."""
    return ((protocol, each) for protocol, (key, _name) in _SOCKETS.items() for each in status.get(key, ()))


def _ports(sockets: Iterable[tuple[int, Mapping[str, Any]]]) -> ConnectionSet:
    return ConnectionSet.union(
        ConnectionSet.of(protocol, ports=(each["port"], each["port"])) for protocol, each in sockets
    )


def _sockets(status: Status, vips: Iterable[Mapping[str, Any]]) -> Iterator[_Socket]:
    for vip in vips:
        reaching = (vip["address"], *_ANY_ADDRESS[ip_address(vip["address"]).version])
        for protocol, each in _all_sockets(status):
            if each["address"] in reaching:
                yield _Socket(vip, protocol, each["port"], each["unit"], each.get("ephemeral", False))


def _link(cluster: ClusterStatuses, node: str, socket: _Socket) -> Link | None:
    links = (link for link in cluster.security.links if socket.vip["address"] in (v["address"] for v in link.vips))
    return next((link for link in links if node in link.interfaces), None)


def _may_be_redirected(cluster: ClusterStatuses, holder: str, socket: _Socket) -> bool:
    """Return whether the cloud admits another port, and the node has not ruled out destination NAT for the VIP."""
    link = _link(cluster, holder, socket)
    others = ConnectionSet.of(socket.protocol, socket.everyone) - NOT_FOR_CLIENTS
    is_ruled_out = socket.vip["address"] in cluster.statuses[holder].get("closed_at_vips", ())
    return bool(link and not is_ruled_out and servers.admits_clients(cluster.security, link.interfaces[holder], others))


def _is_closed_on_node(status: Status, socket: _Socket) -> bool:
    closed = status.get("closed_at_vips", {}).get(socket.vip["address"], {}).get(_SOCKETS[socket.protocol][1], ())
    return any(first <= socket.port <= last for first, last in closed)


def _closers(cluster: ClusterStatuses, holder: str, socket: _Socket) -> list[str]:
    """Describe the firewall and the security rules that are certain to close a port to all clients."""
    found = [f"the firewall of {holder}"] if _is_closed_on_node(cluster.statuses[holder], socket) else []
    link = _link(cluster, holder, socket)
    if link and not servers.admits_clients(cluster.security, link.interfaces[holder], socket.traffic):
        found.append(f"the security rules of {with_sets(link.interfaces[holder])}")
    return found


def _opening_advice(cluster: ClusterStatuses, holder: str, socket: _Socket) -> str:
    protocol = "" if socket.protocol == TCP else ", protocol: udp"
    entry = f"ports: [{{port: {socket.port}{protocol}, from: {PEERS[INGRESS]}}}]"
    steps = [f"give VIP {socket.vip['name']} `{entry}`, with the network of your clients, and run site.yml"]
    if not _is_closed_on_node(cluster.statuses[holder], socket) and (link := _link(cluster, holder, socket)):
        rule = Rule(INGRESS, str(socket.protocol), PEERS[INGRESS], (socket.port, socket.port))
        steps.append(f"or {advice(cluster.security, link, holder, [rule])}")
    return "\n".join([*steps, "or, if only programs on the node use the service, have it listen on 127.0.0.1"])
