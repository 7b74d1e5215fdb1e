# SPDX-License-Identifier: GPL-3.0-or-later
"""Find health check scripts that non-root users can modify. If root runs such a script, they can become root."""

import grp
import os
import pwd
import re
import shlex
import stat
from typing import Iterator

_INTERPRETER = re.compile(r"(env|(ba|da|k|z)?sh|(platform-)?python|perl|ruby|php|node)[0-9.]*\Z")
# The kernel's limit of symbolic links in one path lookup.
_LINKS = 40


def problem(command: str) -> str:
    """Return how a non-root user could modify the program or script that `command` runs, or an empty string."""
    found = (_weakness(step) for program in _programs(command) for step in _path_components(program))
    return next(filter(None, found), "")


def _programs(command: str) -> Iterator[str]:
    """Yield the absolute paths of the command's program and, if that is an interpreter, of its script."""
    for word in shlex.split(command):
        if word.startswith("-") or "=" in word.partition("/")[0]:
            continue
        program = word if os.path.lexists(word) else word.partition(" ")[0]
        if program.startswith("/"):
            yield program
        if not _INTERPRETER.match(os.path.basename(program)):
            return


def _path_components(path: str) -> Iterator[str]:
    """Yield each directory, symbolic link and file that the kernel traverses to open `path`."""
    here = "/"
    rest = path.split("/")
    links = 0
    while rest and links < _LINKS:
        step = os.path.normpath(os.path.join(here, rest.pop(0)))
        yield step
        if os.path.islink(step):
            leads_to = os.readlink(step)
            here, rest, links = "/" if leads_to.startswith("/") else here, leads_to.split("/") + rest, links + 1
        else:
            here = step


def _weakness(path: str) -> str:
    try:
        found = os.lstat(path)
    except OSError:
        parent = os.path.dirname(path)
        shared = os.path.isdir(parent) and os.stat(parent).st_mode & stat.S_IWOTH
        return f"everybody may create {path}" if shared else ""
    if found.st_uid != 0:
        names = (account.pw_name for account in pwd.getpwall() if account.pw_uid == found.st_uid)
        return f"{path} belongs to the user {next(names, found.st_uid)}"
    # A symbolic link's mode is irrelevant, and in a sticky directory, other users cannot replace root's files.
    if stat.S_ISLNK(found.st_mode) or (stat.S_ISDIR(found.st_mode) and found.st_mode & stat.S_ISVTX):
        return ""
    if found.st_mode & stat.S_IWOTH:
        return f"everybody may write to {path}"
    if found.st_mode & stat.S_IWGRP and (_has_members(found.st_gid) or _has_acl(path)):
        return f"others than root may write to {path}, through its group or an access control list"
    return ""


def _has_members(gid: int) -> bool:
    """Return whether a Unix group has non-root members, or is unknown.

    Debian gives /usr/local to the empty group staff, which is safe. Users whose primary group is root are system users,
    and do not count.
    """
    try:
        listed = set(grp.getgrgid(gid).gr_mem) - {"root"}
    except KeyError:
        return True
    return bool(listed) or (gid != 0 and any(user.pw_gid == gid and user.pw_uid != 0 for user in pwd.getpwall()))


def _has_acl(path: str) -> bool:
    try:
        return "system.posix_acl_access" in os.listxattr(path)
    except OSError:
        return False
