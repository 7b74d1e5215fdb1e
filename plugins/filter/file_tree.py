# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Filters for the input of the module `files`. Their documentation is in the files beside this one."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleFilterError


def file_tree(directory: str, to: str, comments: bool = True) -> list[dict[str, str]]:
    """Return all files below a directory as entries for the module `files`, with their paths below `to`."""
    from ..module_utils._uncommented import uncommented

    def content(path: Path) -> str:
        text = path.read_text(encoding="utf-8")
        return text if comments or path.suffix != ".py" else uncommented(text)

    root = Path(directory)
    if not root.is_dir():
        raise AnsibleFilterError(f"{directory}: expected a directory")
    return [
        {"path": f"{to}/{path.relative_to(root).as_posix()}", "content": content(path)}
        for path in sorted(root.rglob("*"))
        if path.is_file() and "__pycache__" not in path.parts
    ]


def is_written(files: Iterable[Mapping[str, Any]], found: Mapping[str, Any], absent: Iterable[str] = ()) -> bool:
    """Tell whether the module `node_info` has found the files as the module `files` would leave them."""
    texts = found.get("files", {})
    return all(path in texts and texts[path] is None for path in absent) and all(
        file.get("mode", "0644") == "0644" and texts.get(file["path"]) == file["content"] for file in files
    )


class FilterModule:
    """The class that Ansible looks for in a filter file."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Return the filters of this file by name."""
        return {"file_tree": file_tree, "is_written": is_written}
