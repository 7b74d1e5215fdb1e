# SPDX-License-Identifier: GPL-3.0-or-later
"""The driver for a plain layer 2 network: the holder of a VIP announces it with gratuitous ARP or its IPv6 equivalent.

Two nodes can both answer for an address. Both detect the conflict, and the node whose name sorts later releases the
VIP. It does so only after receiving the other node's announcement, which a node with a dead cluster does not send. A
conflict with a device outside of the cluster is reported, but moves nothing.
"""

import contextlib
from typing import Callable, Collection, Dict, Iterator, List, NamedTuple, Optional, Sequence, Set, Tuple

from cloudvip.base.clock import Clock, Deadline
from cloudvip.base.config import Config
from cloudvip.base.errors import AbortReason
from cloudvip.base.model import Presence, Vip
from cloudvip.base.netdev import LOOPBACK, Interface, Netdev, NetdevError, find, places
from cloudvip.base.process import detach
from cloudvip.base.state import State
from cloudvip.clouds.driver import AssignResult, Driver, Findings, Location, NodeView
from cloudvip.clouds.l2.neighbours import AddressProbe, ProbeReplies, announce, find_owners

# When to repeat an announcement, in seconds after the first one, which a switch or a busy neighbour may miss.
_REPEAT_OFFSETS = (0.1, 1.0, *range(3, 77, 2))
_TICK = 0.1
# Stop announcing after a stall of this many seconds, because another node may have taken over.
_STALL = 1.0
# How long to listen for ARP replies.
_REPLY_SECONDS = 0.5
# How long to listen for another node's announcements, which repeat every two seconds.
_ANNOUNCEMENT_SECONDS = 2.5


class _ProbeResult(NamedTuple):
    """The result of probing the network for one VIP.

    here: this node's interfaces have the VIP.
    nodes: the MAC address of each other node that answers for it, by node name.
    announcing: the names of the nodes that also announce it unsolicited.
    devices: the MAC addresses of answering devices outside of the cluster.
    """

    here: bool
    nodes: Dict[str, str]
    announcing: Set[str]
    devices: List[str]


class L2Driver(Driver):
    """The driver for a plain network, and the base class for clouds where nodes move addresses without an API."""

    def __init__(self, config: Config, state: State, clock: Clock) -> None:
        del state
        self._node = config.node
        self._nodes = config.nodes
        # Maps each of this node's own addresses to the other nodes' addresses on that link and their configured MACs.
        self._neighbours: Dict[str, Dict[str, str]] = config.file.values().get("neighbours") or {}
        self._vips = {vip.address for group in config.groups.values() for vip in group.vips}
        self._router = config.router
        self._clock = clock
        self._netdev = Netdev()

    def assign(self, vips: Sequence[Vip], deadline: Deadline, abort_reason: AbortReason) -> Iterator[AssignResult]:
        """Report success for every VIP, because a plain network has no API to call."""
        del deadline, abort_reason
        return (AssignResult(vip, 0.0, 1, "", None) for vip in vips)

    def locate(self, vips: Sequence[Vip], deadline: Deadline) -> Dict[str, Location]:
        """Probe the network, and return each VIP's location by address.

        A VIP is HERE if no other node answers for it, even if this node does not have it yet. If two nodes have it, it
        is HERE for the one that wins the conflict.
        """
        del deadline
        return self._located(vips, self._judge)

    def held_by_others(self, vips: Sequence[Vip], deadline: Deadline) -> Dict[str, str]:
        """Map each VIP that another node answers for to that node's MAC address, even if this node has the VIP too."""
        del deadline
        try:
            seen = self._probe(vips, _REPLY_SECONDS)
        except (NetdevError, PermissionError):
            return {}
        return {address: found.nodes[min(found.nodes)] for address, found in seen.items() if found.nodes}

    def holders(self, vips: Sequence[Vip], seconds: float) -> Dict[str, Location]:
        """Return each VIP's location by address. Unlike in locate(), a VIP that no node has is ELSEWHERE."""
        del seconds
        return self._located(vips, self._holder)

    def _located(self, vips: Sequence[Vip], judge: Callable[[Vip, _ProbeResult], Location]) -> Dict[str, Location]:
        try:
            seen = self._probe(vips, _REPLY_SECONDS)
            if any(seen[vip.address].here and self._outranked(vip, seen[vip.address]) for vip in vips):
                seen = self._probe(vips, _ANNOUNCEMENT_SECONDS)
        except (NetdevError, PermissionError) as error:
            return {vip.address: Location(Presence.UNKNOWN, f"the neighbours cannot be asked: {error}") for vip in vips}
        return {vip.address: judge(vip, seen[vip.address]) for vip in vips}

    def _probe(self, vips: Sequence[Vip], seconds: float) -> Dict[str, _ProbeResult]:
        interfaces = self._netdev.read()
        links = {vip.address: find(interfaces, vip) for vip in vips}
        senders = {link.name: self.own_address(link) for link in interfaces}
        probes = [AddressProbe(link.name, link.mac, each, senders[link.name]) for each, link in links.items() if link]
        replies = find_owners(probes, seconds)
        # Ignore replies from this node itself, which one interface may receive from another.
        own = {interface.mac for interface in interfaces}
        unknown = {a for a, found in replies.items() if found.answering - own - set(self._nodes)}
        known_as = self._configured_macs([(v, links[v.address]) for v in vips if v.address in unknown], senders)
        seen = {}
        for vip in vips:
            found = replies.get(vip.address, ProbeReplies(set(), set()))
            answering, announcing = ({known_as.get(mac, mac) for mac in macs} for macs in found)
            nodes = {self._nodes[mac]: mac for mac in answering - own if mac in self._nodes}
            seen[vip.address] = _ProbeResult(
                any(name != LOOPBACK for name, _prefix in places(interfaces, vip)),
                nodes,
                {self._nodes[mac] for mac in announcing - own if mac in self._nodes},
                sorted(answering - own - set(self._nodes)),
            )
        return seen

    def _configured_macs(
        self, places: Sequence[Tuple[Vip, Optional[Interface]]], senders: Dict[str, str]
    ) -> Dict[str, str]:
        """Map the MAC addresses that the other nodes now use on these links to their configured MAC addresses."""
        probes = {
            AddressProbe(link.name, link.mac, address, senders[link.name]): configured
            for vip, link in places
            if link
            for address, configured in self._neighbours.get(vip.primary, {}).items()
        }
        replies = find_owners(list(probes), _REPLY_SECONDS) if probes else {}
        return {mac: configured for probe, configured in probes.items() for mac in replies[probe.address].answering}

    def own_address(self, link: Interface) -> str:
        """Return a non-VIP IPv4 address of the interface, preferring one with a subnet, or 0.0.0.0 if there is none."""
        own = [address for address in link.addresses if ":" not in address and address not in self._vips]
        return min(own, key=lambda address: link.addresses[address], default="0.0.0.0")

    def _outranked(self, vip: Vip, seen: _ProbeResult) -> bool:
        """Return whether another answering node wins a conflict over the VIP, because its name sorts first."""
        return bool(seen.nodes) and min(seen.nodes) < (self._node or self._nodes.get(vip.mac, vip.mac))

    def _judge(self, vip: Vip, seen: _ProbeResult) -> Location:
        if not seen.nodes:
            rival = f"{', '.join(seen.devices)} answers for it, and is no node of this cluster" if seen.devices else ""
            return Location(Presence.HERE, owner=vip.mac, rival=rival)
        first = min(seen.nodes)
        others = ", ".join(sorted(seen.nodes))
        if not seen.here or (self._outranked(vip, seen) and first in seen.announcing):
            return Location(Presence.ELSEWHERE, owner=seen.nodes[first])
        rival = f"{others} has it too, and must release it"
        if self._outranked(vip, seen):
            rival = f"{others} answers for it too, and does not announce it: does its cluster run?"
        return Location(Presence.HERE, owner=vip.mac, rival=rival, contested=True)

    def _holder(self, vip: Vip, seen: _ProbeResult) -> Location:
        judged = self._judge(vip, seen)
        if seen.here or seen.nodes:
            return judged
        return judged._replace(presence=Presence.ELSEWHERE, owner=min(seen.devices, default=None))

    def examine(self, node: NodeView) -> Findings:
        """Yield doctor's findings on whether the network lets this node send from the VIPs that it holds."""
        from cloudvip.clouds.l2.examine import examine

        node.locations = self.holders(node.vips, _REPLY_SECONDS)
        yield from examine(node, self.own_address, self._clock.now())

    def announce(self, vips: Sequence[Vip], held: Callable[[], Collection[str]], seconds: float) -> None:
        vips = self._with_current_interfaces(vips)
        self._announce_once(vips)
        if seconds:
            # If the fork fails, the first announcement has to suffice.
            with contextlib.suppress(OSError):
                detach(lambda: self._repeat(vips, held, seconds))

    def _with_current_interfaces(self, vips: Sequence[Vip]) -> Sequence[Vip]:
        """Return the VIPs with the current name and MAC address of their interface, omitting those without one."""
        try:
            interfaces = self._netdev.read()
        except NetdevError:
            return vips
        links = ((vip, find(interfaces, vip)) for vip in vips)
        return [vip._replace(interface=link.name, mac=link.mac) for vip, link in links if link]

    def _announce_once(self, vips: Sequence[Vip]) -> None:
        links: Dict[Tuple[str, str, str], List[str]] = {}
        for vip in vips:
            # Announce each IPv6 address separately: it is the packet's source address, so it can fail on its own.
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
        """Repeat the announcements while this node holds the VIPs: for `seconds`, or longer if another node answers."""
        began = last = self._clock.uptime()
        for offset in _REPEAT_OFFSETS:
            if offset > seconds:
                if not self.held_by_others(vips, Deadline(self._clock, _REPLY_SECONDS)):
                    return
                # Keep announcing: a node that is frozen, or whose cluster has died, still answers ARP.
                seconds, last = _REPEAT_OFFSETS[-1], last + _REPLY_SECONDS
            while last < began + offset:
                self._clock.sleep(min(_TICK, began + offset - last))
                now = self._clock.uptime()
                left = held()
                vips = [vip for vip in vips if vip.address in left]
                if not vips or now - last > _STALL:
                    return
                last = now
            self._announce_once(vips)
