# SPDX-License-Identifier: GPL-3.0-or-later
"""The contents of the collection's package, before and after its installation."""

from __future__ import annotations

import re
import tarfile
from pathlib import Path

import pytest

from tests.integration.collection.conftest import Package

pytestmark = [pytest.mark.slow, pytest.mark.ansible]

EXAMPLES = {("inventory", name) for name in ("prod", "prod-aws", "prod-hetzner", "prod-openstack")}
WHOLE = {"agent", "terraform", "docs", "meta", "playbooks", "plugins", "roles", "templates"}
PAGES = {"CHANGELOG.md", "CONTRIBUTING.md", "LICENSE", "README.md"}
NEEDS = {"bindep.txt", "requirements.txt", "requirements.yml"}
OF_GALAXY = {"FILES.json", "MANIFEST.json"}
# Files that only developers need.
LEFT_OUT = {Path("agent/ruff.toml")}
LINK = re.compile(r"]\((?!https?://|#)([^)#]+)")


def test_the_package_contains_only_the_collection_and_the_example_inventories(installed: Package) -> None:
    with tarfile.open(installed.file) as archive:
        entries = {Path(entry.name) for entry in archive if not entry.isdir()}

    assert {entry.parts[0] for entry in entries} == WHOLE | PAGES | NEEDS | OF_GALAXY | {"inventory"}
    belongs = {source for source in installed.sources if source.parts[0] in WHOLE or source.parts[:2] in EXAMPLES}
    assert {entry for entry in entries if len(entry.parts) > 1} == belongs - LEFT_OUT


def test_every_file_is_installed_unchanged_including_symlinked_templates(installed: Package) -> None:
    templates = [path.relative_to(installed.checkout) for path in installed.checkout.glob("roles/*/templates/*")]
    assert len(templates) > 10
    files = [path for path in installed.sources if path.parts[0] in WHOLE and path not in LEFT_OUT]

    for path in [*templates, *(path for path in files if path.name != "templates")]:
        assert (installed.root / path).read_bytes() == (installed.checkout / path).read_bytes()


def test_the_relative_links_of_the_installed_markdown_files_resolve(installed: Package) -> None:
    pages = sorted(installed.root.rglob("*.md"))

    links = {(page, link) for page in pages for link in LINK.findall(page.read_text())}
    assert len(links) > 10
    assert {(str(page), link) for page, link in links if not (page.parent / link).exists()} == set()
