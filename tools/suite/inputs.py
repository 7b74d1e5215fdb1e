# SPDX-License-Identifier: GPL-3.0-or-later
"""The files on which the result of some tests depends, apart from the product."""

from __future__ import annotations

import ast
import re
from collections.abc import Iterable, Iterator
from functools import cache
from pathlib import Path

from tools import source_state

# A relative path, or the name of a module.
_NAME = re.compile(r"\w[\w-]*([./][\w-]+)*")


def of(tests: Iterable[Path], root: Path = source_state.ROOT) -> tuple[str, ...]:
    """These files, their conftest.py files, and all that they import or name in a string, directly or indirectly.

    A file that a test finds in another way, as by a pattern, is not noticed.
    """
    found: set[Path] = set()
    left = list(tests)
    left += [root / parent / "conftest.py" for test in left for parent in test.relative_to(root).parents]
    while left:
        path = left.pop()
        if path in found or not _is_input(path, root):
            continue
        found.add(path)
        if path.suffix == ".py":
            left += _references(path, root)
    return tuple(sorted(str(path.relative_to(root)) for path in found))


def _is_input(path: Path, root: Path) -> bool:
    relative = path.relative_to(root)
    is_product = relative.parts[0] in source_state.PRODUCT and path.suffix != ".md"
    return path.exists() and not is_product and not any(map(source_state.is_generated, (relative, *relative.parents)))


@cache
def _references(file: Path, root: Path) -> list[Path]:
    try:
        tree = ast.parse(file.read_bytes())
    except SyntaxError:
        # The job will fail, and show the error.
        return []
    nodes = list(ast.walk(tree))
    if file == root / "tests/conftest.py":
        # Every job depends on this file. Its strings only say which tests get a marker, so they are no inputs.
        nodes = [node for node in nodes if not isinstance(node, ast.Constant)]
    return [path for node in nodes for path in _paths(node, root)]


def _paths(node: ast.AST, root: Path) -> Iterator[Path]:
    modules = []
    if isinstance(node, ast.Import):
        modules = [alias.name for alias in node.names]
    elif isinstance(node, ast.ImportFrom):
        modules = [node.module or "", *(f"{node.module}.{alias.name}" for alias in node.names)]
    elif isinstance(node, ast.Constant) and isinstance(node.value, str) and _NAME.fullmatch(node.value[:200]):
        modules = [node.value[:200]]
        # A single word such as "tests" is seldom a path.
        if not modules[0].isidentifier():
            yield root / modules[0]
    yield from (root / f"{module.replace('.', '/')}.py" for module in modules)
