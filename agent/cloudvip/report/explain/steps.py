# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell the steps of a traced connection, up to the one that stops it."""

import os
from typing import Any, Dict, Iterator, List, Optional, Tuple

from cloudvip.base.netcopy.fates import NODE
from cloudvip.base.netcopy.packets import LARGEST_MSS, TCP, Packet
from cloudvip.base.netcopy.snapshot import OWN_TABLE
from cloudvip.base.netdev import name_of
from cloudvip.core.router.settings import routing_of
from cloudvip.report.doctor.node import ExaminedNode
from cloudvip.report.explain.obstacles import Blocker, describe, obstacle_of, permit_for
from cloudvip.report.explain.question import Inquiry, endpoint
from cloudvip.report.explain.tracing import Traced
from cloudvip.report.sockets import listeners

# A step's name and text.
_Step = Tuple[str, str]
# IPVS serves a port without a socket.
_IPVS = "/proc/net/ip_vs"


class Story:
    """The methods raise ConfigError and ProcessError."""

    def __init__(self, node: ExaminedNode, question: Inquiry, traced: Traced) -> None:
        self._node = node
        self._question = question
        self._traced = traced
        self._routing = routing_of(node.config)
        self._request = traced.fate.request
        self._arrival = traced.fate.request.arrival
        self._is_for_node = self._arrival is not None and self._arrival.place == NODE
        self._interfaces = [name for name in (self._request.place, self._arrival and self._arrival.place) if name]

    def as_data(self) -> Dict[str, Any]:
        obstacle = self._obstacle()
        steps = list(self._request_steps())
        answer = self._traced.fate.answer
        if answer and answer.arrival:
            way = f"through {answer.arrival.place}" if answer.arrival.place else "to this node"
            steps.append(("answer", f"returns {way}, from {answer.arrival.packet.source}"))
        elif obstacle and answer:
            obstacle = obstacle._replace(step="answer", text="on the way back, " + obstacle.text)
        if obstacle:
            steps.append((obstacle.step, obstacle.text))
        return {
            "passes": not obstacle if obstacle is None or obstacle.is_certain else None,
            "is_standby": self._is_standby(),
            "steps": [{"step": name, "text": text} for name, text in steps],
            "cause": obstacle.text if obstacle else "",
            "remedy": obstacle.remedy if obstacle else "",
            "arrival": _as_data(self._request.place, self._request.packet),
            "departure": self._arrival and _as_data(*self._arrival),
        }

    def _is_standby(self) -> bool:
        """Return whether another node has the VIP that the connection uses."""
        destination = self._question.connection.destination
        vips = [vip for vip in self._node.vips if vip.address == destination]
        if not vips and not self._is_for_node and self._request.place != NODE:
            vips = [vip for name in self._interfaces for vip in self._node.vips_on(name, self._node.vips)]
        groups = (name for name, group in self._node.config.groups.items() if any(vip in group.vips for vip in vips))
        return bool(vips) and not any(map(self._node.state.has_claim, groups))

    def _obstacle(self) -> Optional[Blocker]:
        for interface in self._node.interfaces:
            if interface.name in self._interfaces and not interface.carrier:
                return Blocker("link", f"{interface.name} has no carrier", "cloudvip doctor")
        if not self._traced.fate.passes:
            return obstacle_of(self._question, self._traced, self._routing, self._node.interfaces)
        has_table = OWN_TABLE in map(str, self._traced.snapshot.tables)
        if self._routing.is_gated and len(self._interfaces) == 2 and not has_table:
            return Blocker(
                "router", f"the table {OWN_TABLE} is missing, so nothing is forwarded", "cloudvip router apply"
            )
        if self._is_for_node and self._question.connection.protocol == TCP and not self._is_standby():
            return self._without_listener()
        return None

    def _without_listener(self) -> Optional[Blocker]:
        packet = self._arrival.packet if self._arrival else self._request.packet
        wildcard = "::" if ":" in packet.destination else "0.0.0.0"
        found = (each for each in listeners()["listeners"] if each["port"] == packet.port)
        if any(each["address"].partition("%")[0] in (packet.destination, wildcard, "*") for each in found):
            return None
        text = f"no program listens at {_target(packet)}"
        return Blocker("server", text, "start it, or have it listen at that address", not os.path.exists(_IPVS))

    def _request_steps(self) -> Iterator[_Step]:
        if self._request.place:
            yield "arrival", f"on {self._with_vips(self._request.place)}"
        elif self._request.packet.source in self._traced.snapshot.network.own_addresses:
            yield "arrival", "from this node"
        yield from self._networks()
        dropped_by = self._request.dropped_by
        if dropped_by is None or dropped_by.base not in ("reverse_path", "forward") or dropped_by.table != OWN_TABLE:
            yield from self._filters()
        yield from self._other_rules()
        if self._arrival is None:
            return
        if self._is_for_node:
            yield "route", f"delivered to this node at {_target(self._arrival.packet)}"
        else:
            yield from self._departure(*self._arrival)

    def _networks(self) -> Iterator[_Step]:
        question = self._question
        source, destination = question.connection[:2]
        if question.client:
            yield "customer", f"{source} is in {question.client.name} ({question.client.destination})"
        if question.client and question.client.is_mapped:
            yield "mapping", f"the source becomes {question.known_source}"
        if question.server:
            yield "customer", f"{destination} is in {question.server.name} ({question.server.known_as})"

    def _filters(self) -> Iterator[_Step]:
        if self._is_for_node or self._request.place == NODE:
            return
        for direction, network in (("outbound", self._question.client), ("inbound", self._question.server)):
            permit = permit_for(self._question, direction)
            if network and permit:
                yield "filter", f"`{direction}` of {network.name} has {describe(permit, direction)}"
            elif network and getattr(network, direction) is None:
                yield "filter", f"{network.name} has no `{direction}`, so all may pass"
            elif network:
                return

    def _other_rules(self) -> Iterator[_Step]:
        last_of_table = {(rule.program, rule.table): rule for rule in self._request.accepted_by}
        accepting = [rule for rule in last_of_table.values() if rule.table != OWN_TABLE]
        yield from (("firewall", f"{rule} accepts it") for rule in accepting)
        if self._arrival and not accepting:
            yield "firewall", "no rule drops it"

    def _departure(self, interface: str, packet: Packet) -> Iterator[_Step]:
        question = self._question
        route = self._traced.route
        via = f" via {route.gateway}" if route.gateway and route.interface == interface else ""
        yield "route", f"leaves through {self._with_vips(interface)}{via}"
        if _target(packet) != _target(self._request.packet):
            is_mapped = question.server is not None and question.server.is_mapped
            yield "mapping" if is_mapped else "DNAT", f"the destination becomes {_target(packet)}"
        is_translated = packet.source != question.known_source
        yield "SNAT", f"the source becomes {packet.source}" if is_translated else "the source stays"
        yield "MTU", self._mtus(packet)

    def _mtus(self, packet: Packet) -> str:
        mtus = {link.name: link.mtu for link in self._traced.snapshot.network.links if link.name in self._interfaces}
        text = ", ".join(f"{mtu} on {name}" for name, mtu in mtus.items())
        if packet.protocol == TCP and packet.mss < LARGEST_MSS:
            return f"{text}; the MSS is clamped to {packet.mss}"
        if len(set(mtus.values())) > 1:
            return f'{text}; larger packets hang unless their sender gets ICMP\'s "fragmentation needed"'
        return text

    def _with_vips(self, interface: str) -> str:
        names: List[str] = [vip.name for vip in self._node.vips if name_of(self._node.interfaces, vip) == interface]
        return f"{interface} ({names[0]})" if names else interface


def _target(packet: Packet) -> str:
    return endpoint(packet.destination, packet.port)


def _as_data(interface: str, packet: Packet) -> Optional[Dict[str, Any]]:
    """Return how a packet passes an interface, for the cloud's rules. None if it begins or ends in the node."""
    if interface == NODE:
        return None
    return {"interface": interface, "source": packet.source, "destination": packet.destination, "port": packet.port}
