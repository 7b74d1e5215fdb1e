# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Tell the user's playbooks on the command line from the collection's, and refuse options that would skip our tasks."""

from __future__ import annotations

import os
import re
from collections.abc import Iterator, Sequence
from fnmatch import fnmatch
from importlib import import_module
from pathlib import Path

from .._base.paths import COLLECTION, ROLES

_NAME = re.compile(r"^ *- name: (.+)$", re.MULTILINE)
_CLONE_SITE = COLLECTION / "site.yml"


def foreign_playbooks(playbooks: Sequence[str]) -> list[str]:
    """Return those of the command line's playbooks, given by path or by name, that are not the collection's."""
    return [
        each
        for each in playbooks
        if not each.startswith("cloudvip.ha.")
        and (path := Path(each).resolve()) != _CLONE_SITE
        and path.parent != COLLECTION / "playbooks"
    ]


def collection_of(playbook: str) -> str | None:
    """Return the installed collection that has a playbook of the command line, which is given by path or by name."""
    path = Path(os.path.abspath(playbook))
    if not path.exists():
        # ansible-playbook has found the playbook, so this is NAMESPACE.COLLECTION.PLAYBOOK.
        return ".".join(playbook.split(".")[:2])
    for directory in path.parents:
        if directory.parent.parent.name == "ansible_collections":
            name = f"{directory.parent.name}.{directory.name}"
            return name if _directory_of(name) == directory else None
    return None


def _directory_of(collection: str) -> Path | None:
    """Return the directory from which Ansible loads a collection; None if it is not installed."""
    try:
        package = import_module(f"ansible_collections.{collection}")
    except ImportError:
        return None
    return Path(os.path.abspath(str(package.__file__))).parent


def tags_problem(playbooks: Sequence[str], tags: Sequence[str]) -> str:
    """Return an error if --tags selects no task of the whole run, which Ansible would report as a success.

    In a playbook of the user's, the tags may select the user's own tasks.
    """
    is_tagged = any(Path(each).resolve() == _CLONE_SITE for each in playbooks)
    selecting = {"all", "tagged", "vips"} if is_tagged else {"all", "untagged"}
    if not tags or foreign_playbooks(playbooks) or selecting & set(tags):
        return ""
    return (
        f"--tags = {','.join(sorted(tags))}: expected none, or vips for the site.yml at the top of a clone. The "
        "playbook cloudvip.ha.vips changes only VIPs without a tag. Nothing was touched."
    )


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
    for file in (COLLECTION / "playbooks").rglob("*.yml"):
        yield from _NAME.findall(file.read_text(encoding="utf-8"))
    for file in ROLES.glob("*/tasks/*.yml"):
        for name in _NAME.findall(file.read_text(encoding="utf-8")):
            yield from (name, f"cloudvip.ha.{file.parent.parent.name} : {name}")
