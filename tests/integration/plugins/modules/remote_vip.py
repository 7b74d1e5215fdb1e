# SPDX-License-Identifier: GPL-3.0-or-later
"""A drill by an ordinary user against a distant VIP. Run it as root in a network namespace of its own.

The VIP is a thread behind a tun device. It answers each ping after a delay, and drops all of them for a while.
The argument is `sockets` if the user may open ping sockets. The output is JSON.
"""

import fcntl
import json
import os
import socket
import struct
import subprocess
import sys
import tempfile
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from queue import SimpleQueue

from ansible_collections.cloudvip.ha.plugins.modules import probe

VIPS = {socket.AF_INET: "192.0.2.50", socket.AF_INET6: "2001:db8::50"}
ROUND_TRIP, TOKEN, USER = 0.4, b"5d8c1f0e", 65534
_TUNSETIFF, _TUN_WITHOUT_HEADER = 0x400454CA, 0x1001


def reply_to(packet, family):
    """Swap the addresses, which changes no checksum, and make the request a reply."""
    start, size, icmp, kind = (12, 4, 20, 0) if family == socket.AF_INET else (8, 16, 40, 129)
    source, target = packet[start : start + size], packet[start + size : icmp]
    checksum = (int.from_bytes(packet[icmp + 2 : icmp + 4]) + (packet[icmp] - kind) * 256) % 0xFFFF
    return packet[:start] + target + source + struct.pack("!BBH", kind, 0, checksum) + packet[icmp + 4 :]


class Vip:
    """A fake VIP that answers pings.

    `outages` has two times for each address: when the first ping was dropped, and when the next one was answered.
    """

    def __init__(self):
        self._device = os.open("/dev/net/tun", os.O_RDWR)
        fcntl.ioctl(self._device, _TUNSETIFF, struct.pack("16sH22x", b"far", _TUN_WITHOUT_HEADER))
        setup = "link set lo up\nlink set far up\naddr add 192.0.2.9/24 dev far\naddr add 2001:db8::9/64 dev far nodad"
        subprocess.run(["ip", "-batch", "-"], input=setup + "\n", text=True, check=True)
        self.is_away, self.seen, self.outages, self._replies = False, set(), {}, SimpleQueue()
        for work in (self._receive, self._answer):
            threading.Thread(target=work, daemon=True).start()

    def _receive(self):
        while True:
            packet, now = os.read(self._device, 2048), time.time()
            family = socket.AF_INET if packet[0] >> 4 == 4 else socket.AF_INET6
            for address in probe.pinged(packet, family, list(VIPS.values()), TOKEN):
                self.seen.add(address)
                if self.is_away:
                    self.outages.setdefault(address, [now + ROUND_TRIP / 2])
                    continue
                if len(self.outages.get(address, ())) == 1:
                    self.outages[address].append(now + ROUND_TRIP / 2)
                self._replies.put((now + ROUND_TRIP, reply_to(packet, family)))

    def _answer(self):
        while True:
            due, reply = self._replies.get()
            time.sleep(max(0, due - time.time()))
            os.write(self._device, reply)


def drill(vip, file, probing):
    """Drive the probe through its control file as drill.yml does, and cause one outage."""

    def wait(what, condition):
        deadline = time.monotonic() + 30
        while not condition():
            assert not probing.done(), probing.result()
            assert time.monotonic() < deadline, what
            time.sleep(0.02)

    wait("the first pings", lambda: len(vip.seen) == len(VIPS))
    file.write_text("seen")
    wait("the replies", lambda: file.read_text() == "well")
    vip.is_away = True
    wait("the outage", lambda: len(vip.outages) == len(VIPS) and file.read_text() == "lost")
    vip.is_away = False
    wait("its end", lambda: all(len(o) == 2 for o in vip.outages.values()) and file.read_text() == "well")


def main():
    vip = Vip()
    Path("/proc/sys/net/ipv4/ping_group_range").write_text(f"{USER} {USER}" if "sockets" in sys.argv else "1 0")
    os.setgroups([])
    os.setgid(USER)
    os.setuid(USER)
    with ThreadPoolExecutor() as pool, tempfile.NamedTemporaryFile(dir="/tmp") as file:
        probing = pool.submit(probe.probe, list(VIPS.values()), TOKEN, file.name)
        drill(vip, Path(file.name), probing)
    json.dump({"measured": probing.result(), "real": vip.outages}, sys.stdout)


if __name__ == "__main__":
    main()
