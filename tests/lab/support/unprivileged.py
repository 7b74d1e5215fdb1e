# SPDX-License-Identifier: GPL-3.0-or-later
"""An ordinary Unix user as the lab's controller: no sudo, no ping sockets, and a collection that it cannot write to.

The user exists only in the private mount namespace of each command, so nothing on the machine changes. Run as a
program, this file sets that namespace up and starts the command.
"""

from __future__ import annotations

import configparser
import contextlib
import os
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from lab import paths
from tools.ordinary_user import NAME, become, create


@dataclass(frozen=True)
class User:
    """The user's `directory` contains its home, its copy of the lab's credentials, and the collection."""

    directory: Path

    @property
    def home(self) -> Path:
        return self.directory / "home"

    @property
    def collection(self) -> Path:
        return self.directory / "collection"

    def run(self, *command: str) -> subprocess.CompletedProcess[str]:
        """Run a command in the user's home."""
        entering = [sys.executable, "-m", __name__, str(self.directory)]
        checkout = Path(__file__).parents[3]
        return subprocess.run(
            [*entering, *command], cwd=checkout, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False
        )


def _credentials() -> Iterator[Path]:
    """Yield the files of the lab that its inventories name."""
    config, profiles = paths.STATE / "oci/config", configparser.ConfigParser()
    profiles.read(config)
    yield from (paths.SSH_KEY, paths.KNOWN_HOSTS, paths.STATE / "pki/ca.pem", config)
    yield Path(profiles["DEFAULT"]["key_file"])


@contextlib.contextmanager
def ordinary_user() -> Iterator[User]:
    """Yield the user, whose collection is still empty. The lab must be up."""
    # Not a directory of pytest: the path of SSH's control socket must be short.
    with tempfile.TemporaryDirectory(dir="/tmp", prefix="cloudvip-user-") as name:
        user, state = User(Path(name)), Path(name) / "state"
        for file in _credentials():
            copy = state / file.relative_to(paths.STATE)
            copy.parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(file, copy)
        uid, gid = create(user.directory)
        for path in (state, *state.rglob("*")):
            os.chown(path, uid, gid)
        try:
            yield user
        finally:
            # Ansible leaves its SSH connections open for a minute.
            for control in user.home.glob(".ansible/cp/*"):
                user.run("ssh", "-O", "exit", "-S", str(control), "node")


def _enter(user: User, command: list[str]) -> None:
    """Mount the user's files at their usual paths, and run the command as that user."""
    become(user.directory, {paths.STATE: user.directory / "state"})
    os.chdir(user.home)
    environment = {
        "ANSIBLE_CONFIG": str(user.collection / "ansible.cfg"),
        "HOME": str(user.home),
        "LANG": "C.UTF-8",
        "PATH": f"{sys.prefix}/bin:/usr/bin:/bin",
        "PWD": str(user.home),
        "USER": NAME,
    }
    os.execvpe(command[0], command, environment)


if __name__ == "__main__":
    _enter(User(Path(sys.argv[1])), sys.argv[2:])
