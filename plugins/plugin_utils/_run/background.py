# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Repeat calls in a background process during a run, because Ansible runs no plugin code during a long task."""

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
    # os.kill() succeeds for a zombie process, so check /proc first. Only Linux has it.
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
    """Fork a process that runs each call every `interval` seconds, and retries sooner after an exception.

    The process calls `prepare` first, and exits within a second after `is_wanted` becomes false.
    """
    if os.fork():
        return
    try:
        _detach()
        prepare()
        # Use a daemon thread for each call, so that a hanging call delays neither the other calls nor the exit.
        for call in calls:
            threading.Thread(target=_call_for_ever, args=(call, interval), daemon=True).start()
        while is_wanted():
            time.sleep(min(1, interval))
    finally:
        os._exit(0)


def _detach() -> None:
    # Garbage collection would touch all objects, and so copy the memory pages that are shared with the parent process.
    gc.freeze()
    os.setsid()
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, signal.SIG_DFL)
    # Detach from inherited pipes, or a reader of Ansible's output would wait for this process too. Redirect the
    # descriptors instead of closing them, because inherited objects may still write to them.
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
