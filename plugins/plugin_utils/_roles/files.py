# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Read files of the controller as input for the module `files`."""

from __future__ import annotations

from .._base.paths import COLLECTION
from .._base.problems import RefusalError


def sources(package: str) -> dict[str, str]:
    """Return the source of each file in a Python package, by its path within the zip archive that nodes run.

    :param package: its directory, relative to the top of the collection
    """
    root = COLLECTION / package
    if not root.is_dir():
        raise RefusalError(f"{package}: expected a directory")
    return {
        path.relative_to(root.parent).as_posix(): path.read_text(encoding="utf-8")
        for path in sorted(root.rglob("*"))
        if path.is_file() and "__pycache__" not in path.parts
    }
