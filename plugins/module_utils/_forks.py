# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""Make the processes cheaper that Ansible forks for each task and host."""

from __future__ import annotations

import gc
import importlib
import os

from ansible.plugins.loader import filter_loader, lookup_loader, test_loader

from ._garbage import collect_rarely


def prepare() -> None:
    """Do once in Ansible's main process what each of the others would do again."""
    importlib.import_module("._model", __package__)
    for lookup in ("ansible.builtin.file", "ansible.builtin.template", "cloudvip.ha.template"):
        lookup_loader.get(lookup, class_only=True)
    # Asking for one of Jinja's filters or tests makes Ansible load all of its own.
    filter_loader.get("length")
    test_loader.get("in")
    # The garbage collector writes to each object that it visits, and the kernel then has to copy its page.
    # See https://docs.python.org/3/library/gc.html#gc.freeze
    os.register_at_fork(after_in_child=gc.freeze)
    os.register_at_fork(after_in_child=collect_rarely)
