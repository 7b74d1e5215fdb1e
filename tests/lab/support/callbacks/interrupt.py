# SPDX-License-Identifier: GPL-3.0-or-later
"""A callback that stops a run between two tasks, until the test resumes or kills it. See ../interruptions.py."""

import json
import multiprocessing
import os
import signal
import socket

from ansible.plugins.callback import CallbackBase


class CallbackModule(CallbackBase):
    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "interrupt"

    changed_by, task, phases = "", "", 0

    def v2_runner_on_ok(self, result):
        if result.is_changed():
            self.changed_by = self.task

    def v2_playbook_on_task_start(self, task, **_):
        # A run renews its lock between two phases.
        ends_phase = task.action == "cloudvip.ha.run_lock" and task.get_vars()["lock_state"] == "renewed"
        self.phases += ends_phase
        if self.changed_by or ends_phase:
            self._stop(step=self.changed_by, boundary=self.phases if ends_phase else 0)
        self.changed_by, self.task = "", task.get_name()

    def v2_playbook_on_handler_task_start(self, task):
        self.v2_playbook_on_task_start(task)

    def _stop(self, **where):
        # The linear strategy calls this before it starts the next task's workers, so none is left after the join.
        for worker in multiprocessing.active_children():
            worker.join()
        with socket.socket(socket.AF_UNIX) as test:
            test.connect(os.environ["INTERRUPTING_TEST"])
            test.sendall(json.dumps(where).encode())
            if not test.recv(1):
                os.kill(os.getpid(), signal.SIGKILL)
