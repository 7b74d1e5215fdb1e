# SPDX-License-Identifier: GPL-3.0-or-later
"""Run cloudvip's playbooks during a fault-injection test: rerun site.yml, or remove a node and add it back."""

from __future__ import annotations

import subprocess
import sys
from collections.abc import Sequence
from pathlib import Path
from typing import Literal

from lab.control import LabError

Work = Literal["rerun", "leave"]

_ANSIBLE_PLAYBOOK = str(Path(sys.executable).with_name("ansible-playbook"))
_LAST_LINES = 40


class Playbooks:
    """Runs the playbooks of the working directory with the `arguments` with which the cluster was built."""

    def __init__(self, arguments: Sequence[str]) -> None:
        self._arguments = arguments

    def remove(self, node: str) -> None:
        """Remove a node from its cluster for good. Raises LabError."""
        self._play("playbooks/remove_node.yml", "-e", f"cloudvip_removed_node={node}")

    def build(self) -> None:
        """Run the playbook for the whole inventory, which brings a removed node back. Raises LabError."""
        self._play("site.yml")

    def verdict(self) -> str:
        """Run the playbook status.yml.

        Return its last line of output if it succeeds, and otherwise its whole report.
        """
        try:
            return self._play("playbooks/status.yml").strip().splitlines()[-1]
        except LabError as error:
            return str(error).rpartition("ignored=")[2].partition("\n")[2].strip()

    def _play(self, playbook: str, *arguments: str) -> str:
        argv = [_ANSIBLE_PLAYBOOK, playbook, *self._arguments, *arguments]
        done = subprocess.run(argv, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
        if done.returncode != 0:
            end = "\n".join(done.stdout.splitlines()[-_LAST_LINES:])
            raise LabError(f"{playbook} failed; the end of what it said:\n{end}")
        return done.stdout
