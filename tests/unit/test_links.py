# SPDX-License-Identifier: GPL-3.0-or-later
"""Links in the documentation, and references to it in messages, point to existing pages and sections."""

from __future__ import annotations

import re
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[2]
PATTERNS = ("*.md", "docs/*.md", "[a-z]*/README.md", "roles/*/README.md")
PAGES = sorted({page for pattern in PATTERNS for page in ROOT.glob(pattern)})
CODE = re.compile(r"^```.*?^```|`[^`\n]*`", re.MULTILINE | re.DOTALL)


def headings(page: Path) -> list[str]:
    text = re.sub(r"^```.*?^```", "", page.read_text(encoding="utf-8"), flags=re.MULTILINE | re.DOTALL)
    return re.findall(r"^#+ (.+)$", text, re.MULTILINE)


def anchor(heading: str) -> str:
    """Return the anchor that GitHub generates for a heading."""
    return re.sub(r"[^\w\- ]", "", heading.lower()).replace(" ", "-")


@pytest.mark.parametrize("page", PAGES, ids=lambda page: str(page.relative_to(ROOT)))
def test_every_link_of_a_page_has_an_existing_target(page: Path) -> None:
    links = re.findall(r"\]\((?!https?:)([^)#\s]*)(?:#([^)\s]+))?\)", CODE.sub("", page.read_text(encoding="utf-8")))

    lost = []
    for path, section in links:
        target = page.parent / path if path else page
        if not target.exists() or (section and section not in map(anchor, headings(target))):
            lost.append(f"{path}#{section}")
    assert lost == []


def test_the_manual_sections_that_error_messages_refer_to_exist() -> None:
    code = "\n".join(path.read_text(encoding="utf-8") for path in ROOT.glob("plugins/**/*.py"))
    named = re.findall(r"'([^'\n]+)' in (docs/[\w-]+\.md)", code)
    named += [(section, page) for page, section in re.findall(r"(docs/[\w-]+\.md), '([^'\n]+)'", code)]

    assert named
    assert [(section, page) for section, page in named if section not in headings(ROOT / page)] == []
