# SPDX-License-Identifier: GPL-3.0-or-later
"""Build the collection's package from the checkout, and install it into an empty directory."""

from __future__ import annotations

import os
import shutil
import subprocess
import sys
from pathlib import Path
from tempfile import TemporaryDirectory

ROOT = Path(__file__).resolve().parents[3]
BIN = Path(sys.executable).parent
# Ansible also finds collections on Python's path, and then installs nothing.
SETTINGS = ("ANSIBLE_", "PYTHONPATH")


def run(directory: Path, program: str, *arguments: str | Path, **environment: str) -> subprocess.CompletedProcess[str]:
    """Run a program of Ansible's with none of this checkout's settings, and with a home below the directory."""
    others = {name: value for name, value in os.environ.items() if not name.startswith(SETTINGS)}
    path = f"{BIN}:{os.environ['PATH']}"
    home = {"HOME": str(directory / "home"), "PATH": path, "ANSIBLE_NOCOLOR": "1", "ANSIBLE_FORCE_COLOR": "0"}
    return subprocess.run(
        [str(BIN / program), *map(str, arguments)],
        cwd=directory,
        env={**others, **home, **environment},
        capture_output=True,
        text=True,
        timeout=120,
        check=False,
    )


def done(result: subprocess.CompletedProcess[str]) -> str:
    """Assert that a program has succeeded, and return its standard output."""
    assert result.returncode == 0, result.stdout + result.stderr
    return result.stdout


def files() -> list[Path]:
    """Return the checkout's files and links that git does not ignore."""
    # Use a temporary git repository: the checkout may have none, or one that another user owns.
    with TemporaryDirectory() as repository:
        git = ("git", f"--git-dir={repository}", f"--work-tree={ROOT}")
        subprocess.run([*git, "init", "--quiet"], check=True, timeout=60)
        listing = [*git, "ls-files", "-z", "--others", "--exclude-standard"]
        names = subprocess.run(listing, cwd=ROOT, capture_output=True, text=True, check=True, timeout=60).stdout
    return [Path(name) for name in names.split("\0") if name]


def checkout(target: Path) -> list[Path]:
    """Copy `files` into a directory, and return them."""
    paths = files()
    for path in paths:
        (target / path).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy2(ROOT / path, target / path, follow_symlinks=False)
    return paths


def install(directory: Path, package: Path) -> Path:
    """Install a package below the directory with ansible-galaxy, and return the path for ANSIBLE_COLLECTIONS_PATH."""
    path = directory / "collections"
    done(run(directory, "ansible-galaxy", "collection", "install", "--offline", "-p", path, package))
    return path


def install_from_git(directory: Path, source: Path) -> Path:
    """Commit `source` to a new git repository, install from its URL, and return the collections path."""
    git = ("git", "-C", str(source), "-c", "user.name=test", "-c", "user.email=", "-c", "commit.gpgsign=false")
    for command in (("init",), ("add", "--all"), ("commit", "--no-verify", "--message", "All")):
        subprocess.run([*git, *command], check=True, capture_output=True, timeout=60)
    path = directory / "collections"
    done(run(directory, "ansible-galaxy", "collection", "install", "-p", path, f"git+{source.as_uri()}"))
    return path


def build(directory: Path, source: Path) -> Path:
    """Build the collection in `source` with ansible-galaxy, and return the path of the archive."""
    done(run(directory, "ansible-galaxy", "collection", "build", "--output-path", directory, source))
    (package,) = directory.glob("cloudvip-ha-*.tar.gz")
    return package
