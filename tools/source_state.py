# SPDX-License-Identifier: GPL-3.0-or-later
"""A digest of the checkout's files, to recognize results and saved clusters that belong to this state of the source."""

from __future__ import annotations

import hashlib
import os
from collections.abc import Iterable, Iterator
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
# A cluster that is built in the lab depends on these paths, but not on the pages in them.
PRODUCT = (
    "ansible.cfg", "collections", "galaxy.yml", "inventory", "lab", "meta", "playbooks", "plugins", "roles", "site.yml",
    "templates", "terraform",
)  # fmt: skip
# Programs write these into the checkout. Git is not asked, because an unpacked archive has no repository.
_GENERATED = (
    ".git", ".venv", ".ansible", ".cache", ".*_cache", ".plugin-cache.yaml", ".hypothesis", "__pycache__", "*.egg-info",
    "campaign-*", "drill.html", "cloudvip-report.txt", "pytestdebug.log", "*.tar.gz", "inventory/first",
    "inventory/tutorial", ".terraform*", "*.tfstate*", "*.tfvars",
)  # fmt: skip


def is_generated(path: Path) -> bool:
    """Whether a program has written this file or directory into the checkout."""
    return any(map(path.match, _GENERATED))


def _files(path: Path) -> Iterator[Path]:
    if path.is_dir() and not path.is_symlink():
        for child in sorted(path.iterdir()):
            if not is_generated(child):
                yield from _files(child)
    elif os.path.lexists(path):
        yield path


def digest(paths: Iterable[str] = (".",), root: Path = ROOT, *, pages: bool = True) -> str:
    """Twelve hexadecimal digits that change with the name or the content of any file under these paths."""
    total = hashlib.sha256()
    for path in paths:
        for file in _files(root / path):
            if file.suffix == ".md" and not pages:
                continue
            content = os.fsencode(file.readlink()) if file.is_symlink() else file.read_bytes()
            total.update(os.fsencode(file.relative_to(root)) + b"\0" + hashlib.sha256(content).digest())
    return total.hexdigest()[:12]


def product(root: Path = ROOT) -> str:
    """The digest of the product's source."""
    return digest(PRODUCT, root, pages=False)
