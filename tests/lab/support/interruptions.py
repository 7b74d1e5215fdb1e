# SPDX-License-Identifier: GPL-3.0-or-later
"""Pause and kill runs of ansible-playbook, through the callback in `callbacks/interrupt.py`."""

import contextlib
import json
import signal
import socket
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from unittest import mock

from tests.lab.support.lab import ENVIRONMENT

KILLED = -signal.SIGKILL


def _answer(server, should_kill):
    while True:
        try:
            run, _ = server.accept()
        except OSError:
            return
        # Without an answer, the run kills itself. So it also ends if `should_kill` raises.
        with run:
            if not should_kill(**json.loads(run.recv(4096))):
                run.sendall(b"1")


@contextlib.contextmanager
def interrupting(should_kill):
    """Pause runs after each task that changes something and at each phase boundary, while `should_kill` decides.

    It gets `step`, the name of the task or "" if that has changed nothing, and `boundary`, the number of the phase that
    has just ended or 0.
    """
    with tempfile.TemporaryDirectory() as directory, socket.socket(socket.AF_UNIX) as server:
        server.bind(f"{directory}/test")
        server.listen()
        plugins = str(Path(__file__).with_name("callbacks"))
        variables = {"ANSIBLE_CALLBACK_PLUGINS": plugins, "INTERRUPTING_TEST": server.getsockname()}
        with ThreadPoolExecutor() as pool, mock.patch.dict(ENVIRONMENT, variables):
            answering = pool.submit(_answer, server, should_kill)
            try:
                yield
            finally:
                server.shutdown(socket.SHUT_RDWR)
                answering.result()


def killing(steps):
    """Kill each run after the first step that changes something and is not yet in the file `steps`, and add it."""
    steps.touch()

    def is_new(step, **_):
        if not step or step in steps.read_text().splitlines():
            return False
        steps.write_text(f"{steps.read_text()}{step}\n")
        return True

    return interrupting(is_new)
