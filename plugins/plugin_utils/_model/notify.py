# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Validate the notification hooks in ``cloudvip_notify``, and fill in their defaults."""

from __future__ import annotations

import re
import shlex
from collections.abc import Mapping
from typing import Any
from urllib.parse import urlsplit

from .._base.problems import Problems, checked_entry, read_entries, suggest
from .._base.values import command_text, one_of, parse_collection
from .._clouds import cloud_named
from .commands import check_no_shell

EVENTS = (
    "moved",
    "released",
    "let_go",
    "stayed",
    "flapping",
    "taken",
    "missing",
    "restored",
    "lost",
    "left",
    "fenced",
    "returned",
    "maintenance_on",
    "maintenance_off",
)
DEFAULT = ["moved", "stayed", "flapping", "taken", "missing", "restored", "lost", "left", "fenced", "returned"]
TOPIC = re.compile(r"ocid1\.onstopic\.\S+")
_EXPECTED = {
    "command": "the absolute path of a program, with its arguments, as one text or as a list",
    "url": "a URL that begins with https:// or http://, without a user name in it",
    "topic": "the OCID of a topic, which begins with ocid1.onstopic.",
}
KEYS = (*_EXPECTED, "on")
_EXAMPLE = "{url: https://hooks.example.com/x}"


def parse_hooks(raw: object, cloud: str | None, problems: Problems) -> list[dict[str, Any]]:
    """Return the valid hooks with `kind`, `target` and `on`, and add the errors of the others to `problems`.

    :param cloud: the cluster's cloud; None skips the check that it supports topics, for hooks that are already
        validated
    """
    hooks: list[dict[str, Any]] = []
    for label, entry in read_entries(
        "cloudvip_notify", _with_on(parse_collection(raw)), KEYS, f"a list of hooks, such as [{_EXAMPLE}]", problems
    ):
        before = len(problems.messages)
        hook = _parse_hook(entry, label, cloud, problems)
        if len(problems.messages) > before or hook is None:
            continue
        if any((hook["kind"], hook["target"]) == (other["kind"], other["target"]) for other in hooks):
            problems.add_message(
                f"{label}.{hook['kind']}: another entry has the same; write it once, with all events in `on`"
            )
        hooks.append(hook)
    return hooks


def _with_on(value: Any) -> Any:
    """Return the value with the key ``True`` renamed to "on", because YAML parses an unquoted ``on`` as a boolean."""
    if isinstance(value, list):
        return [_with_on(part) for part in value]
    if isinstance(value, Mapping):
        return {"on" if key is True else key: part for key, part in value.items()}
    return value


def _parse_hook(entry: object, label: str, cloud: str | None, problems: Problems) -> dict[str, Any] | None:
    if not isinstance(entry, Mapping):
        problems.add(label, entry, f"a mapping with one of the keys command, url and topic, such as {_EXAMPLE}")
        return None
    label, given = checked_entry(entry, label, KEYS, {}, problems)
    kinds = [kind for kind in _EXPECTED if entry.get(kind) is not None]
    if len(kinds) != 1:
        found = " and ".join(kinds) or "none of them"
        problems.add_message(
            f"{label} has {found}: expected one of the keys command, url and topic, such as {_EXAMPLE}"
        )
        return None
    kind = kinds[0]
    target = given.get(kind)
    if kind == "command":
        target = command_text(target) or target
    if target is not None and not _is_usable(kind, target):
        problems.add(f"{label}.{kind}", target, _EXPECTED[kind])
    elif kind == "command" and target:
        check_no_shell(f"{label}.command", target, problems)
    if kind == "topic" and cloud is not None and not cloud_named(cloud).topic_settings:
        problems.add_message(
            f"{label}.topic: a cluster with cloudvip_cloud: {cloud} cannot reach topics of Oracle Cloud; expected a "
            "url or a command"
        )
    return {"kind": kind, "target": target, "on": _events(f"{label}.on", given.get("on", DEFAULT), problems)}


def _is_usable(kind: str, target: object) -> bool:
    if not isinstance(target, str):
        return False
    try:
        if kind == "command":
            return "".join(shlex.split(target)[:1]).startswith("/")
        if kind == "topic":
            return bool(TOPIC.fullmatch(target))
        parts = urlsplit(target)
        usable = parts.scheme in ("http", "https") and parts.hostname and parts.username is None and parts.port != 0
        return bool(usable) and not re.search(r"[^!-~]|#", target)
    except ValueError:
        return False


def _events(variable: str, value: object, problems: Problems) -> list[str]:
    words = value if isinstance(value, list) else [value]
    events = []
    for word in words:
        event = one_of(word, EVENTS)
        if event is None:
            problems.add(variable, word, f"some of {', '.join(EVENTS)}{suggest(word, EVENTS)}")
        else:
            events.append(event)
    if not words:
        problems.add(variable, value, f"some of {', '.join(EVENTS)}; without this line, {', '.join(DEFAULT)}")
    return events
