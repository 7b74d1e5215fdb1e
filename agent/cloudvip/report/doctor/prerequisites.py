# SPDX-License-Identifier: GPL-3.0-or-later
"""Check the local prerequisites of a claim: a writable runtime directory, a free group lock, and IPv6 where needed."""

import contextlib
import os
import tempfile
from typing import Iterator, List

from cloudvip.base.clock import Deadline
from cloudvip.base.findings import Finding, failure
from cloudvip.base.netdev import find
from cloudvip.report.doctor.node import ExaminedNode

_IPV6 = "/proc/sys/net/ipv6/conf/{}/disable_ipv6"
# Seconds to wait for a group's lock. A monitor operation holds it for much less.
_LOCK_SECONDS = 2.0
# Pacemaker writes its files and IPC buffers to these directories, and fails with no clear error if one is full.
_ENGINE_DIRECTORIES = ("/tmp", "/var/lib", "/var/lib/pacemaker", "/var/log", "/run", "/dev/shm")
_LEAST_BYTES = 1 << 20


def examine(node: ExaminedNode) -> Iterator[Finding]:
    """Report local problems that would make a claim fail before it calls the cloud. Changes nothing."""
    yield from _directory(node)
    for group in node.config.groups:
        yield from _lock(node, group)
    yield from _ipv6(node)


def _directory(node: ExaminedNode) -> Iterator[Finding]:
    directory = os.path.dirname(node.mover.state.path("any"))
    # A claim creates a missing directory, so test its parent in that case.
    place = directory if os.path.lexists(directory) else os.path.dirname(directory)
    try:
        with tempfile.TemporaryFile(dir=place, buffering=0) as stream:
            stream.write(b".")
    except OSError as error:
        text = f"a claim could not write its state to {directory}: {error.strerror}"
        yield failure("runtime directory", text, f"df {place}; ls -ld {place}")


def full_file_systems() -> List[str]:
    """Return the engine's directories whose file system is out of space or inodes."""
    full = []
    for directory in _ENGINE_DIRECTORIES:
        with contextlib.suppress(OSError):
            usage = os.statvfs(directory)
            if (usage.f_blocks and usage.f_bavail * usage.f_frsize < _LEAST_BYTES) or (
                usage.f_files and not usage.f_favail
            ):
                full.append(directory)
    return full


def _lock(node: ExaminedNode, group: str) -> Iterator[Finding]:
    state = node.mover.state
    clock = node.mover.clock
    deadline = Deadline(clock, _LOCK_SECONDS)
    try:
        # Skip a claimed group: a legitimate operation of the holder may keep its lock for a minute.
        while not state.has_claim(group) and state.is_locked(group):
            if deadline.remaining() <= 0:
                text = "another cloudvip process holds it, so a claim would time out"
                yield failure("lock of " + group, text, "lslocks names the process; does it hang?", temporary=True)
                return
            clock.sleep(0.1)
    except OSError as error:
        yield failure("lock of " + group, f"cannot be opened: {error.strerror}", f"remove {error.filename}")


def _ipv6(node: ExaminedNode) -> Iterator[Finding]:
    interfaces = (find(node.interfaces, vip) for vip in node.vips if vip.ipv6)
    for name in sorted({interface.name for interface in interfaces if interface}):
        try:
            with open(_IPV6.format(name), encoding="ascii") as stream:
                disabled = stream.read().strip() == "1"
        except OSError:
            continue
        if disabled:
            remedy = f"sysctl -w net.ipv6.conf.{name.replace('.', '/')}.disable_ipv6=0, and the same in /etc/sysctl.d"
            yield failure(name, "IPv6 is disabled, so the kernel would refuse the IPv6 VIPs", remedy)
