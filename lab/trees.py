# SPDX-License-Identifier: GPL-3.0-or-later
"""Delete a node's thousands of files in parallel. On a file system with online discard, a plain `rm` takes 20 s."""

from __future__ import annotations

import contextlib
import os
from collections import defaultdict
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

_THREADS = 32


def empty(root: Path) -> None:
    """Delete a directory's content in parallel. Ignores errors, which the caller's removal of the directory reports."""
    files: list[list[str]] = []
    levels: dict[int, list[str]] = defaultdict(list)
    for directory, _, names in os.walk(root):
        files.append([f"{directory}/{name}" for name in names])
        levels[len(Path(directory).relative_to(root).parts)].append(directory)
    with ThreadPoolExecutor(_THREADS) as pool:
        list(pool.map(_unlink, files))
        for depth in range(len(levels) - 1, 0, -1):
            list(pool.map(_rmdir, levels[depth]))


def _unlink(files: list[str]) -> None:
    for file in files:
        with contextlib.suppress(OSError):
            os.unlink(file)


def _rmdir(directory: str) -> None:
    with contextlib.suppress(OSError):
        os.rmdir(directory)
