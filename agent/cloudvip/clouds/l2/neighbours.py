# SPDX-License-Identifier: GPL-3.0-or-later
"""Announce addresses and probe for their owners, with ARP for IPv4 and neighbour discovery for IPv6."""

import contextlib
import select
import socket
import struct
import time
from typing import Collection, Dict, List, NamedTuple, Sequence, Set, Tuple

_ARP = 0x0806
_IPV4 = 0x0800
_REQUEST = 1
_REPLY = 2
_BROADCAST_MAC = b"\xff" * 6
_ZERO_MAC = bytes(6)
# The minimum length of an Ethernet frame, without its checksum.
_SHORTEST = 60
_SOLICITATION = 135
_ADVERTISEMENT = 136
_SOURCE_MAC = 1
_TARGET_MAC = 2
_IS_ROUTER = 0x80000000
_OVERRIDE = 0x20000000
_ALL_NODES = "ff02::1"
# The socket option ICMP6_FILTER, which Python does not define. Each set bit blocks a type of message.
_FILTER = 1
_ONLY_ADVERTISEMENTS = struct.pack("=8I", *(0xFFFFFFFF & ~(1 << _ADVERTISEMENT >> 32 * word) for word in range(8)))
_SOLICITED = 0x40000000
# Seconds after which to repeat a request, because a neighbour may miss one.
_RESEND_SECONDS = 0.2
# Pause for _BURST_PAUSE seconds after every _BURST addresses, because a socket buffers only about 250 packets.
_BURST = 32
_BURST_PAUSE = 0.005


class AddressProbe(NamedTuple):
    """An ARP request or neighbour solicitation for `address`.

    mac: the MAC address of the sending interface.
    sender: the interface's own IPv4 address, not a VIP. OpenStack drops requests without one.
    """

    interface: str
    mac: str
    address: str
    sender: str = "0.0.0.0"


class ProbeReplies(NamedTuple):
    """The MAC addresses of all devices that answer for an address, and of those that announce it unsolicited."""

    answering: Set[str]
    announcing: Set[str]


def _packed(mac: str) -> bytes:
    return bytes.fromhex(mac.replace(":", ""))


def _text(mac: bytes) -> str:
    return ":".join(f"{byte:02x}" for byte in mac)


def _arp(operation: int, mac: bytes, sender: bytes, target_mac: bytes, target: bytes) -> bytes:
    """Build a broadcast Ethernet frame with an ARP packet."""
    head = _BROADCAST_MAC + mac + struct.pack("!HHHBBH", _ARP, 1, _IPV4, 6, 4, operation)
    return (head + mac + sender + target_mac + target).ljust(_SHORTEST, b"\0")


def announce(interface: str, mac: str, addresses: Sequence[str], router: bool) -> None:
    """Send gratuitous ARP, or unsolicited neighbour advertisements, for the addresses. Raises OSError."""
    own = _packed(mac)
    ipv4 = [socket.inet_aton(address) for address in addresses if ":" not in address]
    if ipv4:
        # Share one socket, because the kernel takes milliseconds to close a packet socket.
        with socket.socket(socket.AF_PACKET, socket.SOCK_RAW) as link:
            link.bind((interface, 0))
            for number, ip in enumerate(ipv4, 1):
                # Send both a request and a reply, because some devices accept only one of them. Linux accepts a reply
                # whose sender and target are equal.
                link.send(_arp(_REQUEST, own, ip, _ZERO_MAC, ip))
                link.send(_arp(_REPLY, own, ip, own, ip))
                if not number % _BURST:
                    time.sleep(_BURST_PAUSE)
    for address in addresses:
        if ":" in address:
            _advertise(interface, own, address, router)


def _icmpv6(interface: str) -> socket.socket:
    channel = socket.socket(socket.AF_INET6, socket.SOCK_RAW, socket.IPPROTO_ICMPV6)
    channel.setsockopt(socket.IPPROTO_ICMPV6, _FILTER, _ONLY_ADVERTISEMENTS)
    channel.setsockopt(socket.SOL_SOCKET, socket.SO_BINDTODEVICE, interface.encode() + b"\0")
    # Neighbour discovery requires a hop limit of 255, which proves that the packet has not passed a router.
    channel.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_MULTICAST_HOPS, 255)
    channel.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_MULTICAST_LOOP, 0)
    return channel


def _advertise(interface: str, mac: bytes, address: str, router: bool) -> None:
    flags = _OVERRIDE | (_IS_ROUTER if router else 0)
    head = struct.pack("!BBHI", _ADVERTISEMENT, 0, 0, flags) + socket.inet_pton(socket.AF_INET6, address)
    with _icmpv6(interface) as channel:
        channel.bind((address, 0))
        channel.sendto(head + bytes((_TARGET_MAC, 1)) + mac, (_ALL_NODES, 0, 0, socket.if_nametoindex(interface)))


def find_owners(probes: Sequence[AddressProbe], seconds: float) -> Dict[str, ProbeReplies]:
    """Send the requests, listen for `seconds`, and return the MAC addresses that answer for each address.

    Interfaces that cannot send are skipped. Raises PermissionError.
    """
    replies = {probe.address: ProbeReplies(set(), set()) for probe in probes}
    with contextlib.ExitStack() as stack:
        channels: Dict[Tuple[str, bool], socket.socket] = {}
        for interface, ipv6 in {(probe.interface, ":" in probe.address) for probe in probes}:
            try:
                channels[interface, ipv6] = stack.enter_context(_icmpv6(interface) if ipv6 else _arp_only(interface))
            except PermissionError:
                raise
            except OSError:
                continue
        listening = list(channels.values())
        for pause in (_RESEND_SECONDS, seconds - _RESEND_SECONDS):
            for number, probe in enumerate(probes, 1):
                channel = channels.get((probe.interface, ":" in probe.address))
                if channel:
                    with contextlib.suppress(OSError):
                        _send(channel, probe)
                if not number % _BURST:
                    _listen(listening, time.monotonic() + _BURST_PAUSE, replies)
            _listen(listening, time.monotonic() + pause, replies)
    return replies


def answered(interface: str, mac: str, senders: Collection[str], neighbour: str, seconds: float) -> Set[str]:
    """Send an ARP request to `neighbour` from each sender, and return the senders that get a reply. Raises OSError."""
    left = set(senders)

    def listen(link: socket.socket, pause: float) -> None:
        end = time.monotonic() + pause
        while left and select.select([link], (), (), max(0.0, end - time.monotonic()))[0]:
            data = link.recv(2048)
            # Count only replies: the neighbour's own requests arrive even if all of this node's frames are dropped.
            if parse_arp(data)[0] == neighbour and data[20:22] == struct.pack("!H", _REPLY):
                left.discard(socket.inet_ntoa(data[38:42].ljust(4, b"\0")))

    with _arp_only(interface) as link:
        for pause in (_RESEND_SECONDS, seconds - _RESEND_SECONDS):
            for number, sender in enumerate(list(left), 1):
                _send(link, AddressProbe(interface, mac, neighbour, sender))
                if not number % _BURST:
                    listen(link, _BURST_PAUSE)
            listen(link, pause)
    return set(senders) - left


def _arp_only(interface: str) -> socket.socket:
    link = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(_ARP))
    link.bind((interface, _ARP))
    return link


def _send(channel: socket.socket, probe: AddressProbe) -> None:
    mac = _packed(probe.mac)
    if ":" not in probe.address:
        sender = socket.inet_aton(probe.sender)
        target = socket.inet_aton(probe.address)
        channel.send(_arp(_REQUEST, mac, sender, _ZERO_MAC, target))
        return
    target = socket.inet_pton(socket.AF_INET6, probe.address)
    packet = struct.pack("!BBHI", _SOLICITATION, 0, 0, 0) + target + bytes((_SOURCE_MAC, 1)) + mac
    group = socket.inet_ntop(socket.AF_INET6, bytes.fromhex("ff0200000000000000000001ff") + target[13:])
    channel.sendto(packet, (group, 0, 0, socket.if_nametoindex(probe.interface)))


def _listen(channels: List[socket.socket], end: float, replies: Dict[str, ProbeReplies]) -> None:
    """Add the replies and announcements that arrive to `replies`, until the monotonic time `end`."""
    while True:
        left = end - time.monotonic()
        if left <= 0:
            return
        for channel in select.select(channels, (), (), left)[0]:
            try:
                data = channel.recv(2048)
            except OSError:
                # The interface has just gone down. The socket raises this error only once.
                continue
            address, mac, unsolicited = (parse_advertisement if channel.family == socket.AF_INET6 else parse_arp)(data)
            if address in replies and len(mac) == len(_ZERO_MAC):
                replies[address].answering.add(_text(mac))
                if unsolicited:
                    replies[address].announcing.add(_text(mac))


def parse_arp(data: bytes) -> Tuple[str, bytes, bool]:
    """Return an ARP packet's sender IP address and MAC address, and whether it is a gratuitous ARP."""
    sender = data[28:32].ljust(4, b"\0")
    target = data[38:42]
    return socket.inet_ntoa(sender), data[22:28], sender == target


def parse_advertisement(data: bytes) -> Tuple[str, bytes, bool]:
    """Return a neighbour advertisement's target IPv6 address and MAC address, and whether it is unsolicited."""
    data = data.ljust(24, b"\0")
    address = socket.inet_ntop(socket.AF_INET6, data[8:24])
    unsolicited = not struct.unpack("!I", data[4:8])[0] & _SOLICITED
    options = data[24:]
    while len(options) >= 8 and options[1]:
        if options[0] == _TARGET_MAC:
            return address, options[2:8], unsolicited
        options = options[8 * options[1] :]
    return address, b"", unsolicited
