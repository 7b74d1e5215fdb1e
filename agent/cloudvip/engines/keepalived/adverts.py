# SPDX-License-Identifier: GPL-3.0-or-later
"""Listen for the peers' VRRP adverts, to find out whether they reach keepalived or the local firewall drops them.

A packet socket receives an advert before the node's firewall. A raw socket, like keepalived's, receives it afterwards.
"""

import array
import select
import socket
import struct
import time
from typing import Collection, Dict, NamedTuple, Sequence, Tuple

VRRP = 112
_IPV4 = 0x0800
_SO_ATTACH_FILTER = 26
# A BPF program that loads the IP protocol byte, accepts the first 128 bytes of VRRP packets, and drops other packets.
_ONLY_VRRP = ((0x30, 0, 0, 9), (0x15, 0, 1, VRRP), (0x06, 0, 0, 128), (0x06, 0, 0, 0))
# Another that skips the IP header, and accepts only the virtual router 0. Adverts would keep waking its reader.
_ONLY_ROUTER_0 = ((0xB1, 0, 0, 0), (0x50, 0, 0, 1), (0x15, 0, 1, 0), (0x06, 0, 0, 65535), (0x06, 0, 0, 0))
# Extra seconds to wait for an advert that was seen on the wire to pass the firewall.
_GRACE = 0.1


class Adverts(NamedTuple):
    """Senders' addresses by virtual router ID. arrived: adverts on the wire. accepted: those that pass the firewall."""

    arrived: Dict[int, str]
    accepted: Dict[int, str]


def listen(routers: Collection[int], seconds: float) -> Adverts:
    """Listen for up to `seconds`, until an advert of each virtual router has passed the firewall. Raises OSError."""
    found = Adverts({}, {})
    with socket.socket(socket.AF_INET, socket.SOCK_RAW, VRRP) as inner, packet_socket() as outer:
        for channels, limit in (([inner, outer], seconds), ([inner], _GRACE)):
            end = time.monotonic() + limit
            while not set(routers) <= set(found.accepted) and time.monotonic() < end:
                for channel in select.select(channels, (), (), max(0.0, end - time.monotonic()))[0]:
                    packet, origin = channel.recvfrom(128)
                    if channel is inner or origin[2] == socket.PACKET_HOST:
                        record_advert(packet, found.accepted if channel is inner else found.arrived)
    return found


def has_socket(table: str = "/proc/net/raw") -> bool:
    """Return whether keepalived has a raw VRRP socket open. Raises OSError.

    keepalived may lose its socket permanently when an interface is recreated.
    """
    with open(table, encoding="ascii") as stream:
        # The kernel lists the IP protocol in the port column. Unlike cloudvip's sockets, keepalived's are unconnected.
        return any(f":{VRRP:04X} 00000000:" in line for line in stream)


def connect(own: str, peer: str) -> socket.socket:
    """Open a socket for the health messages between this node's address and a peer's. Raises OSError."""
    channel = socket.socket(socket.AF_INET, socket.SOCK_RAW, VRRP)
    try:
        _attach(channel, _ONLY_ROUTER_0)
        channel.bind((own, 0))
        channel.connect((peer, 0))
    except OSError:
        channel.close()
        raise
    return channel


def packet_socket() -> socket.socket:
    """Open a packet socket that receives the first 128 bytes of each VRRP packet. Raises OSError."""
    channel = socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM, socket.htons(_IPV4))
    _attach(channel, _ONLY_VRRP)
    return channel


def _attach(channel: socket.socket, steps: Sequence[Tuple[int, int, int, int]]) -> None:
    program = array.array("B", b"".join(struct.pack("HBBI", *step) for step in steps))
    channel.setsockopt(socket.SOL_SOCKET, _SO_ATTACH_FILTER, struct.pack("HL", len(steps), program.buffer_info()[0]))


def record_advert(packet: bytes, senders: Dict[int, str]) -> None:
    """Add the sender of a unicast advert under its virtual router id. Other packets are ignored."""
    header = (packet[0] & 0x0F) * 4 if packet else 0
    # Our adverts are unicast. A multicast advert belongs to another cluster.
    if len(packet) > max(20, header + 1) and packet[9] == VRRP and packet[16] < 224:
        senders[packet[header + 1]] = socket.inet_ntoa(packet[12:16])
