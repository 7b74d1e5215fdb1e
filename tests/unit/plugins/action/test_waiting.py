# SPDX-License-Identifier: GPL-3.0-or-later
"""A task that waits for a module says what it waits for."""

import queue

from ansible_collections.cloudvip.ha.plugins.plugin_utils._base import action as base
from ansible_collections.cloudvip.ha.plugins.plugin_utils._provisioning.client import CloudClient

from tests.unit.plugins.action.acting import action


def test_a_slow_change_in_the_cloud_prints_progress(monkeypatch):
    monkeypatch.setattr(base, "_PROGRESS_INTERVAL", 0.01)
    task, told = action(monkeypatch, None), queue.Queue()
    task.progress = told.put
    task.module = lambda *_: {"told": told.get(timeout=5)}

    result = CloudClient(task, {"timeout": 60}).run("oci_cluster", {}, read_only=False)

    assert result["told"] == "waiting, 0 s: the cloud has not confirmed all changes of this task yet"
