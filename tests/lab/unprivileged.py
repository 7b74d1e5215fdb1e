# SPDX-License-Identifier: GPL-3.0-or-later
"""An ordinary Unix user as the lab's controller: no sudo, no ping sockets, and a collection that it cannot write to.

The user exists only in the private mount namespace of each command, so nothing on the machine changes. Run as a
program, this file sets that namespace up and starts the command.
"""

from __future__ import annotations

import configparser
import contextlib
import ctypes
import itertools
import os
import pwd
import shutil
import stat
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from lab import paths

NAME = "cloudvip-operator"
_MS_BIND_RECURSIVE = 0x5000


@dataclass(frozen=True)
class User:
    """directory: has the user's home, its copy of the lab's credentials, and the collection."""

    directory: Path

    @property
    def home(self) -> Path:
        return self.directory / "home"

    @property
    def collection(self) -> Path:
        return self.directory / "collection"

    def run(self, *command: str) -> subprocess.CompletedProcess[str]:
        """Run a command in the user's home."""
        entering = ["unshare", "--mount", sys.executable, "-m", __name__, str(self.directory)]
        checkout = Path(__file__).parents[2]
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
    taken = {account.pw_uid for account in pwd.getpwall()}
    uid = next(number for number in itertools.count(50_000) if number not in taken)
    # Debian 12 permits ping sockets to no group. On other machines, choose a group outside of the permitted range.
    lowest, highest = map(int, Path("/proc/sys/net/ipv4/ping_group_range").read_text().split())
    gid = highest + 1 if lowest <= uid <= highest else uid
    # Not a directory of pytest: the path of SSH's control socket must be short.
    with tempfile.TemporaryDirectory(dir="/tmp", prefix="cloudvip-user-") as name:
        user, state = User(Path(name)), Path(name) / "state"
        for file in _credentials():
            copy = state / file.relative_to(paths.STATE)
            copy.parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(file, copy)
        user.home.mkdir(mode=0o700)
        for path in (user.home, state, *state.rglob("*")):
            os.chown(path, uid, gid)
        account = f"{NAME}:x:{uid}:{gid}::{user.home}:/bin/sh\n"
        (user.directory / "passwd").write_text(Path("/etc/passwd").read_text() + account)
        (user.directory / "passwd").chmod(0o644)
        user.directory.chmod(0o755)
        try:
            yield user
        finally:
            # Ansible leaves its SSH connections open for a minute.
            for control in user.home.glob(".ansible/cp/*"):
                user.run("ssh", "-O", "exit", "-S", str(control), "node")


def _mount(source: str, target: Path, kind: str = "", flags: int = 0, options: str = "") -> None:
    libc = ctypes.CDLL(None, use_errno=True)
    if libc.mount(source.encode(), bytes(target), kind.encode(), ctypes.c_ulong(flags), options.encode()):
        raise OSError(ctypes.get_errno(), f"cannot mount {source}", target)


def _enter(user: User, command: list[str]) -> None:
    """Give the user its files at their usual paths, and run the command as that user."""
    os.umask(0o022)
    kept = {path: path for path in (Path(sys.base_prefix), Path(sys.prefix), user.directory)}
    replaced = {paths.STATE: user.directory / "state", Path("/etc/passwd"): user.directory / "passwd"}
    sources = {target: os.open(source, os.O_PATH) for target, source in {**kept, **replaced}.items()}
    for target, source in sources.items():
        # Python may be below a directory that only root may enter, such as /root. An empty one takes its place.
        for parent in reversed(target.parents):
            if parent.exists() and not parent.stat().st_mode & stat.S_IXOTH:
                _mount("tmpfs", parent, "tmpfs", options="mode=755")
        if not target.exists():
            target.mkdir(parents=True)
        _mount(f"/proc/self/fd/{source}", target, flags=_MS_BIND_RECURSIVE)
    owner = user.home.stat()
    os.setgroups([])
    os.setgid(owner.st_gid)
    os.setuid(owner.st_uid)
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
