# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[4]
LOAD = """
import importlib, pkgutil, sys
import ansible.cli.playbook
from ansible_collections.cloudvip.ha.plugins import filter as filters
before = set(sys.modules)
for found in pkgutil.iter_modules(filters.__path__):
    importlib.import_module(f"{filters.__name__}.{found.name}")
print(*sorted(name.rpartition(".")[2] for name in set(sys.modules) - before))
"""


def test_a_task_that_uses_a_filter_loads_the_files_of_filters_and_little_else() -> None:
    """Ansible loads them all for each task that uses one of them, in a process for each host."""
    environment = {**os.environ, "PYTHONPATH": str(ROOT / "collections")}

    done = subprocess.run(
        [sys.executable, "-c", LOAD], env=environment, capture_output=True, text=True, check=True
    ).stdout.split()

    files = {file.stem for file in (ROOT / "plugins" / "filter").glob("*.py")}
    assert {*done} - files <= {
        "module_utils", "_clusters", "_corosync", "_problems", "_secrets", "_service_plan", "_values",
        "plugin_utils", "_corosync_owner", "_keepalived_lines",
    }  # fmt: skip
