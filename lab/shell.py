# SPDX-License-Identifier: GPL-3.0-or-later
"""Run commands on the lab's nodes."""

from __future__ import annotations

import subprocess
from collections.abc import Callable, Sequence

from lab.control import LabError
from lab.nodes import inside

_EXEC_SECONDS = 30.0

Exec = Callable[[str, Sequence[str]], str]
"""Runs a command on a node and returns what it wrote to stdout. Raises LabError when it fails."""


def exec_in(node: str, argv: Sequence[str], seconds: float = _EXEC_SECONDS) -> str:
    """Run a command in a node's container as root. Raises LabError with what it wrote to stderr."""
    try:
        done = subprocess.run(
            inside.argv(node, argv),
            capture_output=True,
            text=True,
            check=False,
            timeout=seconds,
            stdin=subprocess.DEVNULL,
        )
    except subprocess.TimeoutExpired as error:
        raise LabError(f"{node}: {argv[0]} did not end within {seconds:.0f} s") from error
    if done.returncode != 0:
        raise LabError(f"{node}: {' '.join(argv)}: {done.stderr.strip() or f'exit status {done.returncode}'}")
    return done.stdout


def attempt(exec_on: Exec, node: str, argv: Sequence[str]) -> str | None:
    """Return a command's output on a node, or None if it fails, for example because the node is off or frozen."""
    try:
        return exec_on(node, argv)
    except LabError:
        return None
