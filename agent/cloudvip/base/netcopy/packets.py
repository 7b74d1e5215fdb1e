# SPDX-License-Identifier: GPL-3.0-or-later
"""Write and read the first packet of a connection, and its answer. No input or output."""

import socket
import struct
from typing import NamedTuple, Optional

TCP = "tcp"
UDP = "udp"
ICMP = "icmp"
VRRP = "vrrp"
FAMILY_NAMES = {socket.AF_INET.value: "IPv4", socket.AF_INET6.value: "IPv6"}
_NUMBERS = {TCP: 6, UDP: 17, ICMP: 1, VRRP: 112}
_ICMPV6 = 58
_SYN = 0x02
_ACK = 0x10
# The ICMP types of an echo request and its reply, by whether the packet is IPv6.
_ECHO = {False: (8, 0), True: (128, 129)}
# Larger than any link's, so that each clamp shows.
LARGEST_MSS = 65495


class Packet(NamedTuple):
    """A SYN, a datagram, an echo request or an advert, or the answer to one.

    source_port: with ICMP, the echo's ID. mss: the largest segment that a SYN offers.
    """

    source: str
    destination: str
    protocol: str
    source_port: int
    port: int
    is_answer: bool = False
    mss: int = LARGEST_MSS

    @property
    def family(self) -> int:
        return family_of(self.source)

    @property
    def number(self) -> int:
        """The number of its protocol."""
        return _ICMPV6 if self.protocol == ICMP and self.family == socket.AF_INET6 else _NUMBERS[self.protocol]

    def answer(self) -> "Packet":
        ports = (self.source_port, 0) if self.protocol == ICMP else (self.port, self.source_port)
        return Packet(self.destination, self.source, self.protocol, *ports, is_answer=True)


def family_of(address: str) -> int:
    return socket.AF_INET6 if ":" in address else socket.AF_INET


def packed(address: str) -> bytes:
    return socket.inet_pton(family_of(address), address)


def encode(packet: Packet, tag: int) -> bytes:
    """Return a packet with its IP header. tag: a number by which decode() knows it, whatever NAT has changed."""
    addresses = packed(packet.source) + packed(packet.destination)
    payload = _payload(packet, tag, addresses)
    hops = 255 if packet.protocol == VRRP else 64
    if packet.family == socket.AF_INET6:
        return struct.pack("!IHBB", 6 << 28, len(payload), packet.number, hops) + addresses + payload
    header = struct.pack("!BxHHHBB", 0x45, 20 + len(payload), tag & 0xFFFF, 0x4000, hops, packet.number)
    return header + struct.pack("!H", _checksum(header + addresses)) + addresses + payload


def decode(data: bytes, sent: Packet, tag: int) -> Optional[Packet]:
    """Return what has become of the packet `sent`, or None if `data`, which has an IP header, is another one."""
    if data[0] >> 4 == 6:
        number = data[6]
        addresses = (data[8:24], data[24:40])
        payload = data[40:]
    else:
        number = data[9]
        addresses = (data[12:16], data[16:20])
        payload = data[4 * (data[0] & 0xF) :]
    if number != sent.number or len(addresses[0]) != len(packed(sent.source)):
        return None
    source, destination = (socket.inet_ntop(sent.family, each) for each in addresses)
    return decode_payload(payload, sent._replace(source=source, destination=destination), tag)


def decode_payload(payload: bytes, sent: Packet, tag: int) -> Optional[Packet]:
    """The same for the part behind the IP header."""
    offset = 4 if sent.protocol == TCP else 8
    if payload[offset : offset + 4] != struct.pack("!I", tag):
        return None
    if sent.protocol == ICMP:
        is_same_type = payload[0] == _ECHO[sent.family == socket.AF_INET6][sent.is_answer]
        return sent._replace(source_port=struct.unpack_from("!H", payload, 4)[0]) if is_same_type else None
    if sent.protocol == VRRP:
        return sent
    source_port, port = struct.unpack_from("!HH", payload)
    mss = int.from_bytes(payload[22:24], "big") if sent.protocol == TCP else sent.mss
    return sent._replace(source_port=source_port, port=port, mss=mss)


def _payload(packet: Packet, tag: int, addresses: bytes) -> bytes:
    is_ipv6 = packet.family == socket.AF_INET6
    if packet.protocol == VRRP:
        return struct.pack("!B7xI", 0x31, tag)
    if packet.protocol == ICMP:
        kind = _ECHO[is_ipv6][packet.is_answer]
        payload = struct.pack("!B3xHHI", kind, packet.source_port, 1, tag)
        pseudo_header = addresses + struct.pack("!HH", _ICMPV6, len(payload)) if is_ipv6 else b""
        return payload[:2] + struct.pack("!H", _checksum(pseudo_header + payload)) + payload[4:]

    ports = struct.pack("!HH", packet.source_port, packet.port)
    if packet.protocol == UDP:
        before = ports + struct.pack("!H", 12)
        after = struct.pack("!I", tag)
    else:
        acknowledged, flags = (tag + 1, _SYN | _ACK) if packet.is_answer else (0, _SYN)
        before = ports + struct.pack("!IIBBH", tag, acknowledged, 6 << 4, flags, 0xFFFF)
        after = struct.pack("!2xBBH", 2, 4, packet.mss)
    pseudo_header = addresses + struct.pack("!HH", packet.number, len(before) + 2 + len(after))
    # Nothing listens in the copy, and its refusal would end the tracked connection. So the checksum is wrong: the
    # packet passes all rules and reaches our raw socket, and then TCP or UDP ignores it.
    wrong = _checksum(pseudo_header + before + after) % 0xFFFE + 1
    return before + struct.pack("!H", wrong) + after


def _checksum(data: bytes) -> int:
    return -int.from_bytes(data, "big") % 0xFFFF
