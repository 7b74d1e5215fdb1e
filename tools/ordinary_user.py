# SPDX-License-Identifier: GPL-3.0-or-later
"""As root, run a command as an ordinary user: `python -m tools.ordinary_user COMMAND...`.

The user exists only in a private mount namespace, so nothing on the machine changes. It cannot write to the checkout.
"""

from __future__ import annotations

import ctypes
import itertools
import os
import pwd
import stat
import subprocess
import sys
import tempfile
from collections.abc import Mapping, Sequence
from pathlib import Path

NAME = "cloudvip-operator"
_CLONE_NEWNS = 0x20000
_MS_BIND_RECURSIVE = 0x5000
_MS_PRIVATE_RECURSIVE = 0x44000
_LIBC = ctypes.CDLL(None, use_errno=True)


def create(directory: Path) -> tuple[int, int]:
    """Put the user's home and account into an empty directory. Return its user ID and group ID."""
    taken = {account.pw_uid for account in pwd.getpwall()}
    uid = next(number for number in itertools.count(50_000) if number not in taken)
    # Debian 12 permits ping sockets to no group. On other machines, choose a group outside of the permitted range.
    lowest, highest = map(int, Path("/proc/sys/net/ipv4/ping_group_range").read_text().split())
    gid = highest + 1 if lowest <= uid <= highest else uid
    home = directory / "home"
    home.mkdir(mode=0o700)
    os.chown(home, uid, gid)
    for name, entry in (("passwd", f"{uid}:{gid}::{home}:/bin/sh"), ("group", f"{gid}:")):
        (directory / name).write_text(f"{Path('/etc', name).read_text()}{NAME}:x:{entry}\n")
        (directory / name).chmod(0o644)
    directory.chmod(0o755)
    return uid, gid


def _mount(source: str, target: Path, kind: str = "", flags: int = 0, options: str = "") -> None:
    if _LIBC.mount(source.encode(), bytes(target), kind.encode(), ctypes.c_ulong(flags), options.encode()):
        raise OSError(ctypes.get_errno(), f"cannot mount {source}", target)


def become(directory: Path, mounts: Mapping[Path, Path]) -> None:
    """Switch this process to the user created in `directory`. `mounts` maps bind-mount targets to their sources."""
    if _LIBC.unshare(_CLONE_NEWNS):
        raise OSError(ctypes.get_errno(), "cannot create a mount namespace")
    _mount("none", Path("/"), flags=_MS_PRIVATE_RECURSIVE)
    os.umask(0o022)
    kept = {path: path for path in (Path(sys.base_prefix), Path(sys.prefix), directory)}
    accounts = {Path("/etc", name): directory / name for name in ("passwd", "group")}
    sources = {target: os.open(source, os.O_PATH) for target, source in {**kept, **accounts, **mounts}.items()}
    for target, source in sources.items():
        # Python may be below a directory that only root may enter, such as /root. Mount an empty tmpfs over such a
        # directory.
        for parent in reversed(target.parents):
            if parent.exists() and not parent.stat().st_mode & stat.S_IXOTH:
                _mount("tmpfs", parent, "tmpfs", options="mode=755")
        if not target.exists():
            target.mkdir(parents=True)
        _mount(f"/proc/self/fd/{source}", target, flags=_MS_BIND_RECURSIVE)
    owner = (directory / "home").stat()
    os.setgroups([])
    os.setgid(owner.st_gid)
    os.setuid(owner.st_uid)


def main(command: Sequence[str]) -> int:
    """Run the command in the working directory, and return its exit status."""
    checkout = Path.cwd()
    with tempfile.TemporaryDirectory(dir="/tmp", prefix="cloudvip-user-") as name:
        directory = Path(name)
        home = Path(name, "home")
        create(directory)
        environment = {
            **{key: os.environ[key] for key in ("ANSIBLE_CONFIG", "CI") if key in os.environ},
            "HOME": str(home),
            "HYPOTHESIS_STORAGE_DIRECTORY": str(home / "hypothesis"),
            "LANG": "C.UTF-8",
            "PATH": f"{sys.prefix}/bin:/usr/bin:/bin:/usr/sbin:/sbin",
            "PYTEST_ADDOPTS": f"-p no:cacheprovider --basetemp={home}/t",
            "PYTHONPYCACHEPREFIX": str(home / "pycache"),
            "USER": NAME,
        }
        done = subprocess.run(command, env=environment, preexec_fn=lambda: become(directory, {checkout: checkout}))
        return done.returncode


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
