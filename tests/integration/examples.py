# SPDX-License-Identifier: GPL-3.0-or-later
"""The YAML examples of the roles' READMEs and of docs/own-playbook.md."""

from __future__ import annotations

import re
from pathlib import Path

from tests.unit.interpreter import ROOT


def yaml_blocks(page: Path) -> list[str]:
    return re.findall(r"(?s)```yaml\n(.*?)```", page.read_text(encoding="utf-8"))


def role_examples(role: str) -> list[str]:
    return yaml_blocks(ROOT / "roles" / role / "README.md")


def write_own_repository(folder: Path) -> None:
    """Write the files of docs/own-playbook.md. The first line of each is a comment with its path."""
    for block in yaml_blocks(ROOT / "docs/own-playbook.md"):
        path = folder / block.partition("\n")[0].removeprefix("# ")
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(block)
