# SPDX-License-Identifier: GPL-3.0-or-later
"""Ask the kernel what SELinux allows a confined daemon. A trial by root cannot show that, because root is unconfined.

The queries are those of libselinux's security_compute_av() and security_compute_create(). They log no denial.
"""

import os
import re
from typing import Dict, Iterable, List, NamedTuple, Tuple

from cloudvip.base import process
from cloudvip.base.config import read_optional_text, read_text

_SELINUXFS = "/sys/fs/selinux"
_PROCESS_CONTEXT = "/proc/{}/attr/current"
# The flag of an access decision for a permissive domain.
_PERMISSIVE = 0x1
_RELABEL = re.compile(r"^Would relabel (.+) from \S+ to (\S+)$", re.MULTILINE)
_SHOWN = 5


class WrongLabel(NamedTuple):
    """A file with its present context, and the default context that restorecon would give it."""

    path: str
    context: str
    default: str

    def __str__(self) -> str:
        return f"{self.path}, which has the label {type_of(self.context)} instead of {type_of(self.default)}"


def is_enforcing() -> bool:
    return read_optional_text(f"{_SELINUXFS}/enforce").strip() == "1"


def type_of(context: str) -> str:
    """Return the type in a context, which has the form USER:ROLE:TYPE:LEVEL."""
    return context.split(":")[2]


def process_context(pid: str) -> str:
    """Return the context of a process. Raises OSError."""
    return _read(_PROCESS_CONTEXT.format(pid))


def file_context(path: str) -> str:
    """Return the context of a file. Raises OSError."""
    return os.getxattr(path, "security.selinux").decode("ascii").rstrip("\0")


def context_after_exec(parent: str, program: str) -> str:
    """Return the context in which a program runs if a process with the context `parent` starts it. Raises OSError."""
    return _query("create", parent, file_context(program), "process")


def allows(subject: str, target: str, object_class: str, permission: str) -> bool:
    """Return whether an access by the context `subject` to the context `target` would succeed. Raises OSError."""
    allowed, *_others, flags = _query("access", subject, target, object_class).split()
    bit = int(_read(f"{_SELINUXFS}/class/{object_class}/perms/{permission}")) - 1
    return bool(int(allowed, 16) >> bit & 1 or int(flags, 16) & _PERMISSIVE)


def wrong_labels(subject: str, paths: Iterable[str], permission: str = "read") -> List[WrongLabel]:
    """Return the files and parent directories that `subject` may not use, but could with their default labels.

    A label that merely differs from the default may be intended, and a file that the policy always denies is not meant
    for this subject. Raises OSError and ProcessError.
    """
    decisions: Dict[Tuple[str, bool], bool] = {}

    def is_usable(path: str, context: str) -> bool:
        key = context, os.path.isdir(path)
        if key not in decisions:
            decisions[key] = allows(subject, context, *(("dir", "search") if key[1] else ("file", permission)))
        return decisions[key]

    contexts = {}
    for path in filter(os.path.exists, map(os.path.realpath, paths)):
        step = path
        while step not in contexts:
            contexts[step] = file_context(step)
            step = os.path.dirname(step)
    denied = sorted(path for path, context in contexts.items() if not is_usable(path, context))
    # restorecon takes long to load the file contexts, so it runs only if something is denied.
    listed = os.fsdecode(process.run(["restorecon", "-n", "-v", *denied])) if denied else ""
    found = (WrongLabel(path, contexts[path], new) for path, new in _RELABEL.findall(listed) if path in contexts)
    return [each for each in found if is_usable(each.path, each.default)]


def relabel_command(labels: Iterable[WrongLabel]) -> str:
    import shlex

    paths = [each.path for each in labels]
    tops = [path for path in paths if os.path.dirname(path) not in paths]
    return "restorecon -Rv " + " ".join(map(shlex.quote, tops[:_SHOWN]))


def _read(path: str) -> str:
    return read_text(path).strip("\0\n")


def _query(name: str, subject: str, target: str, object_class: str) -> str:
    index = _read(f"{_SELINUXFS}/class/{object_class}/index")
    return _transaction(f"{_SELINUXFS}/{name}", f"{subject} {target} {index}")


def _transaction(path: str, request: str) -> str:
    with open(path, "r+b", buffering=0) as stream:
        stream.write(request.encode("ascii"))
        return stream.read(4096).decode("ascii").rstrip("\0")
