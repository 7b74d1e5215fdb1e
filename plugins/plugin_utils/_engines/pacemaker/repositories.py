# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""Find the repository with Pacemaker's packages on a node with dnf."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping, Sequence
from typing import Any

from ..._problems import RefusalError

_DNF = ("env", "LC_ALL=C", "dnf", "--quiet")
# ULN puts it into the middle of a name, and OS Management Hub at its end.
_ARCHITECTURE = re.compile(r"[_-](x86_64|aarch64)")


def to_enable(system: str, usual: Sequence[str], run: Callable[[Sequence[str]], Mapping[str, Any]]) -> list[str]:
    """Return the repositories that the node needs and has not enabled. Raises RefusalError if it has none.

    :param system: the node and its distribution, for the message
    :param usual: the names that the distribution gives them
    """
    listed = run([*_DNF, "repolist", "--all"])
    if listed["rc"] != 0:
        # The installation says best what is wrong with dnf.
        return list(usual)
    rows = [line.split() for line in listed["stdout"].splitlines() if line.strip()]
    states = {row[0]: row[-1] for row in rows if _ARCHITECTURE.sub("", row[0]) in usual}
    if "enabled" in states.values() or (not states and run(["rpm", "--query", "pacemaker"])["rc"] == 0):
        return []
    offered = run([*_DNF, "repoquery", "--queryformat=%{name}", "pacemaker"])
    if "pacemaker" in offered["stdout"].split():
        return []
    if states:
        # A managed node keeps the public repository beside its own, and may not reach it.
        return [max(states, key=len)]
    raise RefusalError(
        f"cloudvip_engine = 'pacemaker': expected a repository with Pacemaker; {system} has none. Enable one, on RHEL "
        "with subscription-manager. Amazon Linux has none at all: set cloudvip_engine: keepalived there. Nothing was "
        f"touched. {offered['stderr']}".strip()
    )
