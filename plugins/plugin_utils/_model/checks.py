# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Validate the health checks in ``cloudvip_checks``, and fill in their defaults."""

from __future__ import annotations

import json
import re
import shlex
from collections.abc import Callable, Collection, Mapping
from dataclasses import dataclass
from typing import Any
from urllib.parse import urlsplit

from ...module_utils._secrets.masking import masked
from .._base.problems import Problems, checked_entry, read_choice, read_entries, read_name, suggest
from .._base.values import command_text, parse_int, text
from .commands import check_no_shell
from .vips import DEFAULT_GROUP

HOST = re.compile(r"[A-Za-z0-9.:_-]+")
# Allow only safe characters, because the process name is written to keepalived.conf without quotes.
PROGRAM = re.compile(r"[A-Za-z0-9._+-]+")


@dataclass(frozen=True)
class _Option:
    """The parser and default of one option of a health check.

    :param parse: returns the parsed value, or None if it is invalid
    :param default: None if the option is required
    """

    parse: Callable[[object], int | str | None]
    expectation: str
    default: int | str | None = None


def _number(low: int, high: int, default: int | None = None) -> _Option:
    return _Option(lambda value: parse_int(value, low, high), f"a whole number from {low} to {high}", default)


def _matching(pattern: re.Pattern[str]) -> Callable[[object], str | None]:
    return lambda value: read if (read := text(value)) and pattern.fullmatch(read) else None


def http_url(value: object, schemes: Collection[str] = ("http",)) -> str | None:
    """Return the value if it is a URL that the agent can request, and None otherwise."""
    if not isinstance(value, str) or re.search(r"[^!-~]", value):
        return None
    try:
        parts = urlsplit(value)
        usable = parts.scheme in schemes and parts.hostname and parts.username is None and parts.port != 0
    except ValueError:
        return None
    return value if usable else None


def _command(value: object) -> str | None:
    command = command_text(value) or ""
    try:
        is_absolute = shlex.split(command)[0].startswith("/")
    except (ValueError, IndexError):
        return None
    return command if is_absolute else None


# The options of every health check. Times are whole seconds, because keepalived supports no fractions.
COMMON_OPTIONS = {
    "interval": _number(1, 3600, 2),
    "timeout": _number(1, 3600, 1),
    "fall": _number(1, 255, 2),
    "rise": _number(1, 255, 2),
}
TYPE_OPTIONS: Mapping[str, Mapping[str, _Option]] = {
    "tcp": {
        "port": _number(1, 65535),
        "host": _Option(_matching(HOST), "a host name or an IP address", "127.0.0.1"),
    },
    "http": {
        "url": _Option(http_url, "a URL that begins with http://, such as http://127.0.0.1:8080/health"),
        "status": _number(100, 599, 200),
    },
    "process": {"process": _Option(_matching(PROGRAM), "the name of an executable, without its path")},
    "script": {
        "command": _Option(_command, "the absolute path of a program, with its arguments, as one text or as a list")
    },
}
# The options of a service's check. The engine runs it in each monitor operation, so its timeout must fit into
# Pacemaker's monitor timeout.
SERVICE_OPTIONS = {"timeout": _number(1, 20, 5), "fall": _number(1, 255, 2), "start_period": _number(1, 3600, 60)}
KEYS = ("name", "type")
_EXAMPLE = "{name: web, type: tcp, port: 80}"
# Commands that only look for a process. The name is missing if the command is sealed, or has more than a name.
_FINDS_PROCESS = re.compile(
    rf"(?:\S*/)?(?:killall|pkill|pidof|pgrep)\s(?:\s*-[0qsx]\s)*\s*(?:(?=\w)({PROGRAM.pattern})\s*(?:$|[12&]?>))?"
)


def parse_checks(raw: object, groups: Collection[str] | None, problems: Problems) -> list[dict[str, Any]]:
    """Return the valid health checks with their defaults, and add the errors of the others to `problems`.

    Only a check that concerns one group has the key `group`.

    :param groups: the VIP groups; None if they are unknown, because a VIP is invalid
    """
    labels: dict[str, str] = {}
    checks = []
    for label, entry in read_entries("cloudvip_checks", raw, KEYS, f"a list of checks, such as [{_EXAMPLE}]", problems):
        check = _parse_check(entry, label, groups, problems)
        if check is None:
            continue
        name = check["name"]
        if labels.setdefault(name, label) != label:
            problems.add(f"{label}.name", name, f"a name of its own: {labels[name]} has this one")
        checks.append(check)
    return checks


def _parse_check(
    entry: object, label: str, groups: Collection[str] | None, problems: Problems
) -> dict[str, Any] | None:
    if not isinstance(entry, Mapping):
        problems.add(label, entry, f"a mapping with the keys name and type, such as {_EXAMPLE}")
        return None
    before = len(problems.messages)
    kind = read_choice(f"{label}.type", entry.get("type"), TYPE_OPTIONS, problems)
    if kind is None:
        return None
    known = {**COMMON_OPTIONS, **TYPE_OPTIONS[kind]}
    required = {"name": "a name of its own, such as name: web"}
    required.update({key: option.expectation for key, option in known.items() if option.default is None})
    label, given = checked_entry(entry, label, ("name", "type", *known, "group"), required, problems)
    check: dict[str, Any] = {"name": None, "type": kind}
    if "name" in given:
        check["name"] = read_name(f"{label}.name", given["name"], problems)
    if "group" in given:
        group = check["group"] = read_name(f"{label}.group", given["group"], problems)
        if group and groups is not None and group not in groups:
            expectation = f"a group of cloudvip_vips, {' or '.join(groups) or 'which has none'}{suggest(group, groups)}"
            problems.add(f"{label}.group", given["group"], expectation)
    check.update(_values(label, given, known, problems))
    if len(problems.messages) == before and check["timeout"] > check["interval"]:
        expectation = f"at most the interval, {check['interval']}; write interval: {check['timeout']} too"
        problems.add(f"{label}.timeout", check["timeout"], expectation)
    return check if len(problems.messages) == before else None


def parse_service_check(entry: object, label: str, problems: Problems) -> dict[str, Any] | None:
    """Return a service's health check with its defaults, or None after adding its errors to `problems`."""
    if not isinstance(entry, Mapping):
        problems.add(label, entry, "one check, such as check: {type: tcp, port: 80}")
        return None
    before = len(problems.messages)
    kind = read_choice(f"{label}.type", entry.get("type"), TYPE_OPTIONS, problems)
    if kind is None:
        return None
    known = {**SERVICE_OPTIONS, **TYPE_OPTIONS[kind]}
    required = {key: option.expectation for key, option in known.items() if option.default is None}
    label, given = checked_entry(entry, label, ("type", *known), required, problems)
    check = {"type": kind, **_values(label, given, known, problems)}
    return check if len(problems.messages) == before else None


def _values(label: str, given: Mapping[str, Any], known: Mapping[str, _Option], problems: Problems) -> dict[str, Any]:
    values = {}
    for key, option in known.items():
        value = given.get(key, option.default)
        values[key] = None if value is None else option.parse(value)
        if value is not None and values[key] is None:
            remedy = process_remedy(value) if key == "command" else ""
            problems.add(f"{label}.{key}", value, option.expectation + (remedy and f". {remedy}"))
    if command := values.get("command"):
        check_no_shell(f"{label}.command", str(command), problems)
    return values


def process_remedy(command: object) -> str:
    """Return the advice to use the type `process`, if a check's command only looks for a process; otherwise ""."""
    found = _FINDS_PROCESS.match(command) if isinstance(command, str) else None
    keys = found and f"type: process, process: {found[1] or 'NAME'}"
    return f"To check that a program runs, replace type and command with {keys}" if keys else ""


def as_service_check(check: Mapping[str, Any], service: Mapping[str, Any] | None) -> str:
    """Return a ``cloudvip_services`` entry to suggest to the user, with a cluster-wide check moved into a service."""
    options = TYPE_OPTIONS[check["type"]]
    values = {key: check[key] for key in options if check[key] != options[key].default}
    shown = {key: json.dumps(masked(f"cloudvip_checks.{key}", values[key]), ensure_ascii=False) for key in values}
    keys = "".join(f", {key}: {value}" for key, value in shown.items())
    name, unit = (service["name"], service["unit"]) if service else ("NAME", "UNIT")
    group = (service or check).get("group", DEFAULT_GROUP)
    follows = f", group: {group}" if group != DEFAULT_GROUP else ""
    return f"{{name: {name}, unit: {unit}{follows}, check: {{type: {check['type']}{keys}}}}}"
