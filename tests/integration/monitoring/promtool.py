# SPDX-License-Identifier: GPL-3.0-or-later
"""Run promtool, Prometheus' checker of rules, from Debian's package `prometheus`."""

from __future__ import annotations

import shutil
import subprocess
from pathlib import Path

import pytest

# `make unit` unpacks it here, because the package itself would start a server.
UNPACKED = Path(__file__).parents[3] / ".cache/prometheus/usr/bin/promtool"
PROGRAM = shutil.which("promtool") or (str(UNPACKED) if UNPACKED.exists() else "")

needed = pytest.mark.skipif(not PROGRAM, reason="no promtool; `make unit` gets it")


def promtool(*arguments: object) -> tuple[int, str]:
    """Run promtool, and return its exit status and its combined output."""
    done = subprocess.run([PROGRAM, *map(str, arguments)], capture_output=True, text=True, timeout=120)
    return done.returncode, done.stdout + done.stderr
