# SPDX-License-Identifier: GPL-3.0-or-later
"""Which nodes Pacemaker has, and which it has lost."""

from typing import Callable, Sequence

from cloudvip.base import process


class Members:
    """What Pacemaker says of the cluster's nodes; nothing where it does not run."""

    def __init__(self, ask: Callable[[Sequence[str]], bytes]) -> None:
        try:
            lines = [line.split() for line in ask(["crm_node", "--list"]).decode("utf-8", "replace").splitlines()]
        except process.ProcessError:
            lines = []
        # A node a line: its number, its name and `member` or `lost`.
        self.present = sorted(line[1] for line in lines if len(line) == 3 and line[2] == "member")
        self.lost = sorted(line[1] for line in lines if len(line) == 3 and line[2] != "member")
