# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""Make the processes cheaper that Ansible forks for each task and host."""

from __future__ import annotations

import gc
import importlib
import os
from pathlib import Path

from ansible.plugins.loader import filter_loader, lookup_loader, test_loader

from ._garbage import collect_rarely
from ._uncommented import uncommented

_PROGRAM = Path(__file__).resolve().parents[2] / "roles" / "vip_agent" / "files" / "lib"


def prepare() -> None:
    """Do once in Ansible's main process what each of the others would do again."""
    for module in ("_model", "_role_inputs", "_service_plan", "_units"):
        importlib.import_module(f".{module}", __package__)
    for lookup in ("ansible.builtin.file", "ansible.builtin.template", "cloudvip.ha.template"):
        lookup_loader.get(lookup, class_only=True)
    # Asking for one of Jinja's filters or tests makes Ansible load all of its own.
    filter_loader.get("length")
    test_loader.get("in")
    # `uncommented` caches its results, so the filter `file_tree` finds them for each node.
    for source in _PROGRAM.rglob("*.py"):
        uncommented(source.read_text(encoding="utf-8"))
    # The garbage collector writes to each object that it visits, and the kernel then has to copy its page.
    # See https://docs.python.org/3/library/gc.html#gc.freeze
    os.register_at_fork(after_in_child=gc.freeze)
    os.register_at_fork(after_in_child=collect_rarely)
