# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Validate the services in ``cloudvip_services``, and fill in their defaults."""

from __future__ import annotations

import posixpath
import re
import shlex
from collections.abc import Collection, Iterable, Mapping, Sequence
from pathlib import PurePosixPath
from typing import Any

from .._base.problems import Entries, Problems, checked_entry, read_choice, read_entries, read_name, suggest
from .._base.values import command_text, format_value, one_of, parse_int, switch, text
from .._clouds import cloud_named
from .._engines import engine_named
from .._engines.systemd import MAX_TIMEOUT
from .checks import as_service_check, parse_service_check
from .commands import check_no_shell
from .devices import DEVICES
from .vips import STATES

UNIT = re.compile(r"[A-Za-z0-9:_.\\-]+(@[A-Za-z0-9:_.\\-]+)?")
AGENT = re.compile(r"ocf:[A-Za-z0-9_-]+:[A-Za-z0-9_.-]+")
# Units that must run on every node. As a group's service, they would be stopped on the standbys.
_CLUSTER = ("corosync", "pacemaker", "pcsd", "keepalived", "sshd", "ssh")
_SECRET = re.compile(r"passw|secret|token|private_?key", re.IGNORECASE)
# A secret inside a value: a mount option or a variable such as `password=`, the `user%password` of CIFS, or a login in
# a URL. An option that names a file, such as `secretfile=`, does not match.
_SECRET_IN_VALUE = re.compile(
    r"(?:passw(?:or)?d2?|passphrase|secret|token|private_?key|(?<![a-z])pass)=|\buser(?:name)?=[^,\s]*%|://[^/@\s]*:[^/\s]*@",
    re.IGNORECASE,
)
_FILESYSTEM = "ocf:heartbeat:Filesystem"
# One absolute path. A second one after a space or a comma is a list without its brackets.
_FILE = re.compile(r"/(?!.*[ ,]/)[^/\x00-\x1f][^\x00-\x1f]*")
KEYS = (
    "name",
    "unit",
    "agent",
    "options",
    "group",
    "essential",
    "may_run_twice",
    "check",
    "test",
    "files",
    "timeouts",
    "state",
)
_OPERATIONS = ("start", "stop", "monitor")
# A smaller number probably means minutes, and a stop that times out gets the node fenced.
_MIN_TIMEOUT = 10
_EXAMPLE = "{name: web, unit: nginx}"
_UNIT_EXPECTED = "the name of a systemd service, such as unit: nginx"
_AGENT_EXPECTED = 'an OCF agent, such as agent: "ocf:heartbeat:Filesystem"'


def parse_services(
    raw: object,
    groups: Collection[str],
    checks: Iterable[Mapping[str, Any]],
    engine: str,
    fencing: str,
    cloud: str,
    problems: Problems,
) -> list[dict[str, Any]]:
    """Return the valid services that are present, in order and with defaults. Add all errors to `problems`.

    :param groups: the VIP groups
    :param checks: the valid health checks
    """
    services: list[dict[str, Any]] = []
    for label, entry in service_entries(raw, problems):
        if not isinstance(entry, Mapping):
            problems.add(label, entry, f"a mapping with the keys name and unit, such as {_EXAMPLE}")
            continue
        before = len(problems.messages)
        required = {"name": "a name of its own, such as name: web"}
        label, given = checked_entry(entry, label, KEYS, required, problems)
        # The other keys of an absent service may need a group or fencing that the same run removes.
        if read_choice(f"{label}.state", given.get("state", "present"), STATES, problems) == "absent":
            continue
        service = {
            "name": read_name(f"{label}.name", given["name"], problems) if "name" in given else None,
            "group": _group(label, given.get("group"), groups, problems),
            "unit": _unit(label, given.get("unit"), problems),
            "agent": _agent(label, given.get("agent"), engine, fencing, cloud, problems),
            "options": _options(label, given, problems),
            "essential": _essential(label, given.get("essential"), problems),
            **_may_run_twice(label, given, problems),
            **_check(label, given, problems),
            **_test(label, given, problems),
            **_files(label, given, problems),
            **_timeouts(label, given, problems),
        }
        if (entry.get("unit") is None) is (entry.get("agent") is None):
            problems.add_message(
                f"{label} has {'both' if entry.get('unit') else 'neither'} unit and agent: expected one of them"
            )
        if len(problems.messages) == before:
            _compare(label, service, services, problems)
            services.append(service)
    _refuse_deadlocks(services, checks, problems)
    _refuse_files_on_disks(services, problems)
    _refuse_optional_disks(services, problems)
    return services


def absent_services(raw: object, services: Iterable[Mapping[str, Any]], problems: Problems) -> list[str]:
    """Return the unit of each entry with `state: absent`, or its name if it has no unit.

    These entries are the user's consent to a removal. `_run/omissions.py` objects to a service that is only left out.

    :param services: the services that are present. One of them may have the name of an absent unit
    """
    present = {service["unit"] or service["name"] for service in services}
    absent = []
    for label, entry in service_entries(raw, problems):
        if isinstance(entry, Mapping) and one_of(entry.get("state"), STATES) == "absent":
            found = _unit(label, entry.get("unit"), problems) or str(entry.get("name")).lower()
            if found in present:
                problems.add(f"{label}.state", "absent", f"one entry for {found}: another one has it present")
            absent.append(found)
    return absent


def service_entries(raw: object, problems: Problems) -> Entries:
    """Return the entries of ``cloudvip_services`` as the user has written them."""
    return read_entries("cloudvip_services", raw, KEYS, f"a list of services, such as [{_EXAMPLE}]", problems)


def disk_of(service: Mapping[str, Any]) -> dict[str, str] | None:
    """Return the `device`, the `directory` and the mount `options` of a service that mounts a file system."""
    options = service.get("options", {})
    if service.get("agent") != _FILESYSTEM or not {"device", "directory"} <= options.keys():
        return None
    read_only = "ro" if "ro" in options.get("options", "").split(",") else ""
    return {"device": options["device"], "directory": options["directory"], "options": read_only}


def _group(label: str, value: object, groups: Collection[str], problems: Problems) -> str | None:
    default = "main" if "main" in groups or not groups else next(iter(groups))
    name = text(default if value is None else value)
    if value is None and len(groups) > 1 and "main" not in groups:
        problems.add_message(f"{label}.group is not set: expected the VIP group that it follows, {' or '.join(groups)}")
    elif groups and name not in groups:
        problems.add(f"{label}.group", value, f"a group of cloudvip_vips, {' or '.join(groups)}{suggest(name, groups)}")
    return name


def _unit(label: str, value: object, problems: Problems) -> str | None:
    if value is None:
        return None
    name = text(value)
    short = name and name.removesuffix(".service")
    if not short or not UNIT.fullmatch(short) or re.search(r"\.(socket|timer|mount|target|path|slice)$", short):
        problems.add(f"{label}.unit", value, _UNIT_EXPECTED)
    elif short in _CLUSTER or short.startswith("cloudvip"):
        problems.add(f"{label}.unit", value, "a service of yours: the cluster needs this one on every node")
    return short


def _agent(label: str, value: object, engine: str, fencing: str, cloud: str, problems: Problems) -> str | None:
    if value is None:
        return None
    name = text(value)
    if not name or not AGENT.fullmatch(name) or name.startswith("ocf:cloudvip:"):
        instead = f"; write unit: {name.partition(':')[2]}" if name and name.startswith("systemd:") else ""
        problems.add(f"{label}.agent", value, f"{_AGENT_EXPECTED}{instead}")
    elif not engine_named(engine).fences:
        problems.add(
            f"{label}.agent",
            value,
            f"a unit, as cloudvip_engine is {engine}: a service runs on both nodes during a move or a split "
            "brain, which destroys data",
        )
    elif fencing == "none":
        choice = f"cloudvip_fencing: {cloud if cloud_named(cloud).fences else DEVICES} beside it, or a unit"
        problems.add(
            f"{label}.agent",
            value,
            f"{choice}. Without fencing, a node that does not answer may still write to the same disk",
        )
    return name


def _options(label: str, given: Mapping[str, Any], problems: Problems) -> dict[str, str]:
    options = given.get("options", {})
    if not isinstance(options, Mapping):
        problems.add(f"{label}.options", options, "a mapping, such as options: {device: /dev/vg/data}")
        return {}
    if options and "agent" not in given:
        problems.add(f"{label}.options", options, "none, as only an agent has options; a unit has its own files")
    found = {}
    for name, value in options.items():
        if _SECRET.search(str(name)) or _SECRET_IN_VALUE.search(str(value)):
            problems.add_message(
                f"{label}.options.{name}: expected no secret, because anyone who may query the cluster can read it. "
                "Write it into a file on the nodes that only the service can read. A mount names that file with "
                "credentials= for CIFS, or with secretfile= for Ceph"
            )
        elif text(value) is None and not isinstance(value, (bool, float)):
            problems.add(f"{label}.options.{name}", value, "a text or a number")
        else:
            found[str(name)] = format_value(value) if isinstance(value, bool) else str(value)
    return found


def _essential(label: str, value: object, problems: Problems) -> bool:
    essential = True if value is None else switch(value)
    if essential is None:
        problems.add(f"{label}.essential", value, "true, or false for a service whose failure is not to move the VIPs")
    return essential is not False


def _may_run_twice(label: str, given: Mapping[str, Any], problems: Problems) -> dict[str, bool]:
    value = switch(given.get("may_run_twice", False))
    if value is None:
        expectation = "false, or true for a service that may start before a lost holder is fenced"
        problems.add(f"{label}.may_run_twice", given["may_run_twice"], expectation)
    elif value and given.get("agent") == _FILESYSTEM:
        problems.add(f"{label}.may_run_twice", True, "false, because two mounts destroy a file system")
    return {"may_run_twice": True} if value else {}


def _check(label: str, given: Mapping[str, Any], problems: Problems) -> dict[str, Any]:
    if "check" not in given:
        return {}
    if "agent" in given:
        problems.add(f"{label}.check", given["check"], "none, as only a unit has a check; an agent has its own monitor")
        return {}
    return {"check": parse_service_check(given["check"], f"{label}.check", problems)}


def _test(label: str, given: Mapping[str, Any], problems: Problems) -> dict[str, str]:
    if "test" not in given:
        return {}
    command = command_text(given["test"]) or ""
    try:
        program = shlex.split(command)[0]
    except (ValueError, IndexError):
        program = ""
    if re.fullmatch(r"/.+|[\w.+-]+", program):
        check_no_shell(f"{label}.test", command, problems)
    else:
        problems.add_message(f"{label}.test: expected one program and its arguments, such as test: nginx -t")
    return {"test": command}


def _files(label: str, given: Mapping[str, Any], problems: Problems) -> dict[str, list[str]]:
    raw = given.get("files", [])
    paths = [raw] if isinstance(raw, str) else raw
    if not isinstance(paths, list | tuple) or not all(isinstance(p, str) and _FILE.fullmatch(p.strip()) for p in paths):
        problems.add(f"{label}.files", raw, "a list of absolute paths, such as files: [/etc/samba/smb.conf]")
        return {}
    return {"files": [posixpath.normpath(path.strip()) for path in paths]} if paths else {}


def _refuse_files_on_disks(services: Collection[Mapping[str, Any]], problems: Problems) -> None:
    for directory in (disk["directory"] for disk in map(disk_of, services) if disk):
        for service, path in ((each, path) for each in services for path in each.get("files", ())):
            if PurePosixPath(path).is_relative_to(directory) or PurePosixPath(directory).is_relative_to(path):
                problems.add_message(
                    f"cloudvip_services: the files of {service['name']} include {path}: expected a path apart from "
                    f"{directory}, because only the holder has that disk mounted"
                )


def _refuse_optional_disks(services: Sequence[Mapping[str, Any]], problems: Problems) -> None:
    """Refuse a disk that is not essential before an essential service, which would not wait for it."""
    for index, disk in enumerate(services):
        later = [each["name"] for each in services[index:] if each["essential"] and each["group"] == disk["group"]]
        if disk_of(disk) and not disk["essential"] and later:
            problems.add_message(
                f"cloudvip_services: the disk {disk['name']} has essential: false: expected an essential disk before "
                f"the essential service {later[0]}, which could otherwise start without it, and write below its mount "
                f"point. Remove essential: false; or, if no essential service needs the disk, list it after {later[-1]}"
            )


def _timeouts(label: str, given: Mapping[str, Any], problems: Problems) -> dict[str, Any]:
    """Return the key `timeouts` with the seconds of the operations that the inventory names, if it names any."""
    if "timeouts" not in given:
        return {}
    label, raw = f"{label}.timeouts", given["timeouts"]
    if "agent" not in given:
        way_out = "set TimeoutStartSec and TimeoutStopSec in the unit on every node, and run the playbook"
        problems.add(label, raw, f"none, as the cluster uses a unit's own timeouts: {way_out}")
        return {}
    if not isinstance(raw, Mapping):
        problems.add(label, raw, "a mapping, such as timeouts: {stop: 300}")
        return {}
    _label, written = checked_entry(raw, label, _OPERATIONS, {}, problems)
    found = {name: parse_int(value, _MIN_TIMEOUT, MAX_TIMEOUT) for name, value in written.items()}
    for name in (name for name, seconds in found.items() if seconds is None):
        problems.add(f"{label}.{name}", written[name], f"whole seconds from {_MIN_TIMEOUT} to {MAX_TIMEOUT}")
    return {"timeouts": found}


def _compare(label: str, service: Mapping[str, Any], others: Iterable[Mapping[str, Any]], problems: Problems) -> None:
    """Refuse a second service with the same name or unit."""
    for other in others:
        if other["name"] == service["name"]:
            problems.add(f"{label}.name", service["name"], "a name of its own: another service has this one")
        elif service["unit"] and other["unit"] == service["unit"]:
            problems.add(f"{label}.unit", service["unit"], f"another unit: the service {other['name']} is this one")


def _refuse_deadlocks(
    services: Iterable[Mapping[str, Any]], checks: Iterable[Mapping[str, Any]], problems: Problems
) -> None:
    """Refuse a process check for a service that runs only on the holder: it would fail on every standby."""
    units = {str(service["unit"]).partition("@")[0]: service for service in services if service["unit"]}
    for check in checks:
        if check["type"] == "process" and check["process"] in units:
            service = units[check["process"]]
            problems.add_message(
                f"cloudvip_checks: {check['name']} looks for the process {check['process']}, which cloudvip_services "
                f"starts after the VIPs ({service['name']}): expected no such check, because no node without "
                "the VIPs could pass it and take over. The cluster watches its services itself; remove the check, or "
                f"give it to the service: {as_service_check(check, service)}"
            )
