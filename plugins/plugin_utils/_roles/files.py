# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""Read files of the controller as input for the module `files`."""

from __future__ import annotations

import ast
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any

from .._base.problems import RefusalError


def file_tree(directory: str, to: str, comments: bool = True) -> list[dict[str, str]]:
    """Return all files below a directory as entries for the module `files`, with their paths below `to`."""

    def content(path: Path) -> str:
        text = path.read_text(encoding="utf-8")
        return text if comments or path.suffix != ".py" else _uncommented(text)

    root = Path(directory)
    if not root.is_dir():
        raise RefusalError(f"{directory}: expected a directory")
    return [
        {"path": f"{to}/{path.relative_to(root).as_posix()}", "content": content(path)}
        for path in sorted(root.rglob("*"))
        if path.is_file() and "__pycache__" not in path.parts
    ]


def _uncommented(source: str) -> str:
    """Return a Python source without its comments, docstrings and function annotations."""
    tree = ast.parse(source)
    for node in ast.walk(tree):
        if isinstance(node, (ast.Module, ast.ClassDef, ast.FunctionDef)) and ast.get_docstring(node) is not None:
            node.body = node.body[1:] or [ast.Pass()]
        if isinstance(node, ast.FunctionDef):
            node.returns = None
        elif isinstance(node, ast.arg):
            node.annotation = None
    return ast.unparse(tree) + "\n"


def sources(package: str) -> dict[str, str]:
    """Return the source of each file in a Python package, by its path within the zip archive that nodes run."""
    return {file["path"]: file["content"] for file in file_tree(package, Path(package).name)}


def is_written(files: Iterable[Mapping[str, Any]], found: Mapping[str, Any], absent: Iterable[str] = ()) -> bool:
    """Return whether `found`, a result of `node_info`, shows all `files` up to date and all `absent` paths deleted."""
    texts = found.get("files", {})
    return all(path in texts and texts[path] is None for path in absent) and all(
        file.get("mode", "0644") == "0644" and texts.get(file["path"]) == file["content"] for file in files
    )
