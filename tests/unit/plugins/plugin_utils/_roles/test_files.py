# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading the agent's sources."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.problems import RefusalError
from ansible_collections.cloudvip.ha.plugins.plugin_utils._roles.files import sources


def test_the_sources_are_all_files_except_compiled_ones(tmp_path: Path) -> None:
    for name in ("a.py", "sub/b.py", "__pycache__/a.pyc", "sub/__pycache__/b.pyc"):
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).write_text(name)

    assert sources(str(tmp_path)) == {f"{tmp_path.name}/{name}": name for name in ("a.py", "sub/b.py")}


def test_a_missing_directory_is_refused(tmp_path: Path) -> None:
    with pytest.raises(RefusalError, match="expected a directory"):
        sources(str(tmp_path / "none"))
