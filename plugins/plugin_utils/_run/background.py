# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""Repeat calls in the background while a run lives. Ansible itself runs none of our code during a long task."""

from __future__ import annotations

import gc
import os
import signal
import threading
import time
from collections.abc import Callable, Iterable
from contextlib import suppress
from pathlib import Path


def is_running(pid: int) -> bool:
    """Return whether a process exists and has not exited."""
    # Only Linux shows a process that has exited and that its parent has not reaped yet.
    with suppress(OSError):
        if Path(f"/proc/{pid}/stat").read_bytes().rpartition(b") ")[2].startswith(b"Z"):
            return False
    try:
        os.kill(pid, 0)
    except OSError as error:
        return isinstance(error, PermissionError)
    return True


def repeat(
    calls: Iterable[Callable[[], object]], interval: float, prepare: Callable[[], object], is_wanted: Callable[[], bool]
) -> None:
    """Fork a process that repeats each call, sooner after an exception. It exits a second after it is last wanted."""
    if os.fork():
        return
    try:
        _detach()
        prepare()
        # A call that hangs must delay neither the others nor the exit.
        for call in calls:
            threading.Thread(target=_call_for_ever, args=(call, interval), daemon=True).start()
        while is_wanted():
            time.sleep(min(1, interval))
    finally:
        os._exit(0)


def _detach() -> None:
    # A collection would touch all objects, and so copy the memory that is shared with the run.
    gc.freeze()
    os.setsid()
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, signal.SIG_DFL)
    # A reader of the run's output waits until all copies of the pipe are closed. The numbers stay in use, because
    # inherited objects may still write to them.
    null = os.open(os.devnull, os.O_RDWR)
    for descriptor in Path("/dev/fd").iterdir():
        os.dup2(null, int(descriptor.name))


def _call_for_ever(call: Callable[[], object], interval: float) -> None:
    pause = interval
    while True:
        time.sleep(pause)
        try:
            call()
        except Exception:
            pause = interval / 5
        else:
            pause = interval
