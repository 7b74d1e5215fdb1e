# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Refuse a run that starts in the middle of one of the collection's playbooks."""

from __future__ import annotations

import re
from collections.abc import Iterator
from fnmatch import fnmatch

from .._base.paths import ROLES

_NAME = re.compile(r"^ *- name: (.+)$", re.MULTILINE)


def start_problem(pattern: str | None) -> str:
    """Return an error if --start-at-task matches a task of this collection, and "" otherwise."""
    if not pattern or not any(name == pattern or fnmatch(name, pattern) for name in _task_names()):
        return ""
    return (
        f"--start-at-task = {pattern!r}: expected no task of cloudvip, because its later tasks need the checks and the "
        "plan of its first ones. Run the whole playbook: it skips the work that is done. Nothing was touched."
    )


def _task_names() -> Iterator[str]:
    """Yield every name of the collection's tasks that --start-at-task can match."""
    for file in (ROLES.parent / "playbooks").rglob("*.yml"):
        yield from _NAME.findall(file.read_text(encoding="utf-8"))
    for file in ROLES.glob("*/tasks/*.yml"):
        for name in _NAME.findall(file.read_text(encoding="utf-8")):
            yield from (name, f"cloudvip.ha.{file.parent.parent.name} : {name}")
