# SPDX-License-Identifier: GPL-3.0-or-later
"""Inspect the disk of a service with the agent ocf:heartbeat:Filesystem. Nothing here mounts it."""

import contextlib
import glob
import os
import re
from typing import Iterator, List, NamedTuple

from cloudvip.base import process

FSTAB, MOUNTS, ENABLED_UNITS = "/etc/fstab", "/proc/mounts", "/etc/systemd/system/*.*/*.*mount"
_TAG = re.compile(r"(PART)?(UUID|LABEL)=")


class Disk(NamedTuple):
    """The agent's options of these names."""

    device: str
    directory: str
    options: str = ""

    def contains(self, path: str) -> bool:
        """Return whether a path is on the disk, also by way of a symbolic link."""
        top = os.path.realpath(self.directory) + "/"
        return path.startswith("/") and (os.path.realpath(path) + "/").startswith(top)

    def is_missing(self) -> bool:
        """Return whether this node lacks the device. A network file system has none."""
        device = _resolved(self.device)
        return bool(_TAG.match(device)) or (device.startswith("/dev/") and not os.path.exists(device))

    def mounted_at_boot_by(self) -> List[str]:
        """Return the files that make a boot mount the device, or mount something on the directory."""
        automatic = (
            each for each in _table(FSTAB) if "noauto" not in each.flags or "x-systemd.automount" in each.flags
        )
        found = [FSTAB] if any(map(self._collides, automatic)) else []
        for path in glob.glob(ENABLED_UNITS):
            keys = dict(re.findall(r"(?m)^\s*(What|Where)\s*=\s*(.*\S)", _text(path)))
            found += [path] if self._collides(Disk(keys.get("What", ""), keys.get("Where", "/"))) else []
        return found

    def mounts(self) -> List["Disk"]:
        """Return this node's mounts of the device, and on the directory."""
        return [each for each in _table(MOUNTS) if self._collides(each)]

    def has_turned_read_only(self) -> bool:
        """Return whether the disk is mounted read-only against its options, as after an I/O error."""
        own = [each for each in self.mounts() if each.directory == os.path.realpath(self.directory)]
        return "ro" not in self.flags and any({"ro", "emergency_ro", "shutdown"} & set(each.flags) for each in own[-1:])

    @property
    def flags(self) -> List[str]:
        return self.options.split(",")

    def _collides(self, other: "Disk") -> bool:
        # Resolving another mount point could hang on a dead file server.
        if os.path.normpath(other.directory) in (os.path.normpath(self.directory), os.path.realpath(self.directory)):
            return True
        is_block_device = other.device.startswith("/dev/") or _TAG.match(other.device)
        return bool(is_block_device) and _resolved(other.device) == _resolved(self.device)


def _resolved(device: str) -> str:
    """Return the real path of a device. A UUID or label that no device has is returned as in fstab."""
    device = re.sub(r"^(-L|--label)[ =]*", "LABEL=", re.sub(r"^(-U|--uuid)[ =]*", "UUID=", device)).replace('"', "")
    if _TAG.match(device):
        with contextlib.suppress(process.ProcessError):
            device = os.fsdecode(process.run(["findfs", device])).strip()
    return os.path.realpath(device) if device.startswith("/dev/") else device


def _text(path: str) -> str:
    with contextlib.suppress(OSError), open(path, "rb") as stream:
        return os.fsdecode(stream.read())
    return ""


def _table(path: str) -> Iterator[Disk]:
    for line in _text(path).splitlines():
        fields = [re.sub(r"\\([0-7]{3})", lambda octal: chr(int(octal.group(1), 8)), each) for each in line.split()]
        if len(fields) > 1 and not fields[0].startswith("#"):
            yield Disk(*fields[:2], *fields[3:4])
