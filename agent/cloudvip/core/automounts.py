# SPDX-License-Identifier: GPL-3.0-or-later
"""Find what would mount a service's disk without the cluster.

`noauto` only keeps a mount out of local-fs.target. systemd still mounts it for any unit that depends on it, and does
so before it tests that unit's conditions.
"""

import glob
import os
import re
from typing import Iterable, Iterator, List, Set, Tuple

from cloudvip.base.systemd import properties_of_units, systemctl
from cloudvip.core.disks import Disk, read_table, read_text

FSTAB = "/etc/fstab"
AUTOFS_MAPS = "/etc/auto.*"
UNIT_DIRECTORIES = (
    "/etc/systemd/system",
    "/run/systemd/system",
    "/run/systemd/generator*",
    "/run/systemd/transient",
    "/usr/local/lib/systemd/system",
    "/usr/lib/systemd/system",
    "/lib/systemd/system",
)
_SECONDS = 20.0
# systemd adds the paths of WorkingDirectory=, StateDirectory=, ListenStream= and the like to the last two.
_PULLS = "Requires,Wants,BindsTo,Upholds,Triggers,OnFailure,OnSuccess,RequiresMountsFor,WantsMountsFor"
_WITHOUT_FILE = ("*@*", "*.device", "*.scope")
# Templates cannot be loaded.
_LOADABLE = re.compile(r"[\w:.@\\-]*[^@]\.(service|socket|target|timer|path|mount|automount|swap)")
_STARTS_ENTRY = re.compile(r"(x-|comment=)systemd\.(automount|wanted-by=|required-by=)")
_ENTRY_NEEDS = re.compile(r"x-systemd\.(?:requires|wants)(?:-mounts-for)?=([^,]+)")

# A unit or a file, and the units that it starts.
_Dependency = Tuple[str, Set[str]]


def mounted_by(disk: Disk, units: Iterable[str]) -> List[str]:
    """Return the files and units that would mount the device, or something on the directory. Raises ProcessError.

    units: the names of the cluster's services. An instance of a template has no file by which to find it.
    """
    maps = [path for path in glob.glob(AUTOFS_MAPS) if any(map(disk.collides, _autofs_entries(path)))]
    fstab = list(read_table(FSTAB))
    files = _unit_paths("*")
    mounts = {_mount_unit(each.directory) for each in fstab if disk.collides(each)}
    mounts |= {os.path.basename(path) for path in files if path.endswith("mount") and disk.collides(_defined(path))}
    if maps or not mounts:
        return maps
    # systemd learns of a changed fstab or a new link only by a reload, or by the next boot.
    links = [(path, {os.path.basename(path)}) for path in _unit_paths("*.*/*.*mount")]
    written = [*_fstab_dependencies(fstab), *links]
    # A unit that is not loaded has no dependencies, until a package upgrade or a cron job starts it.
    names = {*filter(_LOADABLE.fullmatch, map(os.path.basename, files)), *(unit + ".service" for unit in units)}
    return _starters(mounts, written) or _starters(mounts, [*written, *_systemd_dependencies(names)])


def _starters(mounts: Set[str], dependencies: List[_Dependency]) -> List[str]:
    """Return the starters of the mounts. Another mount, such as a nested one, counts only by its own starters."""
    found = {name for name, started in dependencies if started & mounts} - mounts
    passive = {name for name in found if name.endswith((".mount", ".swap")) and "/" not in name}
    return _starters(mounts | passive, dependencies) if passive else sorted(found)


def _fstab_dependencies(fstab: Iterable[Disk]) -> Iterator[_Dependency]:
    for entry in fstab:
        unit = _mount_unit(entry.directory)
        switches = [each for each in entry.flags if each in ("auto", "noauto")]
        yield unit, _units([entry.device, entry.directory, *_ENTRY_NEEDS.findall(entry.options)])
        if switches[-1:] != ["noauto"] or _STARTS_ENTRY.search(entry.options):
            yield FSTAB, {unit}


def _systemd_dependencies(names: Set[str]) -> Iterator[_Dependency]:
    shown = systemctl(["show", "--all", "--property=Id," + _PULLS, "--", *_WITHOUT_FILE, *sorted(names)], _SECONDS)
    for values in properties_of_units(shown):
        name = values.pop("Id", "")
        # Newer versions of systemd quote a word with a space or a backslash.
        words = re.findall(r'"([^"]*)"|(\S+)', " ".join(values.values()))
        yield name, _units(word or re.sub(r"\\(.)", r"\1", quoted) for quoted, word in words)


def _units(words: Iterable[str]) -> Set[str]:
    """Return the units among the words, and for each path the mount units that it could be on."""
    found = set()
    for word in words:
        parts = word.split("/")
        found |= {word} if parts[0] else {_mount_unit("/".join(parts[: end + 1])) for end in range(1, len(parts))}
    return found


def _mount_unit(directory: str) -> str:
    """Return the unit name of a mount point, as `systemd-escape --path --suffix=mount` does."""
    path = os.fsencode(os.path.normpath(directory).strip("/"))
    escaped = re.sub(rb"^\.|[^\w:./]", lambda byte: b"\\x%02x" % ord(byte.group()), path)
    return escaped.decode().replace("/", "-") + ".mount"


def _unit_paths(pattern: str) -> List[str]:
    return [path for directory in UNIT_DIRECTORIES for path in glob.glob(f"{directory}/{pattern}")]


def _defined(unit_file: str) -> Disk:
    keys = dict(re.findall(r"(?m)^\s*(What|Where|Options)\s*=\s*(.*\S)", read_text(unit_file)))
    return Disk(keys.get("What", ""), keys.get("Where", "/"), keys.get("Options", ""))


def _autofs_entries(path: str) -> List[Disk]:
    return [Disk(device, key) for key, device in re.findall(r"(?m)^([^#\s]+).*[ \t]:(\S+)", read_text(path))]
