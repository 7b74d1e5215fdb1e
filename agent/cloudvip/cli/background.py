# SPDX-License-Identifier: GPL-3.0-or-later
"""Run a command's work in a background process that survives Ctrl-C and the end of the SSH session."""

import contextlib
import json
import os
import select
import signal
import sys
import time
from typing import Callable, Optional, TextIO

from cloudvip.base import crash
from cloudvip.base.config import ConfigError
from cloudvip.base.netdev import NetdevError
from cloudvip.base.process import ProcessError
from cloudvip.engines.steering import MoveError

STILL_RUNNING = 3


class Foreground:
    """The pipe from the background process to the foreground command, which may have exited already."""

    def __init__(self, descriptor: int) -> None:
        self._descriptor = descriptor

    def print_line(self, text: str, is_failure: bool) -> None:
        """Make the foreground command print a line: to stderr if `is_failure`, or else to stdout."""
        self._send([text, is_failure])

    def exit_with(self, status: int) -> None:
        self._send(status)

    def _send(self, message: object) -> None:
        with contextlib.suppress(OSError):
            os.write(self._descriptor, json.dumps(message).encode("ascii") + b"\n")


def run(work: Callable[[Foreground], int], seconds: Optional[float], output: TextIO, errors: TextIO) -> Optional[int]:
    """Run `work` in a forked process, relay its output, and return its exit status.

    Return STILL_RUNNING after `seconds` or Ctrl-C, while the work continues, and None if the process was killed.

    The caller must not have started any thread. An exiting thread may be loading a library at the moment of the fork,
    and glibc would then abort the child when it loads one too.
    """
    # The unmount of a service's disk kills the processes that are in it.
    os.chdir("/")
    reader, writer = os.pipe()
    if not os.fork():
        try:
            os.close(reader)
            _work(work, Foreground(writer))
        finally:
            os._exit(0)
    os.close(writer)
    end = None if seconds is None else time.monotonic() + seconds
    rest = b""
    try:
        while select.select([reader], [], [], None if end is None else max(0.0, end - time.monotonic()))[0]:
            part = os.read(reader, 65536)
            if not part:
                return None
            *lines, rest = (rest + part).split(b"\n")
            for message in map(json.loads, lines):
                if isinstance(message, int):
                    return message
                text, is_failure = message
                (errors if is_failure else output).write(("cloudvip: " if is_failure else "") + text + "\n")
                output.flush()
    except KeyboardInterrupt:
        pass
    finally:
        os.close(reader)
    errors.write("cloudvip: the work goes on in the background; cloudvip status shows its progress\n")
    return STILL_RUNNING


def _work(work: Callable[[Foreground], int], foreground: Foreground) -> None:
    os.setsid()
    # Turn SIGTERM into SystemExit, so that `work` can clean up.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    null = os.open(os.devnull, os.O_RDWR)
    for stream in range(3):
        os.dup2(null, stream)
    try:
        foreground.exit_with(work(foreground))
    except (ConfigError, MoveError, NetdevError, ProcessError, OSError) as error:
        foreground.print_line(str(error), True)
        foreground.exit_with(1)
    except Exception as error:
        foreground.print_line(f"{crash.report(error)}; {crash.REMEDY}", True)
        foreground.exit_with(1)
