# SPDX-License-Identifier: GPL-3.0-or-later
"""Install OpenStack's programs and initial databases once per machine, in a cache that all labs and tests share."""

from __future__ import annotations

import fcntl
import hashlib
import os
import shutil
import subprocess
import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from importlib import resources
from pathlib import Path

from lab import paths

_FILES = resources.files("lab.openstack")


class OpenStackError(RuntimeError):
    """Keystone or Neutron could not be installed or started."""


def home() -> Path:
    """Return the cache directory: in the lab's state directory if that is writable, otherwise in the user's cache."""
    directory = paths.STATE / "openstack"
    try:
        directory.mkdir(mode=0o755, parents=True, exist_ok=True)
    except PermissionError:
        writable = False
    else:
        writable = os.access(directory, os.W_OK)
    if not writable:
        directory = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "cloudvip-lab" / "openstack"
        directory.mkdir(parents=True, exist_ok=True)
    return directory


def programs() -> Path:
    """Return the virtual environment with the packages of requirements.txt, creating it once. Raises OpenStackError."""
    lock = _FILES.joinpath("requirements.txt").read_bytes()
    return once(f"programs-{digest(lock, sys.version.encode())}", lambda directory: _install(directory, lock))


def _install(directory: Path, lock: bytes) -> None:
    requirements = directory / "requirements.txt"
    requirements.write_bytes(lock)
    run(sys.executable, "-m", "venv", str(directory))
    # --no-compile saves time: only half of the modules are ever imported, and the first start compiles those.
    run(str(directory / "bin/python"), "-m", "pip", "install", "--quiet", "--disable-pip-version-check",
        "--no-compile", "--no-deps", "--requirement", str(requirements))  # fmt: skip


def digest(*parts: bytes) -> str:
    return hashlib.sha256(b"\0".join(parts)).hexdigest()[:12]


def once(name: str, make: Callable[[Path], None]) -> Path:
    """Return the cache directory `name`. The function `make` fills it exactly once, even with concurrent callers."""
    directory = home() / name
    finished = directory / "finished"
    with _locked(directory.with_suffix(".lock")):
        if not finished.exists():
            shutil.rmtree(directory, ignore_errors=True)
            directory.mkdir()
            make(directory)
            finished.touch()
    return directory


@contextmanager
def _locked(lock: Path) -> Iterator[None]:
    with lock.open("w") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        yield


def environment() -> dict[str, str]:
    """Return the environment for OpenStack's programs, without the caller's OS_* and PYTHON* variables."""
    own = {k: v for k, v in os.environ.items() if not k.startswith(("OS_", "PYTHON"))}
    return {**own, "PYTHONWARNINGS": "ignore"}


def run(*argv: str) -> None:
    """Run a program and wait for it. Raises OpenStackError with the end of its output if it fails."""
    done = subprocess.run(
        argv, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False, env=environment()
    )
    if done.returncode != 0:
        said = "\n".join((done.stderr or done.stdout).strip().splitlines()[-5:])
        raise OpenStackError(f"{' '.join(argv[:4])} failed: {said}")
