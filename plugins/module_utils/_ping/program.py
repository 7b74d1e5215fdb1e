# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Send pings by running the ping command, for users who may not open an ICMP socket themselves.

The command may come from iputils, BusyBox, GNU inetutils, macOS or a BSD. `find` detects which options work.
"""

import contextlib
import fcntl
import hashlib
import itertools
import os
import re
import shutil
import signal
import socket
import subprocess
import termios
import time
from typing import Dict, List, NamedTuple, Optional, Tuple

from .series import JITTER, Series, family_of

# Ping intervals to try, in seconds. For ordinary users, macOS permits 0.1, iputils before 2021 and inetutils 0.2, and
# the BSDs 1. iputils busy-waits for intervals of up to 0.01.
_INTERVALS = (0.02, 0.1, 0.2, 1.0)
_LOOPBACK = {socket.AF_INET: "127.0.0.1", socket.AF_INET6: "::1"}
# Seconds within which ping reports a missing privilege or a wrong option.
_START_TIMEOUT = 5
_REPLY = re.compile(rb"seq=(\d+) .*time=([\d.]+)")
# ping overwrites up to this many bytes at the start of the payload with a timestamp.
_TIMESTAMP = 16


class CannotPingError(Exception):
    """The ping command is missing, or does not work for this user."""


class PingCommand(NamedTuple):
    """A working ping command, the shortest interval that it accepts, and whether it supports payload patterns (-p)."""

    path: str
    interval: float
    # BusyBox accepts only a one-byte pattern and also writes it into the ICMP code, so firewalls may drop the ping.
    has_patterns: bool


def signature(token: bytes, index: int) -> Tuple[int, bytes]:
    """Return the payload size and pattern that identify the pings with this token to the address with this index."""
    digest = hashlib.sha256(token).digest()
    return 100 + (digest[0] + index) % 400, digest[1:9]


def has_signature(payload: bytes, token: bytes, index: int) -> bool:
    """Return whether a payload has the `signature` of this token and address index. BusyBox fills it with zeros."""
    size, pattern = signature(token, index)
    return len(payload) == size and (pattern in payload or not any(payload[_TIMESTAMP:]))


def source_for(address: str) -> str:
    """Return the source address of packets to an address. Sends nothing. Raises OSError if there is no route."""
    with socket.socket(family_of(address), socket.SOCK_DGRAM) as channel:
        channel.connect((address, 9))
        return str(channel.getsockname()[0])


def _command(program: PingCommand, token: bytes, index: int) -> List[str]:
    size, pattern = signature(token, index)
    filling = ["-p", pattern.hex()] if program.has_patterns else []
    return [program.path, "-n", "-i", f"{program.interval:g}", "-s", str(size), *filling]


def _environment() -> Dict[str, str]:
    return {**os.environ, "LC_ALL": "C"}


def find(family: socket.AddressFamily) -> PingCommand:
    """Return a ping command with working options for an address family, tested on loopback. Raises CannotPingError."""
    search = os.pathsep.join([*os.get_exec_path(), "/sbin", "/usr/sbin"])
    # On systems that have ping6, ping may support only IPv4.
    names = ("ping6", "ping") if family == socket.AF_INET6 else ("ping",)
    path = next(filter(None, (shutil.which(name, path=search) for name in names)), None)
    if path is None:
        raise CannotPingError("the program ping is not installed")
    for interval, has_patterns in itertools.product(_INTERVALS, (True, False)):
        program = PingCommand(path, interval, has_patterns)
        error = _try(program, _LOOPBACK[family])
        if error is None:
            return program
    raise CannotPingError(f"{path} fails: {error}")


def _try(program: PingCommand, address: str) -> Optional[str]:
    """Send one test ping. Return the command's error message, or None if it sent the ping, even without a reply."""
    command = [*_command(program, b"", 0), "-c", "1", address]
    try:
        subprocess.check_output(command, stderr=subprocess.STDOUT, env=_environment(), timeout=_START_TIMEOUT)
    except subprocess.CalledProcessError as error:
        lines = error.output.decode(errors="replace").splitlines()
        if not any("transmitted" in line for line in lines):
            return "; ".join(line for line in lines if line[:4] not in ("PING", "PATT"))[:300] or "it gives no reason"
    except subprocess.TimeoutExpired:
        pass
    except OSError as error:
        return str(error.strerror)
    return None


def _adopt_terminal() -> None:
    """Make the standard output the controlling terminal, so that ping gets SIGHUP even if the module is killed."""
    signal.signal(signal.SIGHUP, signal.SIG_DFL)
    fcntl.ioctl(1, termios.TIOCSCTTY, 0)


class ProgramSeries(Series):
    """Pings one address by running the ping command. Raises OSError if there is no route to the address.

    The command prints only replies. The send time of an answered ping follows from its round-trip time, and lost pings
    are assumed to be evenly spaced in between.
    """

    def __init__(self, program: PingCommand, address: str, token: bytes, index: int) -> None:
        super().__init__(program.interval)
        self._command = _command(program, token, index)
        self._address = address
        self._source = source_for(address)
        self._process: Optional[subprocess.Popen[bytes]] = None
        self._terminal: Optional[int] = None
        self._unread = b""
        # The index in `sent` that corresponds to sequence number 0 of the running process; None until its first reply.
        self._offset: Optional[int] = None
        self._began: Optional[float] = None
        self._next_check = 0.0

    def send_unmeasured(self) -> None:
        """Send one unmeasured ping, which lets the holder confirm that the pings reach it."""
        self.close()
        if self._has_its_route():
            self._start("-c", "1")

    def send(self) -> None:
        """Run ping while the route is unchanged, and restart it if it exits, as BusyBox does after a send error."""
        now = time.monotonic()
        if now < self._next_check:
            return
        self._next_check = now + JITTER
        if self._began is None:
            self._began = now
            self.close()
        if not self._has_its_route():
            self.close()
        elif self._process is None:
            self._start()

    def _has_its_route(self) -> bool:
        """Return whether the route still has its original source address.

        If that address is gone, as when a VPN drops, the pings could reach another machine with the same address.
        """
        with contextlib.suppress(OSError):
            return source_for(self._address) == self._source
        return False

    def _start(self, *options: str) -> None:
        # Use a pseudo-terminal, because some ping commands buffer their output when they write to a pipe.
        self._terminal, output = os.openpty()
        os.set_blocking(self._terminal, False)
        self._process = subprocess.Popen(
            [*self._command, *options, self._address],
            stdin=subprocess.DEVNULL,
            stdout=output,
            stderr=subprocess.DEVNULL,
            env=_environment(),
            start_new_session=True,
            preexec_fn=_adopt_terminal,
        )
        os.close(output)

    def descriptors(self) -> List[int]:
        """Return the file descriptor of ping's terminal while ping runs."""
        return [] if self._terminal is None else [self._terminal]

    def receive(self) -> None:
        """Record the replies that ping has printed."""
        if self._terminal is None:
            return
        try:
            data = os.read(self._terminal, 65536)
        except BlockingIOError:
            return
        except OSError:
            # After ping exits, reading its terminal raises EIO on Linux, and returns nothing on macOS.
            data = b""
        now = time.monotonic()
        *lines, self._unread = (self._unread + data).split(b"\n")
        for found in filter(None, map(_REPLY.search, lines if self._began is not None else [])):
            self.record(int(found.group(1)), float(found.group(2)) / 1000, now)
        if not data:
            self.close()

    def record(self, sequence: int, round_trip: float, now: float) -> None:
        """Record a reply, and the lost pings before it."""
        at = now - round_trip
        if self._offset is None:
            self._assume_lost(at - self.interval / 2)
            self._offset = len(self.sent) - sequence
        # ICMP sequence numbers wrap around at 16 bits.
        ahead = (self._offset + sequence - len(self.sent) + 0x8000) % 0x10000 - 0x8000
        number = len(self.sent) + ahead
        last = self.sent[-1] if self.sent else at
        self.sent += [last + max(0.0, at - last) * step / (ahead + 1) for step in range(1, ahead + 2)]
        if number >= 0:
            self.answered.setdefault(number, self.sent[number] + round_trip)

    def _assume_lost(self, until: float) -> None:
        while self.sent and self.sent[-1] + self.interval < until:
            self.sent.append(self.sent[-1] + self.interval)

    def is_complete(self, end: float) -> bool:
        """Return whether a ping sent at or after `end` was answered. Only then are all earlier pings accounted for."""
        return bool(self.sent) and self.sent[-1] >= end

    def complete(self, end: float) -> None:
        """Count the time between the last reply and `end` as lost pings, and discard the pings after `end`."""
        self.sent = self.sent or [self._began or end]
        self._assume_lost(end)
        self.sent[1:] = [at for at in self.sent[1:] if at <= end]
        self.answered = {number: at for number, at in self.answered.items() if number < len(self.sent)}

    def close(self) -> None:
        """Stop the ping process."""
        if self._process is not None and self._terminal is not None:
            # On macOS, a process does not exit while its terminal has unread output.
            os.close(self._terminal)
            self._process.kill()
            self._process.wait()
        self._process = None
        self._terminal = None
        self._offset = None
        self._unread = b""
