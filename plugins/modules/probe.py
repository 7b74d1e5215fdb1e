#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Module probe; see DOCUMENTATION."""

DOCUMENTATION = r"""
module: probe
short_description: Measure for how long addresses do not answer
version_added: "0.2.0"
author: The cloudvip authors
description:
  - First sends at most eight pings to each address, within a minute, until somebody has written C(seen) into O(file).
    Write that only if the machine that is meant has seen them, which O(listen) finds out there.
  - Then pings each address every 10 ms until the file is gone, and returns when there was no answer. Run it with
    C(async), do what may interrupt the addresses, and delete the file.
  - Meanwhile, the file says C(well) if everything has answered for a second, and otherwise C(lost).
extends_documentation_fragment: cloudvip.ha.attributes.info
options:
  addresses:
    description: The IPv4 and IPv6 addresses.
    type: list
    elements: str
    required: true
  token:
    description: A random text that all pings carry.
    type: str
    required: true
  file:
    description: An empty file. The module never creates it.
    type: path
  listen:
    description: >-
      Send nothing. Wait up to 30 seconds for pings with the token, which this machine may answer or forward, and return
      to which addresses they go. Needs root.
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: Measure how long the VIP is away
  cloudvip.ha.probe:
    addresses: [192.0.2.50]
    token: 5d8c1f0e
    file: /tmp/probing
  async: 600
  poll: 0

- name: Find out whether its node sees the pings
  cloudvip.ha.probe:
    addresses: [192.0.2.50]
    token: 5d8c1f0e
    listen: true
  delegate_to: web1
"""

RETURN = r"""
seen:
  description: The addresses to which pings go by way of this machine.
  returned: with O(listen)
  type: list
  elements: str
outages:
  description: >-
    For each address, when it stopped answering and when it answered again, in seconds since the epoch. The end is null
    if it did not answer any more.
  returned: without O(listen)
  type: dict
  sample: {192.0.2.50: [[1700000000.5, 1700000001.1]]}
ended:
  description: When the last ping was sent.
  returned: without O(listen)
  type: float
resolution:
  description: The longest time between two pings to an address, in seconds.
  returned: without O(listen)
  type: float
"""

import contextlib
import ctypes
import os
import select
import socket
import struct
import time
from typing import Dict, Iterator, List, Optional, Sequence, Set, Tuple

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._unexpected import run_module

# Seconds at which to ping an address of which nobody knows yet whose it is. On a busy machine, it takes a while until
# somebody listens.
FIRST = (0, 1, 2, 4, 8, 16, 32, 64)
_LISTEN = 30.0
_INTERVAL = 0.01
# Seconds. An answer that comes later helps no client. One that is on its way for less means nothing yet.
LATE, IN_FLIGHT = 1.0, 0.2
REQUEST = {socket.AF_INET: 8, socket.AF_INET6: 128}
ANSWER = {socket.AF_INET: 0, socket.AF_INET6: 129}
_HEADER, _NUMBERS = struct.Struct("!BBHHH"), struct.Struct("!HI")
# Of a packet of each family: its type on the wire, where it says what it carries, and where its sender is.
_PACKETS = {
    socket.AF_INET: (0x0800, 9, socket.IPPROTO_ICMP, slice(12, 16)),
    socket.AF_INET6: (0x86DD, 6, socket.IPPROTO_ICMPV6, slice(8, 24)),
}
_SO_ATTACH_FILTER = 26


def family_of(address: str) -> socket.AddressFamily:
    """Return the family of an address."""
    return socket.AF_INET6 if ":" in address else socket.AF_INET


def message(kind: int, token: bytes, index: int, number: int) -> bytes:
    """Return a ping with its checksum, which Linux leaves to root."""
    body = token + _NUMBERS.pack(index, number)
    whole = _HEADER.pack(kind, 0, 0, 0, number & 0xFFFF) + body + bytes(len(body) % 2)
    total = sum(struct.unpack(f"!{len(whole) // 2}H", whole))
    total = (total >> 16) + (total & 0xFFFF)
    return _HEADER.pack(kind, 0, ~(total + (total >> 16)) & 0xFFFF, 0, number & 0xFFFF) + body


def open_channel(family: socket.AddressFamily) -> socket.socket:
    """Return a socket for pings. Raises PermissionError."""
    protocol = socket.IPPROTO_ICMP if family == socket.AF_INET else socket.IPPROTO_ICMPV6
    try:
        found = socket.socket(family, socket.SOCK_DGRAM, protocol)
    except PermissionError:
        # Some systems let root do only this.
        found = socket.socket(family, socket.SOCK_RAW, protocol)
    found.setblocking(False)
    return found


def arrived(channel: socket.socket, token: bytes) -> Iterator[Tuple[int, int]]:
    """Yield the two numbers of each answer with the token."""
    for data in received(channel):
        if channel.type == socket.SOCK_RAW and channel.family == socket.AF_INET:
            data = data[(data[0] & 15) * 4 :]
        yield from numbers(data, ANSWER[channel.family], token)


def received(channel: socket.socket) -> Iterator[bytes]:
    """Yield what has come."""
    with contextlib.suppress(OSError):
        while True:
            yield channel.recvfrom(2048)[0]


def numbers(data: bytes, kind: int, token: bytes) -> Iterator[Tuple[int, int]]:
    """Yield the two numbers of a ping or an answer if it has the token."""
    body = data[_HEADER.size :]
    if data[:1] == bytes([kind]) and body[: -_NUMBERS.size] == token:
        yield _NUMBERS.unpack(body[-_NUMBERS.size :])


def overhear(family: socket.AddressFamily) -> socket.socket:
    """Return a socket that gets every ping that reaches this machine, whomever it is for. Raises PermissionError."""
    kind, position, protocol, _ = _PACKETS[family]
    found = socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM, socket.htons(kind))
    # A router has too many packets to look at each of them here. So the kernel chooses: it loads the byte that says
    # what a packet carries, compares it, and passes on all of the packet or nothing.
    steps = [(0x30, 0, 0, position), (0x15, 0, 1, protocol), (0x06, 0, 0, 0xFFFF), (0x06, 0, 0, 0)]
    code = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *step) for step in steps))
    found.setsockopt(socket.SOL_SOCKET, _SO_ATTACH_FILTER, struct.pack("HP", len(steps), ctypes.addressof(code)))
    found.setblocking(False)
    return found


def overheard(channel: socket.socket, family: socket.AddressFamily, token: bytes) -> Iterator[Tuple[str, int]]:
    """Yield the sender and the first number of each ping with the token."""
    for packet in received(channel):
        start = (packet[0] & 15) * 4 if family == socket.AF_INET else 40
        for index, _ in numbers(packet[start:], REQUEST[family], token):
            yield socket.inet_ntop(family, packet[_PACKETS[family][3]]), index


def listen(addresses: Sequence[str], token: bytes, seconds: float = _LISTEN) -> List[str]:
    """Return the addresses that others ping with the token by way of this machine."""
    channels = {overhear(family): family for family in {family_of(a) for a in addresses}}
    seen: Set[str] = set()
    end = time.monotonic() + seconds
    while len(seen) < len(addresses) and time.monotonic() < end:
        for channel in select.select(list(channels), [], [], max(0.0, end - time.monotonic()))[0]:
            # A machine that pings its own address proves nothing.
            found = overheard(channel, channels[channel], token)
            seen.update(addresses[i] for sender, i in found if sender != addresses[i])
    return sorted(seen)


class Prober:
    """Pings all addresses in turns. Raises OSError if it cannot."""

    def __init__(self, addresses: Sequence[str], token: bytes) -> None:
        self.addresses = addresses
        self._token = token
        self._channels = [open_channel(family_of(address)) for address in addresses]
        for channel, address in zip(self._channels, addresses):
            # The kernel keeps the sender's address. If that goes, such as with a VPN, nothing is sent another way.
            channel.connect((address, 0))
        self.begin()

    def begin(self) -> None:
        """Forget what was sent until now."""
        self.sent: List[List[float]] = [[] for _ in self.addresses]
        self.answered: List[Dict[int, float]] = [{} for _ in self.addresses]

    def ask(self) -> None:
        """Ping every address."""
        for index, channel in enumerate(self._channels):
            number = len(self.sent[index])
            self.sent[index].append(time.monotonic())
            # What the kernel will not even send is lost like any other.
            with contextlib.suppress(OSError):
                channel.send(message(REQUEST[channel.family], self._token, index, number))

    def receive(self, seconds: float) -> None:
        """Take answers for so long."""
        end = time.monotonic() + seconds
        while True:
            left = end - time.monotonic()
            for channel in select.select(self._channels, [], [], max(0.0, left))[0]:
                for index, number in arrived(channel, self._token):
                    self.answered[index].setdefault(number, time.monotonic())
            if left <= 0:
                return

    def is_well(self) -> bool:
        """Return whether every ping of the last second was answered."""
        end = time.monotonic() - IN_FLIGHT
        for sent, answered in zip(self.sent, self.answered):
            recent = [n for n in range(max(0, len(sent) - 200), len(sent)) if end - 1 <= sent[n] <= end]
            if sent[0] > end - 1 or not recent or any(n not in answered for n in recent):
                return False
        return True


def read(path: str) -> Optional[str]:
    """Return what a file says, None if it is gone."""
    try:
        with open(path, encoding="utf-8") as stream:
            return stream.read().strip()
    except FileNotFoundError:
        return None


def is_known(prober: Prober, path: str) -> bool:
    """Send a few pings, and wait for the word that they were seen where they should be."""
    turn = 0
    while True:
        said = read(path)
        if said is None or said == "seen":
            return said is not None
        if turn in FIRST:
            prober.ask()
        turn += 1
        prober.receive(1.0)


def measure(prober: Prober, path: str) -> None:
    """Ping until the file is gone."""
    prober.begin()
    due = looked = time.monotonic()
    said = "seen"
    while True:
        prober.ask()
        # A turn that was missed is left out: a burst afterwards would measure nothing that happened in it.
        due = max(due + _INTERVAL, time.monotonic())
        prober.receive(due - time.monotonic())
        if time.monotonic() < looked + IN_FLIGHT:
            continue
        looked = time.monotonic()
        if read(path) is None:
            break
        now = "well" if prober.is_well() else "lost"
        if now != said:
            # All of these words are equally long.
            said = now
            with contextlib.suppress(FileNotFoundError), open(path, "r+", encoding="utf-8") as stream:
                stream.write(said)
    prober.receive(IN_FLIGHT)


def outages(sent: Sequence[float], answered: Dict[int, float]) -> List[List[Optional[float]]]:
    """Return the runs of lost pings, each until the next one that was answered was sent."""
    found: List[List[Optional[float]]] = []
    away = False
    for number, at in enumerate(sent):
        lost = answered.get(number, at + 2 * LATE) - at > LATE
        if lost and not away:
            found.append([at, None])
        elif away and not lost:
            found[-1][1] = at
        away = lost
    return found


def main() -> None:
    """Run the module."""
    module = AnsibleModule(
        argument_spec={
            "addresses": {"type": "list", "elements": "str", "required": True},
            "token": {"type": "str", "required": True, "no_log": False},
            "file": {"type": "path"},
            "listen": {"type": "bool", "default": False},
        },
        required_if=[("listen", False, ["file"])],
        supports_check_mode=True,
    )
    addresses, token, path = module.params["addresses"], module.params["token"].encode(), module.params["file"]
    try:
        if module.params["listen"]:
            module.exit_json(changed=False, seen=listen(addresses, token))
        prober = Prober(addresses, token)
    except PermissionError:
        module.fail_json(msg="this user may not ping; set ansible_become to true for this host")
    except OSError as error:
        module.fail_json(msg="cannot ping {}: {}".format(", ".join(addresses), error.strerror))
    if not is_known(prober, path):
        module.fail_json(msg="nobody has said that the pings arrive where they should")
    # While this program waits for its turn on a busy machine, it sees nothing. Only root may do this.
    with contextlib.suppress(OSError):
        os.setpriority(os.PRIO_PROCESS, 0, -15)
    measure(prober, path)
    # Others may set the clock meanwhile, so take only one moment from it.
    shift = time.time() - time.monotonic()
    times = prober.sent[0]
    module.exit_json(
        changed=False,
        outages={
            address: [[None if at is None else at + shift for at in outage] for outage in outages(sent, answered)]
            for address, sent, answered in zip(addresses, prober.sent, prober.answered)
        },
        ended=times[-1] + shift,
        resolution=max([b - a for a, b in zip(times, times[1:])], default=0.0),
    )


if __name__ == "__main__":
    run_module(main)
