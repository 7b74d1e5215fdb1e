# SPDX-License-Identifier: GPL-3.0-or-later
"""The driver of a plain network: the node that has an address announces it to its neighbours.

Two nodes can both answer for an address there. Each sees that the other does, and both know which one has to let go:
the one whose name comes later. It does when it hears the other one announce the address, which a node whose cluster has
died does not. A device that is no node of the cluster moves nothing; it is reported.
"""

import contextlib
from typing import (
    TYPE_CHECKING,
    Callable,
    Collection,
    Dict,
    Iterator,
    List,
    NamedTuple,
    Optional,
    Sequence,
    Set,
    Tuple,
)

from cloudvip.base.clock import Clock, Deadline
from cloudvip.base.config import Config
from cloudvip.base.model import Presence, Vip
from cloudvip.base.netdev import LOOPBACK, Interface, Netdev, NetdevError, find
from cloudvip.base.process import detach
from cloudvip.base.state import State
from cloudvip.clouds.driver import Assigned, Driver, Location, NodeView
from cloudvip.clouds.l2.neighbours import Heard, Question, announce, ask

if TYPE_CHECKING:
    from cloudvip.base.findings import Finding

# Seconds after the first announcement. A switch that learns, or a neighbour that is busy, may miss that.
_AGAIN = (0.1, 1.0, *range(3, 77, 2))
_TICK = 0.1
# A node that stood still for so long (seconds) may have been replaced, and does not go on.
_STALL = 1.0
# How long to wait for answers, and for what is announced every two seconds.
_ANSWER, _ANNOUNCEMENT = 0.5, 2.5


class _Seen(NamedTuple):
    """One VIP: whether this node's interfaces have it, and which other nodes and devices answer for it.

    nodes: a MAC address of each, by its name. announcing: those that say so unasked. devices: their MAC addresses.
    """

    here: bool
    nodes: Dict[str, str]
    announcing: Set[str]
    devices: List[str]


class L2(Driver):
    """The driver of a plain network. A cloud in which nodes move addresses without an API can build on it."""

    def __init__(self, config: Config, state: State, clock: Clock) -> None:
        del state
        self._node = config.node
        self._nodes = config.nodes
        # For each own address, the other nodes' addresses on that link, with the MAC addresses that they once had.
        self._neighbours: Dict[str, Dict[str, str]] = config.file.values().get("neighbours") or {}
        self._vips = {vip.address for group in config.groups.values() for vip in group.vips}
        self._router = config.router
        self._clock = clock
        self._netdev = Netdev()

    def assign(
        self, vips: Sequence[Vip], deadline: Deadline, done: Callable[[Assigned], None], may_send: Callable[[], str]
    ) -> None:
        """A plain network has no API to call."""
        del deadline, may_send
        for vip in vips:
            done(Assigned(vip, 0.0, 1, "", None))

    def locate(self, vips: Sequence[Vip], deadline: Deadline) -> Dict[str, Location]:
        """Whether this node gets what is sent to each VIP, as soon as its interface has it: if no other node answers.

        Of two nodes that both have it, one does.
        """
        del deadline
        return self._located(vips, self._judge)

    def others(self, vips: Sequence[Vip], deadline: Deadline) -> Dict[str, str]:
        """The VIPs for which another node answers, whether this one has them too or not."""
        del deadline
        try:
            seen = self._probe(vips, _ANSWER)
        except (NetdevError, PermissionError):
            return {}
        return {address: found.nodes[min(found.nodes)] for address, found in seen.items() if found.nodes}

    def holders(self, vips: Sequence[Vip], seconds: float) -> Dict[str, Location]:
        """Who has each VIP, by address."""
        del seconds
        return self._located(vips, self._holder)

    def _located(self, vips: Sequence[Vip], judge: Callable[[Vip, _Seen], Location]) -> Dict[str, Location]:
        try:
            seen = self._probe(vips, _ANSWER)
            if any(seen[vip.address].here and self._outranked(vip, seen[vip.address]) for vip in vips):
                seen = self._probe(vips, _ANNOUNCEMENT)
        except (NetdevError, PermissionError) as error:
            return {vip.address: Location(Presence.UNKNOWN, f"the neighbours cannot be asked: {error}") for vip in vips}
        return {vip.address: judge(vip, seen[vip.address]) for vip in vips}

    def _probe(self, vips: Sequence[Vip], seconds: float) -> Dict[str, _Seen]:
        interfaces = self._netdev.read()
        links = {vip.address: find(interfaces, vip) for vip in vips}
        questions = [Question(link.name, link.mac, address, self.own(link)) for address, link in links.items() if link]
        heard = ask(questions, seconds)
        # An interface of this node may be asked through another one.
        own = {interface.mac for interface in interfaces}
        unknown = {a for a, found in heard.items() if found.answering - own - set(self._nodes)}
        known_as = self._recognise([(vip, links[vip.address]) for vip in vips if vip.address in unknown])
        seen = {}
        for address in links:
            found = heard.get(address, Heard(set(), set()))
            answering, announcing = ({known_as.get(mac, mac) for mac in macs} for macs in found)
            nodes = {self._nodes[mac]: mac for mac in answering - own if mac in self._nodes}
            seen[address] = _Seen(
                any(address in interface.addresses for interface in interfaces if interface.name != LOOPBACK),
                nodes,
                {self._nodes[mac] for mac in announcing - own if mac in self._nodes},
                sorted(answering - own - set(self._nodes)),
            )
        return seen

    def _recognise(self, places: Sequence[Tuple[Vip, Optional[Interface]]]) -> Dict[str, str]:
        """The configured MAC addresses of the other nodes, by those with which they answer on these links now."""
        asked = {
            Question(link.name, link.mac, address, self.own(link)): configured
            for vip, link in places
            if link
            for address, configured in self._neighbours.get(vip.primary, {}).items()
        }
        heard = ask(list(asked), _ANSWER) if asked else {}
        return {mac: configured for question, configured in asked.items() for mac in heard[question.address].answering}

    def own(self, link: Interface) -> str:
        """An IPv4 address of an interface that is no VIP, best the one with a subnet; 0.0.0.0 if there is none."""
        own = [address for address in link.addresses if ":" not in address and address not in self._vips]
        return min(own, key=lambda address: link.addresses[address], default="0.0.0.0")

    def _outranked(self, vip: Vip, seen: _Seen) -> bool:
        """Whether this node is to let go if another one has the VIP too: both find the same."""
        return bool(seen.nodes) and min(seen.nodes) < (self._node or self._nodes.get(vip.mac, vip.mac))

    def _judge(self, vip: Vip, seen: _Seen) -> Location:
        if not seen.nodes:
            rival = f"{', '.join(seen.devices)} answers for it, and is no node of this cluster" if seen.devices else ""
            return Location(Presence.HERE, owner=vip.mac, rival=rival)
        first, others = min(seen.nodes), ", ".join(sorted(seen.nodes))
        if not seen.here or (self._outranked(vip, seen) and first in seen.announcing):
            return Location(Presence.ELSEWHERE, owner=seen.nodes[first])
        rival = f"{others} has it too, and has to let go"
        if self._outranked(vip, seen):
            rival = f"{others} answers for it too, and does not announce it: does its cluster run?"
        return Location(Presence.HERE, owner=vip.mac, rival=rival, contested=True)

    def _holder(self, vip: Vip, seen: _Seen) -> Location:
        judged = self._judge(vip, seen)
        if seen.here or seen.nodes:
            return judged
        return judged._replace(presence=Presence.ELSEWHERE, owner=min(seen.devices, default=None))

    def examine(self, node: NodeView) -> "Iterator[Finding]":
        """Whether the network lets this node send from the VIPs that it has."""
        from cloudvip.clouds.l2.examine import examine

        node.held = self.holders(node.vips, _ANSWER)
        yield from examine(node, self.own, self._clock.now())

    def announce(self, vips: Sequence[Vip], held: Callable[[], Collection[str]], seconds: float) -> None:
        """Tell the neighbours that this node has the VIPs, at once and again for so many seconds."""
        vips = self._where_they_are(vips)
        self._announce_once(vips)
        if seconds:
            # If the process cannot be started, the first announcement has to do.
            with contextlib.suppress(OSError):
                detach(lambda: self._repeat(vips, held, seconds))

    def _where_they_are(self, vips: Sequence[Vip]) -> Sequence[Vip]:
        """The VIPs that have an interface, each with the name and the MAC address that this has now."""
        try:
            interfaces = self._netdev.read()
        except NetdevError:
            return vips
        links = ((vip, find(interfaces, vip)) for vip in vips)
        return [vip._replace(interface=link.name, mac=link.mac) for vip, link in links if link]

    def _announce_once(self, vips: Sequence[Vip]) -> None:
        links: Dict[Tuple[str, str, str], List[str]] = {}
        for vip in vips:
            # An IPv6 address is sent from, so it alone may fail.
            links.setdefault((vip.interface, vip.mac, vip.address * vip.ipv6), []).append(vip.address)
        for (interface, mac, _source), addresses in links.items():
            try:
                announce(interface, mac, addresses, self._router)
            except PermissionError:
                raise
            except OSError:
                # The next monitor reports an interface that is gone or down.
                continue

    def _repeat(self, vips: Sequence[Vip], held: Callable[[], Collection[str]], seconds: float) -> None:
        """Announce the VIPs again while this node has them: for so long, and longer if another node answers too."""
        began = last = self._clock.uptime()
        for offset in _AGAIN:
            if offset > seconds:
                if not any(seen.nodes for seen in self._probe(vips, _ANSWER).values()):
                    return
                # A node that is frozen, or whose cluster has died, still answers ARP.
                seconds, last = _AGAIN[-1], last + _ANSWER
            while last < began + offset:
                self._clock.sleep(min(_TICK, began + offset - last))
                now = self._clock.uptime()
                left = held()
                vips = [vip for vip in vips if vip.address in left]
                if not vips or now - last > _STALL:
                    return
                last = now
            self._announce_once(vips)
