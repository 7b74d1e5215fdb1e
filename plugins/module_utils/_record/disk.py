# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Read, write, copy and delete files on a node. Every function may raise OSError."""

import hashlib
import os
import pwd
import shutil
import subprocess
from contextlib import suppress
from pathlib import Path
from typing import Optional


def local(path: str) -> Path:
    """Return an absolute path of the node. Tests set CLOUDVIP_ROOT to redirect it into a directory."""
    return Path(os.environ.get("CLOUDVIP_ROOT", "") + path)


def run(*argv: str) -> "subprocess.CompletedProcess[str]":
    """Run a program and capture its output. A program that is not installed gives the exit status 127."""
    try:
        return subprocess.run(
            argv, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False,
            env={**os.environ, "LC_ALL": "C"}, encoding="utf-8", errors="replace",
        )  # fmt: skip
    except FileNotFoundError:
        return subprocess.CompletedProcess(argv, 127, "not found")


def check_output(*argv: str) -> str:
    """Run a program and return its output. Raises OSError if it fails."""
    done = run(*argv)
    if done.returncode:
        raise OSError(done.returncode, done.stdout.strip() or f"status {done.returncode}", " ".join(argv))
    return done.stdout


def content(path: Path) -> bytes:
    """Return the bytes of a file or the target of a link. Empty for anything else."""
    if path.is_symlink():
        return os.fsencode(os.readlink(path))
    return path.read_bytes() if path.is_file() else b""


def digest(data: bytes) -> str:
    """Return the SHA-256 checksum by which the record recognises a file's content."""
    return hashlib.sha256(data).hexdigest()


def tree_digest(path: Path) -> str:
    """Return a digest of the files at or below a path."""
    files = sorted(file for file in (path, *path.rglob("*")) if file.is_file())
    return digest(b"".join(os.fsencode(file) + content(file) for file in files))


def group_of(user: Optional[str]) -> int:
    """Return the ID of a user's primary group; -1, which leaves a file's group alone, if there is no such user."""
    with suppress(KeyError):
        return pwd.getpwnam(user or "").pw_gid
    return -1


def lacks_group_of(user: Optional[str], path: Path) -> bool:
    """Return whether a user and a file exist, and the file has another group than the user's primary one."""
    return path.exists() and group_of(user) not in (-1, path.stat().st_gid)


def write(path: Path, data: bytes, mode: int, group: int = -1) -> None:
    """Replace a file atomically. The temporary file is never more readable than `mode` allows."""
    path.parent.mkdir(parents=True, exist_ok=True)
    temporary = _temporary_path(path)
    with open(os.open(temporary, os.O_WRONLY | os.O_CREAT | os.O_EXCL, mode), "wb") as file:
        try:
            os.fchown(file.fileno(), -1, group)
            file.write(data)
            file.flush()
            # The umask may have cleared bits of the mode.
            os.fchmod(file.fileno(), mode)
            os.fsync(file.fileno())
            temporary.replace(path)
        except OSError:
            temporary.unlink()
            raise


def copy(source: Path, target: Path) -> None:
    """Replace `target` by a copy with the same owner, mode, times and SELinux context."""
    target.parent.mkdir(parents=True, exist_ok=True)
    temporary = _temporary_path(target)
    check_output("cp", "--archive", str(source), str(temporary))
    check_output("sync", "--file-system", str(target.parent))
    if temporary.is_dir() and not temporary.is_symlink():
        delete(target)
    temporary.replace(target)


def put_back(original: Path, target: Path) -> None:
    """Replace `target` by its backup, and delete the backup."""
    # A relabel gives a backup the SELinux type of its directory. Any other type is the one that the user's file had.
    was_relabelled = _selinux_type(original) == _selinux_type(original.parent) != b""
    copy(original, target)
    if was_relabelled:
        run("restorecon", "-R", str(target))
    delete(original)


def _selinux_type(path: Path) -> bytes:
    try:
        return b"".join(os.getxattr(path, "security.selinux", follow_symlinks=False).split(b":")[2:3])
    except OSError:
        return b""


def delete(path: Path) -> None:
    """Delete a file, a link or a whole directory, if it exists."""
    if path.is_dir() and not path.is_symlink():
        shutil.rmtree(path)
    else:
        with suppress(FileNotFoundError):
            path.unlink()


def _temporary_path(path: Path) -> Path:
    temporary = path.with_name(f".{path.name}.new")
    # Never reuse a temporary file from a crashed run: another process may still have it open.
    delete(temporary)
    return temporary
