# SPDX-License-Identifier: GPL-3.0-or-later
"""What a claim needs on the node itself: room for its state, the group's lock, and a kernel that takes the address."""

import contextlib
import os
import tempfile
from typing import Iterator, List

from cloudvip.base.clock import Deadline
from cloudvip.base.findings import Finding, failure
from cloudvip.base.netdev import find
from cloudvip.report.doctor.node import Node

_IPV6 = "/proc/sys/net/ipv6/conf/{}/disable_ipv6"
# Seconds. A monitor holds the lock for much less.
_LOCK_SECONDS = 2.0
# Pacemaker's programs write their files and their IPC buffers there, and fail without naming the cause.
_ENGINE_DIRECTORIES = ("/tmp", "/var/lib", "/var/lib/pacemaker", "/var/log", "/run", "/dev/shm")
_LEAST_BYTES = 1 << 20


def examine(node: Node) -> Iterator[Finding]:
    """What would make a claim fail before it asks the cloud. Leaves nothing behind."""
    yield from _directory(node)
    for group in node.config.groups:
        yield from _lock(node, group)
    yield from _ipv6(node)


def _directory(node: Node) -> Iterator[Finding]:
    directory = os.path.dirname(node.mover.state.path("any"))
    # A claim makes the directory if there is none.
    place = directory if os.path.lexists(directory) else os.path.dirname(directory)
    try:
        with tempfile.TemporaryFile(dir=place, buffering=0) as stream:
            stream.write(b".")
    except OSError as error:
        text = f"a claim could not write its state to {directory}: {error.strerror}"
        yield failure("runtime directory", text, f"df {place}; ls -ld {place}")


def full_file_systems() -> List[str]:
    """Those of the engines' directories whose file system has no space or no inodes left."""
    full = []
    for directory in _ENGINE_DIRECTORIES:
        with contextlib.suppress(OSError):
            usage = os.statvfs(directory)
            if (usage.f_blocks and usage.f_bavail * usage.f_frsize < _LEAST_BYTES) or (
                usage.f_files and not usage.f_favail
            ):
                full.append(directory)
    return full


def _lock(node: Node, group: str) -> Iterator[Finding]:
    state, clock = node.mover.state, node.mover.clock
    deadline = Deadline(clock, _LOCK_SECONDS)
    try:
        # Whoever has the lock of a claimed group is at work for this node, and may be for a minute.
        while not state.has_claim(group) and state.is_locked(group):
            if deadline.remaining() <= 0:
                text = "another cloudvip process holds it, so a claim would wait in vain"
                yield failure("lock of " + group, text, "lslocks names the process; does it hang?", temporary=True)
                return
            clock.sleep(0.1)
    except OSError as error:
        yield failure("lock of " + group, f"cannot be opened: {error.strerror}", f"remove {error.filename}")


def _ipv6(node: Node) -> Iterator[Finding]:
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
