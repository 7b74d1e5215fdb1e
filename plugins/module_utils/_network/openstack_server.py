# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Find out which OpenStack server a node is.

This runs on the nodes: Python 3.6 and the standard library only.
"""

import json
import os
import uuid
from typing import Callable, List, NamedTuple, Sequence

from .host import NodeError, run_program
from .instance_metadata import MetadataClient, MetadataError
from .managers import Run

# Nova labels the config drive in lower case. Tools for FAT may write a label in upper case.
DRIVES = ("/dev/disk/by-label/config-2", "/dev/disk/by-label/CONFIG-2")
DMI = "/sys/class/dmi/id"

# Mounts the config drive in a private mount namespace, so that the kernel unmounts it however the script ends. A drive
# that is already mounted read-write cannot also be mounted read-only, so the script uses an existing mount.
_READ_DRIVE = (
    'folder=$(findmnt --noheadings --first-only --output TARGET --source "$1")'
    ' || { folder=/mnt; mount --options ro,nosuid,nodev,noexec "$1" /mnt; }'
    ' && cat "$folder/openstack/latest/meta_data.json"'
)


class Server(NamedTuple):
    """The ids of an OpenStack server and its project. An unknown id is empty.

    :param problems: the error of each source, if none could identify the server
    """

    instance_id: str
    project_id: str
    problems: Sequence[str] = ()


def identify(
    metadata: MetadataClient, run: Run = run_program, drives: Sequence[str] = DRIVES, dmi: str = DMI
) -> Server:
    """Identify the server from the first source that works: the metadata service, the config drive or the firmware.

    :param metadata: a client of the service, with a base such as http://169.254.169.254/openstack/latest
    :param drives: the paths that udev may give the config drive
    :param dmi: the sysfs directory with the firmware's DMI data
    """
    sources: Sequence[Callable[[], Server]] = (
        lambda: _described("metadata service", metadata.get("meta_data.json")),
        lambda: _on_drive(drives, run),
        lambda: _in_firmware(dmi),
    )
    problems: List[str] = []
    for source in sources:
        try:
            return source()
        except (MetadataError, NodeError) as error:
            problems.append(str(error))
    return Server("", "", problems)


def _described(source: str, text: str) -> Server:
    """Return the server that the text of a ``meta_data.json`` describes. Raises NodeError."""
    try:
        data = json.loads(text)
        return Server(str(uuid.UUID(data["uuid"])), str(data.get("project_id") or ""))
    except (ValueError, KeyError, TypeError, AttributeError) as error:
        raise NodeError(f"{source}: meta_data.json names no server") from error


def _on_drive(paths: Sequence[str], run: Run) -> Server:
    found = [path for path in paths if os.path.exists(path)]
    if not found:
        raise NodeError("there is no config drive")
    device = os.path.realpath(found[0])
    return _described(f"config drive {device}", run(["unshare", "--mount", "sh", "-c", _READ_DRIVE, "sh", device]))


def _in_firmware(folder: str) -> Server:
    """Read the machine's UUID from DMI. It is the server's id only if Nova has created the machine."""
    try:
        with open(os.path.join(folder, "product_name"), encoding="utf-8") as file:
            made_by_nova = file.read().startswith("OpenStack")
        with open(os.path.join(folder, "product_uuid"), encoding="utf-8") as file:
            number = str(uuid.UUID(file.read().strip()))
    except (OSError, ValueError) as error:
        raise NodeError(f"firmware: {error}") from error
    if not made_by_nova:
        raise NodeError("the firmware is not that of an OpenStack server")
    return Server(number, "")
