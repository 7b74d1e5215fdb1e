# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""Judge whether clients get through the cloud's security rules and the nodes' firewalls, to the VIPs and beyond."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from ipaddress import ip_address
from typing import Any, NamedTuple

from ...module_utils._cloud.rule_sets import Rule
from .._security import servers
from .._security.admission import INGRESS
from .._security.links import NodeInterface, RuleFinding
from .._security.routers import Router
from .._security.traffic import EVERYONE, TCP, UDP, ConnectionSet
from .._security.wording import advice, listed, with_sets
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
            text = f"no client can reach {listed(s.unit for s in sockets)}: {listed(sockets)} is closed by {causes}"
            yield RuleFinding(text, _opening_advice(cluster, holder, sockets[0]))


def defects(cluster: ClusterStatuses) -> Iterator[RuleFinding]:
    """Yield the other faults of the security rules, which cost only some clients or their connections."""
    view = cluster.security
    for holder, group in _held(cluster):
        # If a run would restore the cluster's own group, a rule of the user's is the wrong remedy.
        if not cluster.cloud_problems:
            yield from (each for link in view.of_group(group) for each in servers.closed_ports(link, holder))
        # After a failover to a node with narrower rules, the former holder is the only evidence of the lost clients.
        for node in (node for node in cluster.nodes if node != holder):
            yield from (each for each in _compared(cluster, group, holder, (node, holder)) if each.is_certain)
        if group == view.synced_group:
            local = _ports(each for each in _all_sockets(cluster.statuses[holder]) if not _is_loopback(each[1]))
            yield from Router(view, holder).needs_tracking(local)


def untested(cluster: ClusterStatuses) -> Iterator[RuleFinding]:
    """Yield the security rules that could not be read or judged."""
    yield from servers.unread(cluster.security)
    yield from (each for node in cluster.nodes for each in refused_on_standby(cluster, node) if not each.is_certain)


def _held(cluster: ClusterStatuses) -> Iterator[tuple[str, str]]:
    """Yield each holder with each of its groups."""
    return ((holder, group) for holder in cluster.holders() for group in cluster.held_by(holder))


def _compared(cluster: ClusterStatuses, group: str, holder: str, nodes: tuple[str, str]) -> Iterator[RuleFinding]:
    """Yield the traffic of a group that the first of `nodes` admits and the second refuses."""
    status = cluster.statuses[holder]
    for link in cluster.security.of_group(group):
        is_known = all(key in status for key, _name in _SOCKETS.values())
        listening = ConnectionSet.union(
            ConnectionSet.of(s.protocol, ports=(s.port, s.port)) for s in _sockets(status, link.vips)
        )
        ssh = _ports(each for each in _all_sockets(status) if each[1]["program"] == "sshd")
        yield from servers.refused_by_other(cluster.security, link, nodes, listening if is_known else None, ssh)


def _all_sockets(status: Status) -> Iterator[tuple[int, Mapping[str, Any]]]:
    """Yield the protocol and the entry of each listening socket of a node."""
    return ((protocol, each) for protocol, (key, _name) in _SOCKETS.items() for each in status.get(key, ()))


def _ports(sockets: Iterable[tuple[int, Mapping[str, Any]]]) -> ConnectionSet:
    return ConnectionSet.union(
        ConnectionSet.of(protocol, ports=(each["port"], each["port"])) for protocol, each in sockets
    )


def _is_loopback(socket: Mapping[str, Any]) -> bool:
    return str(socket["address"]).startswith(("127.", "::1"))


def _sockets(status: Status, vips: Iterable[Mapping[str, Any]]) -> Iterator[_Socket]:
    for vip in vips:
        reaching = (vip["address"], *_ANY_ADDRESS[ip_address(vip["address"]).version])
        for protocol, each in _all_sockets(status):
            if each["address"] in reaching:
                yield _Socket(vip, protocol, each["port"], each["unit"], each.get("ephemeral", False))


def _interface(cluster: ClusterStatuses, node: str, socket: _Socket) -> NodeInterface | None:
    links = (link for link in cluster.security.links if socket.vip["address"] in (v["address"] for v in link.vips))
    return next((link.interfaces.get(node) for link in links), None)


def _is_closed_on_node(status: Status, socket: _Socket) -> bool:
    closed = status.get("closed_at_vips", {}).get(socket.vip["address"], {}).get(_SOCKETS[socket.protocol][1], ())
    return any(first <= socket.port <= last for first, last in closed)


def _closers(cluster: ClusterStatuses, holder: str, socket: _Socket) -> list[str]:
    """Describe the firewall and the security rules that are certain to close a port to all clients."""
    found = [f"the firewall of {holder}"] if _is_closed_on_node(cluster.statuses[holder], socket) else []
    traffic = ConnectionSet.of(socket.protocol, socket.everyone, (socket.port, socket.port))
    if (interface := _interface(cluster, holder, socket)) and not servers.admits_clients(
        cluster.security, interface, traffic
    ):
        found.append(f"the security rules of {with_sets(interface)}")
    return found


def _opening_advice(cluster: ClusterStatuses, holder: str, socket: _Socket) -> str:
    protocol = "" if socket.protocol == TCP else ", protocol: udp"
    entry = f"ports: [{{port: {socket.port}{protocol}, from: '{socket.everyone}'}}]"
    steps = [f"give VIP {socket.vip['name']} `{entry}`, with your clients' networks in `from`, and run site.yml"]
    if not _is_closed_on_node(cluster.statuses[holder], socket) and (interface := _interface(cluster, holder, socket)):
        rule = Rule(INGRESS, str(socket.protocol), socket.everyone, (socket.port, socket.port))
        steps.append(f"or {advice(interface, [rule])}")
    return "\n".join([*steps, "or, if only programs on the node use the service, have it listen on 127.0.0.1"])
