# SPDX-License-Identifier: GPL-3.0-or-later
"""Inspect the disk of a service with the agent ocf:heartbeat:Filesystem. Nothing here mounts it."""

import contextlib
import os
import re
from typing import Iterator, List, NamedTuple, Optional

from cloudvip.base import process

MOUNTS = "/proc/mounts"
_MAX_LINKS = 40
_TAG = re.compile(r"(PART)?(UUID|LABEL)=")
# Two slashes begin an SMB share.
_DEVICE = re.compile("/[^/]")


class Disk(NamedTuple):
    """The agent's options of these names."""

    device: str
    directory: str
    options: str = ""

    @property
    def mount_point(self) -> str:
        return _without_links(self.directory)

    def contains(self, path: str) -> bool:
        """Return whether a path is on the disk, also by way of a symbolic link."""
        return path.startswith("/") and (os.path.realpath(path) + "/").startswith(self.mount_point + "/")

    def is_missing(self) -> bool:
        """Return whether this node lacks the device. A network file system has none."""
        device = _resolved(self.device)
        return bool(_TAG.match(device)) or (device.startswith("/dev/") and not os.path.exists(device))

    def mounts(self) -> List["Disk"]:
        """Return this node's mounts of the device, and on the directory."""
        return [each for each in read_table(MOUNTS) if self.collides(each)]

    def own_mount(self) -> Optional["Disk"]:
        """Return the topmost mount on the directory."""
        return {each.directory: each for each in read_table(MOUNTS)}.get(self.mount_point)

    @property
    def flags(self) -> List[str]:
        return self.options.split(",")

    def collides(self, other: "Disk") -> bool:
        """Return whether another mount has the same directory or the same device."""
        # Resolving another mount point, or the source of a bind mount, could hang on a dead file server.
        if os.path.normpath(other.directory) in (os.path.normpath(self.directory), self.mount_point):
            return True
        is_device = _DEVICE.match(other.device) and {"bind", "rbind"}.isdisjoint(other.flags)
        return bool(is_device or _TAG.match(other.device)) and _resolved(other.device) == _resolved(self.device)


def _without_links(path: str) -> str:
    """Resolve a path like realpath(), but do not stat it: a file system that is mounted there may hang."""
    with contextlib.suppress(OSError):
        for _link in range(_MAX_LINKS):
            parent, name = os.path.split(os.path.normpath(path))
            path = os.path.join(os.path.realpath(parent), name)
            path = os.path.join(os.path.dirname(path), os.readlink(path))
    return path


def _resolved(device: str) -> str:
    """Return the real path of a device. A UUID or label that no device has is returned as in fstab."""
    device = re.sub(r"^(-L|--label)[ =]*", "LABEL=", re.sub(r"^(-U|--uuid)[ =]*", "UUID=", device)).replace('"', "")
    if _TAG.match(device):
        with contextlib.suppress(process.ProcessError):
            device = os.fsdecode(process.run(["findfs", device])).strip()
    return _without_links(device) if _DEVICE.match(device) else device


def read_text(path: str) -> str:
    """Return a file's content, or an empty string if it cannot be read."""
    with contextlib.suppress(OSError), open(path, "rb") as stream:
        return os.fsdecode(stream.read())
    return ""


def read_table(path: str) -> Iterator[Disk]:
    """Yield the entries of a file in the format of fstab."""
    for line in read_text(path).splitlines():
        fields = [re.sub(r"\\([0-7]{3})", lambda octal: chr(int(octal.group(1), 8)), each) for each in line.split()]
        if len(fields) > 1 and not fields[0].startswith("#"):
            yield Disk(*fields[:2], *fields[3:4])
