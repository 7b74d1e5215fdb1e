# SPDX-License-Identifier: GPL-3.0-or-later
"""Run ansible-playbook in a test."""

from __future__ import annotations

import json
import re
import subprocess
from dataclasses import dataclass
from pathlib import Path
from typing import Any, TypeAlias

from tests.unit.interpreter import ENVIRONMENT, ROOT, interpreter


@dataclass(frozen=True)
class Played:
    """The result of a playbook run. `ok` and `changed` have each host's counts from the recap."""

    returncode: int
    output: str
    ok: dict[str, int]
    changed: dict[str, int]

    @property
    def good(self) -> bool:
        """Whether the run has succeeded, and has run at least one task."""
        return self.returncode == 0 and any(self.ok.values())

    @property
    def changes(self) -> int:
        """The number of changed tasks of all hosts."""
        return sum(self.changed.values())


Playbook: TypeAlias = Path | list[dict[str, Any]]
Inventory: TypeAlias = Path | str | dict[str, Any]


def script(folder: Path, playbook: Playbook, inventory: Inventory, *arguments: str, **variables: Any) -> str:
    """Return a Python script that runs a playbook with these arguments of ansible-playbook and extra variables.

    Plays and an inventory that are not files yet are written to `folder`, so their relative paths start there.
    """
    if isinstance(playbook, list):
        (folder / "play.yml").write_text(json.dumps(playbook))
        playbook = folder / "play.yml"
    if isinstance(inventory, dict):
        (folder / "hosts.yml").write_text(json.dumps(inventory))
        inventory = folder / "hosts.yml"
    extra = json.dumps({"ansible_python_interpreter": str(interpreter()), **variables})
    command = ["ansible-playbook", str(playbook), "--inventory", str(inventory), "--extra-vars", extra, *arguments]
    # A role that runs on this machine keeps its record below `folder`.
    root = f"import os\n\nos.environ['CLOUDVIP_ROOT'] = {str(folder)!r}\n"
    return f"{root}from ansible.cli.playbook import main\n\nmain({command})\n"


def play(
    folder: Path, playbook: Playbook, inventory: Inventory, *arguments: str, sdk: tuple[str, ...] = (), **variables: Any
) -> Played:
    """Run a playbook: see `script`. The modules in `sdk` are imported once, instead of by each of a cloud's modules."""
    done = subprocess.run(
        [interpreter(*sdk)],
        input=script(folder, playbook, inventory, *arguments, **variables),
        env=ENVIRONMENT,
        cwd=ROOT,
        # A strict umask exposes the files for which a role sets no mode.
        umask=0o077,
        capture_output=True,
        text=True,
        timeout=300,
        check=False,
    )
    recap = re.findall(r"^(\S+) +: ok=(\d+) +changed=(\d+) ", done.stdout, re.MULTILINE)
    return Played(
        done.returncode,
        done.stdout + done.stderr,
        ok={host: int(ok) for host, ok, _ in recap},
        changed={host: int(changed) for host, _, changed in recap},
    )
