# SPDX-License-Identifier: GPL-3.0-or-later
"""Check that a shared disk is writable on its holder, and that a standby could mount it and never does so itself."""

from typing import Iterator, Sequence, Tuple

from cloudvip.core.disks import Disk
from cloudvip.core.services import Service


def disk_problems(disk: Disk, earlier: Sequence[Service], is_held: bool) -> Iterator[Tuple[str, str]]:
    """Yield each problem's text and remedy. earlier: the services that start before the disk's."""
    for file in disk.mounted_at_boot_by():
        yield f"would be mounted at boot by {file}, perhaps on two nodes", "remove that entry"
    if is_held:
        if disk.has_turned_read_only():
            yield f"has turned read-only at {disk.directory}", "see dmesg for the cause; cloudvip move mounts it anew"
    elif disk.is_missing():
        # An earlier service may activate the volume, or log in to the iSCSI target.
        if all(each.disk for each in earlier):
            yield f"lacks the device {disk.device}", "attach it to this node too"
    else:
        for mount in disk.mounts()[:1]:
            yield f"is mounted at {mount.directory} on this standby", "unmount it: two mounts destroy a file system"
