# SPDX-License-Identifier: GPL-3.0-or-later
"""Send one packet into the copy, and see where it comes out."""

import contextlib
import os
import socket
import struct
from typing import Dict, Optional, Sequence, Tuple

from cloudvip.base.netcopy import packets
from cloudvip.base.netcopy.fates import NODE, Arrival
from cloudvip.base.netcopy.learning import Learner
from cloudvip.base.netcopy.messages import CopyError
from cloudvip.base.netcopy.network import Device, write_setting
from cloudvip.base.netcopy.packets import Packet, packed

_ALL_PROTOCOLS = 3
_ETHER_TYPES = {socket.AF_INET.value: 0x0800, socket.AF_INET6.value: 0x86DD}
# An EtherType for experiments, which no rule sees.
_MARKER = 0x88B5
# The number of links that a packet crosses: into the copy, through its loopback interface, and out again.
_HOPS = 3
_SOL_PACKET = 263
_BYPASS_QUEUE = 20
_IP_PKTINFO = 8
_SECONDS = 5.0
# How often a packet is sent at most. A load balancer may give it another address each time.
_MOST_ATTEMPTS = 2000


class Wire:
    """The sockets of the calling thread's namespace. The methods raise CopyError and OSError."""

    def __init__(self, links: Sequence[Device], stack: contextlib.ExitStack) -> None:
        self._stack = stack
        self._links = {link.name: link for link in links}
        self._near_ends = {link.far_end: link.name for link in links}
        self._raw: Dict[Tuple[int, int], socket.socket] = {}
        self._frames = self._socket(socket.AF_PACKET, socket.SOCK_DGRAM, socket.htons(_ALL_PROTOCOLS))
        self._sender = self._socket(socket.AF_PACKET, socket.SOCK_RAW, 0)
        self._sender.setsockopt(_SOL_PACKET, _BYPASS_QUEUE, 1)
        self._markers = self._socket(socket.AF_PACKET, socket.SOCK_DGRAM, socket.htons(_MARKER))
        self._markers.settimeout(_SECONDS)
        self._learner = Learner(stack)
        # See packets.py.
        write_setting("netfilter/nf_conntrack_checksum", "0")
        # On one CPU, all packets pass one queue in their order.
        os.sched_setaffinity(0, sorted(os.sched_getaffinity(0))[-1:])

    def send(self, packet: Packet, place: str, tag: int) -> Optional[Arrival]:
        """Let a packet arrive on an interface, or send it from the NODE. Return None if it comes out nowhere."""
        for _attempt in range(_MOST_ATTEMPTS):
            arrival = self._send_once(packet, place, tag)
            if not self._learner.learn(packet, tag):
                return arrival
        raise CopyError(f"NAT gives each packet from {packet.source} to {packet.destination} a new address")

    def _send_once(self, packet: Packet, place: str, tag: int) -> Optional[Arrival]:
        delivered = self._raw_socket(packet.family, packet.number)
        data = packets.encode(packet, tag)
        if place == NODE:
            self._send_from_node(packet, data)
        else:
            link = self._links[place]
            self._sender.sendto(_ethernet(link.mac, _ETHER_TYPES[packet.family]) + data, (link.far_end, 0))
        arrival = self._receive(delivered, packet, tag)
        if arrival is None:
            self._await_queue()
            arrival = self._receive(delivered, packet, tag)
        return arrival

    def _send_from_node(self, packet: Packet, data: bytes) -> None:
        # The routing rules look at this source, not at the one in the header.
        source = packed(packet.source)
        if packet.family == socket.AF_INET6:
            option = (socket.IPPROTO_IPV6, socket.IPV6_PKTINFO, source + bytes(4))
        else:
            option = (socket.IPPROTO_IP, _IP_PKTINFO, bytes(4) + source + bytes(4))
        # A rule's drop, or the lack of a route, makes the call fail.
        with contextlib.suppress(OSError):
            self._raw_socket(packet.family, socket.IPPROTO_RAW).sendmsg([data], [option], 0, (packet.destination, 0))

    def _receive(self, delivered: socket.socket, sent: Packet, tag: int) -> Optional[Arrival]:
        found = None
        with contextlib.suppress(BlockingIOError):
            while True:
                data, (name, ether_type, direction, *_rest) = self._frames.recvfrom(2048)
                has_left = name in self._near_ends and direction != socket.PACKET_OUTGOING
                packet = packets.decode(data, sent, tag) if has_left and ether_type != _MARKER else None
                found = Arrival(self._near_ends[name], packet) if packet else found
        with contextlib.suppress(BlockingIOError):
            while True:
                packet = _read_delivered(delivered, sent, tag)
                found = Arrival(NODE, packet) if packet else found
        return found

    def _await_queue(self) -> None:
        """Wait until the kernel has handled the packets that are on their way. On a busy node, it puts that off."""
        for _hop in range(_HOPS):
            self._sender.sendto(_ethernet(bytes(6), _MARKER) + bytes(4), ("lo", 0))
            self._markers.recv(64)

    def _raw_socket(self, family: int, protocol: int) -> socket.socket:
        """A raw socket gets a packet after all rules for input have let it pass."""
        if (family, protocol) not in self._raw:
            self._raw[family, protocol] = self._socket(family, socket.SOCK_RAW, protocol)
            if family == socket.AF_INET6:
                self._raw[family, protocol].setsockopt(socket.IPPROTO_IPV6, socket.IPV6_RECVPKTINFO, 1)
        return self._raw[family, protocol]

    def _socket(self, family: int, kind: int, protocol: int) -> socket.socket:
        created = self._stack.enter_context(socket.socket(family, kind, protocol))
        created.setblocking(False)
        return created


def _ethernet(destination: bytes, ether_type: int) -> bytes:
    return destination + b"\x02\xff\0\0\0\x01" + struct.pack("!H", ether_type)


def _read_delivered(channel: socket.socket, sent: Packet, tag: int) -> Optional[Packet]:
    data, options, _flags, sender = channel.recvmsg(2048, 256)
    if sent.family == socket.AF_INET:
        return packets.decode(data, sent, tag)
    # A raw socket of IPv6 gets no header.
    destination = socket.inet_ntop(socket.AF_INET6, options[0][2][:16])
    return packets.decode_payload(data, sent._replace(source=sender[0].partition("%")[0], destination=destination), tag)
