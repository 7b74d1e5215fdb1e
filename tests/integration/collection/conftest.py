# SPDX-License-Identifier: GPL-3.0-or-later
"""The fixture that builds and installs the collection's package once for all tests."""

from __future__ import annotations

from pathlib import Path
from typing import NamedTuple

import pytest

from tests.integration.collection import package

# Files that accumulate in a developer's checkout, and that must not get into the package.
LITTER = (
    ".cache/bench/results.json", ".env", ".mypy_cache/3.11/cache.json", ".venv/bin/python", "campaign-7/report.json",
    "cloudvip-ha-0.0.1.tar.gz", "cloudvip_lab.egg-info/PKG-INFO", "docs/.operations.md.swp", "inventory/mine/hosts.yml",
    "plugins/modules/__pycache__/files.cpython-311.pyc", "agent/cloudvip/__pycache__/a.pyc",
)  # fmt: skip


class Package(NamedTuple):
    """A built package of the collection, and its installation.

    `checkout` is the directory from which it was built, and `sources` are that directory's files and links. `directory`
    is the working directory of the user who has installed it, and `collections` that user's ANSIBLE_COLLECTIONS_PATH.
    """

    file: Path
    checkout: Path
    sources: list[Path]
    directory: Path
    collections: Path

    @property
    def root(self) -> Path:
        """The directory of the installed collection."""
        return self.collections / "ansible_collections" / "cloudvip" / "ha"


@pytest.fixture(scope="session")
def installed(tmp_path_factory: pytest.TempPathFactory) -> Package:
    """The collection, built from a checkout that contains LITTER, and installed in another directory."""
    checkout, directory = tmp_path_factory.mktemp("checkout"), tmp_path_factory.mktemp("user")
    sources = package.checkout(checkout)
    for name in LITTER:
        (checkout / name).parent.mkdir(parents=True, exist_ok=True)
        (checkout / name).write_text("litter\n")
    file = package.build(directory, checkout)
    return Package(file, checkout, sources, directory, package.install(directory, file))
