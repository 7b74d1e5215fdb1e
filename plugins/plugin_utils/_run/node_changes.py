# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Describe what a role changes on a node: its work, the lines that change in its files, and the units that restart."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Mapping
from typing import Any

from ...module_utils._secrets.redaction import HIDDEN, redact
from .._roles.role import Declaration, Drift, RolePlanner

# If a file gains or loses more lines than this, they are only counted.
_MAX_LINES = 8
# An option's name with its separator. Then its value, if that is a small number, an IPv4 address or a switch.
_HARMLESS = re.compile(r"[\w.-]+[\s:=]+((\d{1,6}(\.\d+){0,3}|yes|no|on|off|\{)\Z)?")


def node_changes(role: RolePlanner, wanted: Declaration, drift: Drift, reasons: Iterable[str]) -> list[str]:
    """Return a line for each change of a role that has these reasons to run. The role's variables must be loaded."""
    restarts = dict(_restarts(role.internal("restarts") or (), {*drift["paths"], *drift["unloaded"]}))
    edited = {
        file["path"]: file["content"]
        for file in wanted.files.files
        if file["path"] in drift["paths"] and file["path"] not in drift["missing"]
        if file["path"].endswith(".conf") and file["mode"] == "0644"
    }
    lines = [reason for reason in reasons if not reason.startswith("check ")]
    if restarts or edited:
        options = {"roles": [role.name], "units": list(restarts), "texts": list(edited)}
        found = role.task.module_or_refuse("cloudvip.ha.node_info", options)
        # Quote nothing from a file that the role has not written.
        own = found["converged"][role.name].get("declared", {}).get("files", ())
        for path, text in found["texts"].items():
            lines += changed_lines(path, text, edited[path]) if path in own else ()
        lines += [f"{verb} {unit}" for unit, verb in restarts.items() if found["states"].get(unit) == "active"]
    return [*lines, *role.effects()]


def _restarts(rules: Iterable[Mapping[str, Any]], changed: Collection[str]) -> Iterator[tuple[str, str]]:
    """Yield each unit that follows a changed file, with its verb. A rule has `files`, and `reload` or `restart`."""
    for rule in rules:
        paths = (path for file in rule["files"] for path in _as_list(file["dest"]))
        if any(path in changed for path in paths):
            yield from ((unit, verb) for verb in ("reload", "restart") for unit in rule.get(verb, ()))


def _as_list(dest: str | list[str]) -> list[str]:
    return [dest] if isinstance(dest, str) else dest


def changed_lines(path: str, before: str, after: str) -> Iterator[str]:
    """Yield the settings that leave a configuration file, and those that enter it."""
    old = _settings(before)
    new = _settings(after)
    removed = list(map(_without_secret, (old - new).elements()))
    added = list((new - old).elements())
    for verb, where, lines in (("remove", f"from {path}", removed), ("add", f"to {path}", added)):
        if len(lines) > _MAX_LINES:
            yield f"{verb} {len(lines)} lines {where}"
        else:
            yield from (f"{verb} '{line}' {where}" for line in lines)


def _settings(text: str) -> Counter[str]:
    lines = (line.strip() for line in text.splitlines())
    return Counter(line for line in lines if line not in ("", "}") and not line.startswith("#"))


def _without_secret(line: str) -> str:
    """Mask what may be secret in a line that a person may have written, such as the value of corosync's `key`."""
    shown = found[0] if (found := _HARMLESS.match(line)) else ""
    return redact(line) if shown == line else shown + HIDDEN
