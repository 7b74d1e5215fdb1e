# SPDX-License-Identifier: GPL-3.0-or-later
"""The filter file_tree."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.problems import RefusalError
from ansible_collections.cloudvip.ha.plugins.plugin_utils._roles.files import file_tree


def test_file_tree_lists_all_files_except_compiled_ones(tmp_path: Path) -> None:
    for name in ("a.py", "sub/b.py", "__pycache__/a.pyc", "sub/__pycache__/b.pyc"):
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).write_text(name)

    assert file_tree(str(tmp_path), "/opt/x") == [
        {"path": "/opt/x/a.py", "content": "a.py"},
        {"path": "/opt/x/sub/b.py", "content": "sub/b.py"},
    ]


def test_file_tree_refuses_a_missing_directory(tmp_path: Path) -> None:
    with pytest.raises(RefusalError, match="expected a directory"):
        file_tree(str(tmp_path / "none"), "/opt/x")


def test_file_tree_can_strip_comments_docstrings_and_annotations_without_changing_the_code(tmp_path):
    source = '"""What."""\n# Why.\ndef twice(text: str) -> str:\n    """How."""\n    return text + "# a"  # So.\n'
    (tmp_path / "a.py").write_text(source)

    (file,) = file_tree(str(tmp_path), "a", comments=False)

    assert file["content"] == "def twice(text):\n    return text + '# a'\n"
