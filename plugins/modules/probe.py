#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

DOCUMENTATION = r"""
module: probe
short_description: Measure for how long addresses do not answer
version_added: "0.2.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - First sends at most eight pings to each address, within a minute, and waits until the caller writes C(seen) into
    O(file). Write that only after O(listen) on the intended machine has confirmed that the pings arrive there.
  - Then pings each address every 10 ms until the file is deleted, and returns the outages. Run the module with
    C(async), cause the fault, and delete the file.
  - During the measurement, the file contains C(well) if all addresses have answered for a second, and otherwise
    C(lost).
  - For a user who may open neither a ping socket nor a raw one, it runs the program C(ping), every 20 ms or as often as
    that permits.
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
  dry_run:
    description: Send nothing to the addresses. Only fail if this user cannot ping at all.
    type: bool
    default: false
    version_added: "0.4.0"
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
  description: The addresses whose pings reach this machine.
  returned: with O(listen)
  type: list
  elements: str
outages:
  description: >-
    For each address, when it stopped answering and when it answered again, in seconds since the epoch. The end is null
    if it did not answer any more. The times are those at the address, half a round trip after a ping was sent.
  returned: with O(file)
  type: dict
  sample: {192.0.2.50: [[1700000000.5, 1700000001.1]]}
ended:
  description: When the last ping was sent.
  returned: with O(file)
  type: float
resolution:
  description: The longest time between two pings to an address, in seconds.
  returned: with O(file)
  type: float
program:
  description: The program that has sent the pings. Empty if the module has sent them itself.
  returned: with O(file)
  type: str
  sample: /usr/bin/ping
  version_added: "0.4.0"
"""

import contextlib
import ctypes
import os
import select
import socket
import struct
import time
from typing import Any, Dict, Iterator, List, Optional, Sequence, Set

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._ping import program, sockets
from ..module_utils._ping.series import JITTER, LATE, Series, family_of
from ..module_utils._unexpected import run_module

# The seconds at which to send an unmeasured ping, until the holder confirms that the pings reach it. On a busy machine,
# the listener takes a while to start.
UNMEASURED_PING_TIMES = (0, 1, 2, 4, 8, 16, 32, 64)
_LISTEN = 30.0
# For each address family: the EtherType, the offset of the IP header's protocol field, ICMP's protocol number, and the
# position of the source address.
_PACKETS = {
    socket.AF_INET: (0x0800, 9, socket.IPPROTO_ICMP, slice(12, 16)),
    socket.AF_INET6: (0x86DD, 6, socket.IPPROTO_ICMPV6, slice(8, 24)),
}
_SO_ATTACH_FILTER = 26
_REMEDY = (
    "Install ping (iputils-ping or iputils), permit ping sockets with sysctl net.ipv4.ping_group_range='{0} {0}', "
    "or name another host that may ping with --extra-vars drill_prober=HOST"
)


def capture_socket(family: socket.AddressFamily) -> socket.socket:
    """Return a packet socket that captures all incoming ICMP, including forwarded packets. Raises PermissionError."""
    kind, position, protocol, _sender = _PACKETS[family]
    found = socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM, socket.htons(kind))
    # A router has too much traffic to inspect in Python, so attach a BPF filter: load the protocol byte, compare it
    # with ICMP, and accept or drop the whole packet.
    steps = [(0x30, 0, 0, position), (0x15, 0, 1, protocol), (0x06, 0, 0, 0xFFFF), (0x06, 0, 0, 0)]
    code = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *step) for step in steps))
    found.setsockopt(socket.SOL_SOCKET, _SO_ATTACH_FILTER, struct.pack("HP", len(steps), ctypes.addressof(code)))
    found.setblocking(False)
    return found


def pinged(packet: bytes, family: socket.AddressFamily, addresses: Sequence[str], token: bytes) -> Iterator[str]:
    """Yield the address that a captured ping was sent to. The payload identifies it, as NAT may rewrite the header."""
    data = sockets.without_ipv4_header(packet) if family == socket.AF_INET else packet[40:]
    if data[:1] != bytes([sockets.REQUEST[family]]):
        return
    sender = socket.inet_ntop(family, packet[_PACKETS[family][3]])
    named = [index for index, _number in sockets.numbers(data, sockets.REQUEST[family], token)]
    for index, address in enumerate(addresses):
        # Ignore a ping whose source is the VIP itself: a holder that pings its own address proves nothing.
        if sender != address and (index in named or program.has_signature(data[sockets.HEADER.size :], token, index)):
            yield address


def listen(addresses: Sequence[str], token: bytes, seconds: float = _LISTEN) -> List[str]:
    """Capture pings with the token for up to `seconds`, and return the addresses whose pings reach this machine."""
    channels = {capture_socket(family): family for family in {family_of(a) for a in addresses}}
    seen: Set[str] = set()
    end = time.monotonic() + seconds
    while len(seen) < len(addresses) and time.monotonic() < end:
        for channel in select.select(list(channels), [], [], max(0.0, end - time.monotonic()))[0]:
            for packet in sockets.received(channel):
                seen.update(pinged(packet, channels[channel], addresses, token))
    return sorted(seen)


def check_permission(addresses: Sequence[str]) -> None:
    """Raise CannotPingError unless this user can ping. A missing route is no error: a drill then tries public IPs."""
    families = set()
    for address in addresses:
        with contextlib.suppress(OSError):
            program.source_for(address)
            families.add(family_of(address))
    for family in families or {socket.AF_INET}:
        channel = sockets.open_socket(family)
        if channel is None:
            program.find(family)
        else:
            channel.close()


class Prober:
    """Pings all addresses. Raises CannotPingError, or OSError if an address has no route."""

    def __init__(self, addresses: Sequence[str], token: bytes) -> None:
        self._programs: Dict[socket.AddressFamily, program.PingCommand] = {}
        self.series = {address: self._open(address, token, index) for index, address in enumerate(addresses)}

    def _open(self, address: str, token: bytes, index: int) -> Series:
        family = family_of(address)
        channel = sockets.open_socket(family)
        if channel is not None:
            return sockets.SocketSeries(channel, address, token, index)
        if family not in self._programs:
            self._programs[family] = program.find(family)
        return program.ProgramSeries(self._programs[family], address, token, index)

    def receive(self, seconds: float) -> None:
        """Record replies for `seconds`."""
        end = time.monotonic() + seconds
        while True:
            left = end - time.monotonic()
            waiting = {descriptor: series for series in self.series.values() for descriptor in series.descriptors()}
            for descriptor in select.select(list(waiting), [], [], max(0.0, left))[0]:
                waiting[descriptor].receive()
            if left <= 0:
                return

    def finish(self) -> None:
        """Wait for the replies that are still in flight."""
        end = time.monotonic()
        everything = self.series.values()
        self.receive(max(series.reply_timeout() for series in everything))
        deadline = time.monotonic() + LATE + max(series.interval for series in everything)
        while time.monotonic() < deadline and not all(series.is_complete(end) for series in everything):
            self.receive(sockets.INTERVAL)
        for series in everything:
            series.complete(end)

    def close(self) -> None:
        """Stop pinging."""
        for series in self.series.values():
            series.close()

    def result(self) -> Dict[str, Any]:
        """Return the module's return values."""
        # The wall clock may have been adjusted during the measurement, so convert all monotonic times with one offset.
        shift = time.time() - time.monotonic()
        return {
            "outages": {
                address: [[None if at is None else at + shift for at in outage] for outage in series.outages()]
                for address, series in self.series.items()
            },
            "ended": max(series.sent[-1] + series.round_trip() / 2 for series in self.series.values()) + shift,
            "resolution": max(series.resolution() for series in self.series.values()),
            "program": min((found.path for found in self._programs.values()), default=""),
        }


def read(path: str) -> Optional[str]:
    """Return the text of the control file, or None if the file has been deleted."""
    try:
        with open(path, encoding="utf-8") as stream:
            return stream.read().strip()
    except FileNotFoundError:
        return None


def wait_for_confirmation(prober: Prober, path: str) -> bool:
    """Send a few unmeasured pings until the control file says "seen". Return False if the file is deleted first."""
    turn = 0
    while True:
        state = read(path)
        if state is None or state == "seen":
            return state is not None
        if turn in UNMEASURED_PING_TIMES:
            for series in prober.series.values():
                series.send_unmeasured()
        turn += 1
        prober.receive(1.0)


def measure(prober: Prober, path: str) -> None:
    """Ping until the control file is deleted, and keep the current state, "well" or "lost", in that file."""
    due = last_read = time.monotonic()
    state = "seen"
    while True:
        for series in prober.series.values():
            series.send()
        # Skip missed intervals instead of catching up: a later burst of pings cannot measure the time that was missed.
        due = max(due + sockets.INTERVAL, time.monotonic())
        prober.receive(due - time.monotonic())
        if time.monotonic() < last_read + JITTER:
            continue
        last_read = time.monotonic()
        if read(path) is None:
            break
        now = "well" if all(series.is_answering(last_read) for series in prober.series.values()) else "lost"
        if now != state:
            # "seen", "well" and "lost" have the same length, so the file can be overwritten without truncating it.
            state = now
            with contextlib.suppress(FileNotFoundError), open(path, "r+", encoding="utf-8") as stream:
                stream.write(state)
    prober.finish()


def probe(addresses: Sequence[str], token: bytes, path: str) -> Optional[Dict[str, Any]]:
    """Return the measurement, or None if the first pings were never confirmed. Raises CannotPingError or OSError."""
    with contextlib.closing(Prober(addresses, token)) as prober:
        if not wait_for_confirmation(prober, path):
            return None
        # Raise the priority, because the prober measures nothing while it waits for a CPU. This works only for root.
        with contextlib.suppress(OSError):
            os.setpriority(os.PRIO_PROCESS, 0, -15)
        measure(prober, path)
        return prober.result()


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "addresses": {"type": "list", "elements": "str", "required": True},
            "token": {"type": "str", "required": True, "no_log": False},
            "file": {"type": "path"},
            "listen": {"type": "bool", "default": False},
            "dry_run": {"type": "bool", "default": False},
        },
        supports_check_mode=True,
    )
    addresses = module.params["addresses"]
    token = module.params["token"].encode()
    path = module.params["file"]
    if module.params["listen"]:
        try:
            module.exit_json(changed=False, seen=listen(addresses, token))
        except PermissionError:
            module.fail_json(msg="only root may listen for pings; set ansible_become to true for this host")
    if not path and not module.params["dry_run"]:
        module.fail_json(msg="missing required argument: file, unless listen or dry_run is true")
    try:
        if module.params["dry_run"]:
            check_permission(addresses)
            module.exit_json(changed=False)
        measured = probe(addresses, token, path)
    except program.CannotPingError as error:
        module.fail_json(
            msg=f"This user may open neither a ping socket nor a raw one, and {error}. {_REMEDY.format(os.getgid())}"
        )
    except OSError as error:
        module.fail_json(msg="cannot ping {}: {}".format(", ".join(addresses), error.strerror))
    if measured is None:
        module.fail_json(msg="the file was deleted before the pings were confirmed to reach the intended machine")
    else:
        module.exit_json(changed=False, **measured)


if __name__ == "__main__":
    run_module(main)
