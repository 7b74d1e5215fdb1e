# SPDX-License-Identifier: GPL-3.0-or-later
"""A callback that kills the run after the first task that changes something and is not yet in a file of tasks."""

import multiprocessing
import os
import signal
from pathlib import Path

from ansible.plugins.callback import CallbackBase


class CallbackModule(CallbackBase):
    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "interrupt"

    task, has_changed = "", False
    spared = int(os.environ.get("SPARED_STEPS", "0"))

    def v2_runner_on_ok(self, result):
        self.has_changed |= result.is_changed()

    def v2_playbook_on_task_start(self, task, **_):
        file = Path(os.environ["INTERRUPTED_AFTER"])
        if self.has_changed and self.task not in file.read_text().splitlines():
            file.write_text(f"{file.read_text()}{self.task}\n")
            self.spared -= 1
        if self.spared < 0:
            for worker in multiprocessing.active_children():
                worker.kill()
            os.kill(os.getpid(), signal.SIGKILL)
        self.task, self.has_changed = task.get_name(), False

    def v2_playbook_on_handler_task_start(self, task):
        self.v2_playbook_on_task_start(task)
