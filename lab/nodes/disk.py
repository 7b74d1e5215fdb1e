# SPDX-License-Identifier: GPL-3.0-or-later
"""Copy a node's writable layer, which holds every difference between its disk and the node image.

`podman commit` is unsuitable: its copy is consistent only if the node is paused for seconds, which causes a failover,
and it blocks every other lab's podman meanwhile.
"""

from __future__ import annotations

import contextlib
import os
import subprocess
from pathlib import Path

from lab import host

# Make tar keep extended attributes: they hold overlayfs' marker for opaque directories, and programs' file
# capabilities.
_TAR = ("tar", "--numeric-owner", "--xattrs", "--xattrs-include=*", "--blocking-factor=512")


class Mirror:
    """A copy of a directory that is in use. Each `update` transfers the differences since the previous one."""

    def __init__(self, source: Path, target: Path) -> None:
        self._source = source
        self._target = target
        self._copied: dict[str, tuple[int, int, int]] = {}
        target.mkdir(parents=True)

    def update(self) -> bool:
        """Copy the changes, and return whether there were any. If not, the copy is exact. Raises HostError."""
        found = _scan(self._source)
        removed = self._copied.keys() - found.keys()
        changed = sorted(name for name, stamp in found.items() if stamp != self._copied.get(name))
        # Delete in reverse order, so that a directory is empty when it is deleted.
        for path in (self._target / name for name in sorted(removed, reverse=True)):
            # Ignore a missing file: if it vanished from the node before tar read it, the copy never had it.
            with contextlib.suppress(FileNotFoundError, NotADirectoryError):
                path.rmdir() if path.is_dir() and not path.is_symlink() else path.unlink()
        if changed:
            self._transfer(changed)
        self._copied = found
        return bool(removed or changed)

    def _transfer(self, names: list[str]) -> None:
        # Ignore the reading tar's errors about files that change or vanish: the next update finds those files.
        read = [*_TAR, "-C", str(self._source), "--create", "--sparse", "--no-recursion", "--null", "--files-from=-"]
        write = [*_TAR, "-C", str(self._target), "--extract", "--preserve-permissions", "--read-full-records"]
        with (
            subprocess.Popen(read, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as reader,
            subprocess.Popen(write, stdin=reader.stdout, stderr=subprocess.PIPE, text=True) as writer,
        ):
            assert reader.stdin
            assert reader.stdout
            reader.stdout.close()
            with contextlib.suppress(BrokenPipeError), reader.stdin:
                reader.stdin.write(b"\0".join(map(os.fsencode, names)))
            complaint = writer.communicate()[1]
        if writer.returncode != 0:
            raise host.HostError(f"cannot copy to {self._target}: {complaint.strip()[-500:]}")


def _scan(root: Path) -> dict[str, tuple[int, int, int]]:
    """Return the inode, size and ctime of each entry below `root` by relative path, to detect changes."""
    found = {}
    for directory, directories, files in os.walk(root):
        relative = "." + directory.removeprefix(str(root))
        for name in (*directories, *files):
            with contextlib.suppress(FileNotFoundError, NotADirectoryError):
                status = os.lstat(f"{directory}/{name}")
                found[f"{relative}/{name}"] = (status.st_ino, status.st_size, status.st_ctime_ns)
    return found


def fill(layer: Path, copy: Path) -> None:
    """Restore a saved layer into the empty writable layer of a node that has not booted yet. Raises HostError."""
    host.run("cp", "--archive", "--reflink=auto", "--no-target-directory", str(copy), str(layer))
