# SPDX-License-Identifier: GPL-3.0-or-later
"""A stand-in for the kernel's SELinux interface and for restorecon, with a tiny policy."""

from __future__ import annotations

import os
from pathlib import Path

import pytest
from cloudvip.base import process, selinux

# The classes, each with its index and the numbers of its permissions.
CLASSES = {
    "process": (2, {}),
    "file": (6, {"read": 2, "execute": 15}),
    "dir": (7, {"search": 29}),
    "fifo_file": (13, {"write": 3}),
}
# The types that each domain may use. An unconfined domain may use all, and every domain may use etc_t.
RULES = {"init_t": {"bin_t", "httpd_exec_t"}, "httpd_t": {"httpd_config_t", "httpd_content_t"}, "keepalived_t": set()}
TRANSITIONS = {"httpd_exec_t": "httpd_t", "bin_t": "unconfined_service_t"}


def context(name: str) -> str:
    return f"system_u:object_r:{name}:s0"


class SELinux:
    """A fake SELinux policy.

    `labels` and `defaults` hold the current and the default type of each file that is not etc_t. `restorecons` counts
    the runs of restorecon.
    """

    def __init__(self, directory: Path, monkeypatch: pytest.MonkeyPatch) -> None:
        self.directory = directory
        self.labels: dict[Path, str] = {}
        self.defaults: dict[Path, str] = {}
        self.permissive: set[str] = set()
        self.restorecons = 0
        for name, (index, permissions) in CLASSES.items():
            (directory / f"class/{name}/perms").mkdir(parents=True)
            (directory / f"class/{name}/index").write_text(str(index))
            for permission, number in permissions.items():
                (directory / f"class/{name}/perms/{permission}").write_text(str(number))
        (directory / "enforce").write_text("1")
        self.start("1", "init_t")
        self._run = process.run
        monkeypatch.setattr(selinux, "_SELINUXFS", str(directory))
        monkeypatch.setattr(selinux, "_PROCESS_CONTEXT", str(directory / "process-{}"))
        monkeypatch.setattr(selinux, "_transaction", self._answer)
        monkeypatch.setattr(os, "getxattr", lambda path, _: f"{context(self._label(path))}\0".encode())
        monkeypatch.setattr(process, "run", self._restorecon)

    def start(self, pid: str, domain: str) -> None:
        (self.directory / f"process-{pid}").write_text(context(domain) + "\0")

    def _label(self, path: str) -> str:
        return self.labels.get(Path(path), "etc_t")

    def _answer(self, path: str, request: str) -> str:
        *contexts, index = request.split()
        subject, target = map(selinux.type_of, contexts)
        if path.endswith("/create"):
            return context(TRANSITIONS.get(target, subject))
        (numbers,) = (permissions.values() for each, permissions in CLASSES.values() if each == int(index))
        is_allowed = subject not in RULES or target in (*RULES[subject], "etc_t")
        allowed = sum(1 << number - 1 for number in numbers) * is_allowed
        return f"{allowed:x} ffffffff 0 ffffffff 1 {subject in self.permissive:x}"

    def _restorecon(self, argv, *arguments, **options):
        if argv[0] != "restorecon":
            return self._run(argv, *arguments, **options)
        assert argv[1:3] == ["-n", "-v"]
        self.restorecons += 1
        labels = ((path, self._label(path), self.defaults.get(Path(path), "etc_t")) for path in argv[3:])
        lines = (
            f"Would relabel {path} from {context(old)} to {context(new)}\n" for path, old, new in labels if old != new
        )
        return "".join(lines).encode()
