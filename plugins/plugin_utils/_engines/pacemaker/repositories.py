# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Find the repository with Pacemaker's packages on a node with dnf, and make sure that it has all of them."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping, Sequence
from typing import Any

from ..._base.problems import RefusalError

_DNF = ("env", "LC_ALL=C", "dnf", "--quiet")
# The architecture in a repository's ID. Oracle's ULN has it in the middle, and OS Management Hub at the end.
_ARCHITECTURE = re.compile(r"[_-](x86_64|aarch64)")
_NOT_INSTALLED = re.compile(r"^package (\S+) is not installed", re.MULTILINE)

Run = Callable[[Sequence[str]], Mapping[str, Any]]


def to_enable(system: str, usual: Sequence[str], run: Run) -> list[str]:
    """Return the dnf repositories to enable for Pacemaker. Raises RefusalError if no repository offers Pacemaker.

    :param system: the node and its distribution, for the message
    :param usual: the repository IDs under which the distribution ships Pacemaker
    """
    listed = run([*_DNF, "repolist", "--all"])
    if listed["rc"] != 0:
        # If dnf is broken, go on: the installation task will fail with a better error message.
        return list(usual)
    rows = [line.split() for line in listed["stdout"].splitlines() if line.strip()]
    states = {row[0]: row[-1] for row in rows if _ARCHITECTURE.sub("", row[0]) in usual}
    if "enabled" in states.values() or (not states and run(["rpm", "--query", "pacemaker"])["rc"] == 0):
        return []
    offered = run([*_DNF, "repoquery", "--queryformat=%{name}", "pacemaker"])
    if "pacemaker" in offered["stdout"].split():
        return []
    if states:
        # Prefer the longest ID, the managed repository. A managed node also lists the public one, but may not reach it.
        return [max(states, key=len)]
    raise RefusalError(
        f"cloudvip_engine = 'pacemaker': expected a repository with Pacemaker; {system} has none. Enable one, on RHEL "
        "with subscription-manager. Amazon Linux has none at all: set cloudvip_engine: keepalived there. Nothing was "
        f"touched. {offered['stderr']}".strip()
    )


def check_offered(system: str, packages: Sequence[str], enabling: Sequence[str], run: Run) -> None:
    """Raise RefusalError unless each package is installed, or is offered by a repository for the node's architecture.

    :param enabling: the repositories that the run will enable
    """
    missing = _NOT_INSTALLED.findall(run(["env", "LC_ALL=C", "rpm", "--query", *packages])["stdout"])
    if not missing:
        return
    options = [f"--enablerepo={name}" for name in enabling]
    found = run([*_DNF, *options, "repoquery", "--queryformat=%{name}/%{arch} ", *missing])
    if found["rc"] != 0:
        raise RefusalError(
            f"{system} cannot look for {', '.join(missing)} in its repositories. Make dnf makecache work there. "
            f"Nothing was touched. {found['stderr']}".strip()
        )
    # repoquery also lists source packages, and packages for other architectures.
    architecture = run(["uname", "--machine"])["stdout"].strip()
    offered = set(found["stdout"].split())
    if lacking := [name for name in missing if not {f"{name}/{architecture}", f"{name}/noarch"} & offered]:
        raise RefusalError(
            f"cloudvip_engine = 'pacemaker': expected its packages; no repository of {system} has {', '.join(lacking)} "
            f"for {architecture}. Enable one that has them, use machines of another architecture, or set "
            "cloudvip_engine: keepalived. Nothing was touched."
        )
