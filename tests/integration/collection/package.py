# SPDX-License-Identifier: GPL-3.0-or-later
"""The collection as a package: built from the checkout, and installed where there is nothing else."""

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
    """What a program printed that must succeed."""
    assert result.returncode == 0, result.stdout + result.stderr
    return result.stdout


def files() -> list[Path]:
    """Return the checkout's files and links that git does not ignore."""
    # With a repository of its own: there may be none, or one that belongs to somebody else.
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
    """Install a package below the directory as a user does; the path for ANSIBLE_COLLECTIONS_PATH."""
    path = directory / "collections"
    done(run(directory, "ansible-galaxy", "collection", "install", "--offline", "-p", path, package))
    return path


def install_from_git(directory: Path, source: Path) -> Path:
    """Make a repository of what is at `source`, and install from its URL; the path for ANSIBLE_COLLECTIONS_PATH."""
    git = ("git", "-C", str(source), "-c", "user.name=test", "-c", "user.email=", "-c", "commit.gpgsign=false")
    for command in (("init",), ("add", "--all"), ("commit", "--no-verify", "--message", "All")):
        subprocess.run([*git, *command], check=True, capture_output=True, timeout=60)
    path = directory / "collections"
    done(run(directory, "ansible-galaxy", "collection", "install", "-p", path, f"git+{source.as_uri()}"))
    return path


def build(directory: Path, source: Path) -> Path:
    """Build a package of what is at `source`."""
    done(run(directory, "ansible-galaxy", "collection", "build", "--output-path", directory, source))
    (package,) = directory.glob("cloudvip-ha-*.tar.gz")
    return package
