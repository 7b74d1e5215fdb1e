# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""Make the processes cheaper that Ansible forks for each task and host."""

from __future__ import annotations

import gc
import importlib

from ansible.plugins.loader import filter_loader, lookup_loader, test_loader


def prepare() -> None:
    """Do once in Ansible's main process what each of the others would do again."""
    importlib.import_module("._model", __package__)
    lookup_loader.get("ansible.builtin.template", class_only=True)
    # To find one filter or test, Ansible loads them all.
    filter_loader.get("ansible.builtin.bool")
    test_loader.get("ansible.builtin.changed")
    # The garbage collector writes to each object that it visits, and the kernel then has to copy its page.
    # See https://docs.python.org/3/library/gc.html#gc.freeze
    gc.freeze()
