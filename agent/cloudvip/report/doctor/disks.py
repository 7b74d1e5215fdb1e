# SPDX-License-Identifier: GPL-3.0-or-later
"""Check that a shared disk is writable on its holder, and that a standby could mount it and never does so itself."""

import sys
from typing import Iterator, Sequence, Tuple

from cloudvip.base import process
from cloudvip.core.automounts import mounted_by
from cloudvip.core.disks import Disk
from cloudvip.core.services import Service, configured_services
from cloudvip.report.doctor.node import ExaminedNode

_SECONDS = 10.0
_SHOWN = 3
# A process of its own, because no signal ends a call that hangs in the kernel. Later probes then wait for the lock,
# where they can be killed, and do not pile up. The temporary file has no name, or loses it at once.
# Root may be denied a write, as by NFS with root_squash, and a bind mount may be a single file. Neither is a fault.
_PROBE = """
import fcntl, os, sys, tempfile
lock, directory, action = sys.argv[1:]
try:
    held = open(lock, "a")
    fcntl.flock(held, fcntl.LOCK_EX)
except OSError:
    pass
try:
    _, space = os.stat(directory), os.statvfs(directory)
    if action != "read" and space.f_bfree and not space.f_bavail:
        print("No space left on device, except for root")
    elif action != "read":
        with tempfile.TemporaryFile(buffering=0, prefix=".cloudvip-", dir=directory) as file:
            file.write(b"x")
            os.fsync(file.fileno())
except (PermissionError, NotADirectoryError):
    pass
except OSError as error:
    print(error.strerror)
"""


def disk_problems(
    node: ExaminedNode, name: str, disk: Disk, earlier: Sequence[Service], is_held: bool
) -> Iterator[Tuple[str, str]]:
    """Yield each problem's text and remedy. earlier: the services that start before the disk's. Raises ProcessError."""
    if is_held:
        problem = _access_problem(disk, node.state.path("probe-" + name))
        if problem:
            yield problem, "see dmesg and df for the cause; cloudvip move mounts it anew"
    else:
        for mount in disk.mounts()[:1]:
            yield f"is mounted at {mount.directory} on this standby", "unmount it: two mounts destroy a file system"
        # An earlier service may activate the volume, or log in to the iSCSI target.
        if disk.is_missing() and all(each.disk for each in earlier):
            yield f"lacks the device {disk.device}", "attach it to this node too"
    units = [each.unit for group in node.config.groups for each in configured_services(node.config.file, group)]
    starters = mounted_by(disk, units)
    if starters:
        text = f"would be mounted by {', '.join(starters[:_SHOWN])} too, perhaps on two nodes"
        yield text, "comment out its fstab or autofs entry, or move its mount unit away; then systemctl daemon-reload"


def _access_problem(disk: Disk, lock: str) -> str:
    """Try the disk, if it is mounted. The mount options alone would not do: XFS still shows `rw` after a shutdown."""
    mount = disk.own_mount()
    action = "read" if "ro" in disk.flags else "write to"
    if not mount:
        return ""
    if {"ro", "emergency_ro", "shutdown"} & set(mount.flags) and "ro" not in disk.flags:
        return f"has turned read-only at {disk.directory}"
    try:
        error = process.run([sys.executable, "-ISc", _PROBE, lock, mount.directory, action], timeout=_SECONDS)
    except process.TimedOutError:
        return f"cannot {action} {disk.directory}: no answer within {_SECONDS:g} s"
    return f"cannot {action} {disk.directory}: {error.decode().strip()}" if error else ""
