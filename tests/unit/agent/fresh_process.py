# SPDX-License-Identifier: GPL-3.0-or-later
"""Run Python code in a fresh process, without the modules, open files and memory of other tests."""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path

PACKAGE = Path(__file__).parents[3] / "agent" / "cloudvip"


def run_alone(program: str, *arguments: str) -> str:
    """Return the stdout and stderr of `program`, which has `sys` imported and can import the agent."""
    program = f"import sys\nsys.path.insert(0, {str(PACKAGE.parent)!r})\n{program}"
    done = subprocess.run(
        [sys.executable, "-IS", "-c", program, *arguments],
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        timeout=60,
        check=False,
    )
    return done.stdout
