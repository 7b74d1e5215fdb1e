# SPDX-License-Identifier: GPL-3.0-or-later
"""How other programs are started (arguments, no shell, a fixed environment, a time limit), and how ours ends."""

import contextlib
import os
import select
import signal
import sys
import time
from types import MappingProxyType
from typing import Callable, Mapping, NoReturn, Optional, Sequence, Tuple

from cloudvip.base import crash

_ENVIRONMENT = {"PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "LC_ALL": "C"}
# As much as the kernel keeps of what a program says and nobody has read.
_PIPE = 65536


class ProcessError(Exception):
    """A program could not be started, took too long or failed."""


class TimedOutError(ProcessError):
    """A program took too long, so its answer is unknown."""


def run(
    argv: Sequence[str],
    data: bytes = b"",
    timeout: float = 10.0,
    fds: Sequence[int] = (),
    session: bool = False,
    environment: Mapping[str, str] = MappingProxyType({}),
) -> bytes:
    """Run a program with `data` as its input and return its output.

    timeout: seconds. fds: file descriptors that it inherits. session: it gets a session of its own, and what it has
    started ends with it when its time is over. environment: variables that it gets beside the fixed ones.
    Raises ProcessError with the program's own words.
    """
    try:
        if data or fds or session or environment or not hasattr(os, "posix_spawn"):
            status, output, errors = _run_with_subprocess(argv, data, timeout, fds, session, environment)
        else:
            status, output, errors = _run_with_spawn(argv, timeout)
    except OSError as error:
        raise ProcessError(f"{argv[0]} cannot be run: {error.strerror}") from error
    if status is None:
        raise TimedOutError(f"{argv[0]} did not finish within {timeout:g} s")
    if status != 0:
        text = (errors or output).decode("ascii", "backslashreplace").strip()
        raise ProcessError(f"{argv[0]} failed with status {status}{text and ': ' + text}")
    return output


def attempt(argv: Sequence[str], data: bytes, timeout: float) -> Tuple[int, str]:
    """Run a program whose exit status is an answer, and return that and all that it says. Raises ProcessError."""
    try:
        status, output, errors = _run_with_subprocess(argv, data, timeout, (), True, {})
    except OSError as error:
        raise ProcessError(f"{argv[0]} cannot be run: {error.strerror}") from error
    if status is None:
        raise TimedOutError(f"{argv[0]} did not finish within {timeout:.0f} s")
    return status, (output + errors).decode("utf-8", "replace")


# Both return the exit status (negative for a signal, None if the time was over), the output and the errors. A program
# whose time is over is not waited for: `ip` may hang in the kernel, where a signal does not reach it.


def _run_with_subprocess(
    argv: Sequence[str],
    data: bytes,
    timeout: float,
    fds: Sequence[int],
    session: bool,
    environment: Mapping[str, str],
) -> Tuple[Optional[int], bytes, bytes]:
    import subprocess

    child = subprocess.Popen(
        list(argv),
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        env=dict(environment, **_ENVIRONMENT),
        pass_fds=tuple(fds),
        start_new_session=session,
    )
    try:
        output, errors = child.communicate(data, timeout=timeout)
    except subprocess.TimeoutExpired:
        (os.killpg if session else os.kill)(child.pid, signal.SIGKILL)
        return None, b"", b""
    return child.returncode, output, errors


def _run_with_spawn(argv: Sequence[str], timeout: float) -> Tuple[Optional[int], bytes, bytes]:
    """Run a program that needs only arguments: a monitor would spend a sixth of its time on subprocess."""
    end = time.monotonic() + timeout
    (reader, writer), (error_reader, error_writer) = os.pipe(), os.pipe()
    with open(reader, "rb", 0), open(error_reader, "rb", 0):
        try:
            child = _spawn(argv, writer, error_writer)
        finally:
            os.close(writer)
            os.close(error_writer)
        received = {reader: b"", error_reader: b""}
        poll = select.poll()
        for end_of_pipe in received:
            poll.register(end_of_pipe, select.POLLIN)
        unfinished = len(received)
        while unfinished:
            ready = poll.poll(max(0.0, end - time.monotonic()) * 1000)
            if not ready:
                os.kill(child, signal.SIGKILL)
                return None, b"", b""
            for end_of_pipe, _events in ready:
                part = os.read(end_of_pipe, _PIPE)
                received[end_of_pipe] += part
                if not part:
                    poll.unregister(end_of_pipe)
                    unfinished -= 1
    status = os.waitpid(child, 0)[1]
    return status >> 8 or -(status & 0x7F), received[reader], received[error_reader]


# novermin: run() calls it only where there is posix_spawn.
def _spawn(argv: Sequence[str], output: int, errors: int) -> int:
    actions = [
        (os.POSIX_SPAWN_OPEN, 0, os.devnull, os.O_RDONLY, 0),
        (os.POSIX_SPAWN_DUP2, output, 1),
        (os.POSIX_SPAWN_DUP2, errors, 2),
    ]
    for directory in _ENVIRONMENT["PATH"].split(":"):
        try:
            return os.posix_spawn(os.path.join(directory, argv[0]), list(argv), _ENVIRONMENT, file_actions=actions)
        except FileNotFoundError as error:
            missing = error
    raise missing


def detach(work: Callable[[], object]) -> None:
    """Do something in a process of its own, for which nobody waits and which has no file of this one open."""
    child = os.fork()
    if child:
        os.waitpid(child, 0)
        return
    try:
        os.setsid()
        # The child must not inherit the consumer's reload on SIGHUP.
        signal.signal(signal.SIGHUP, signal.SIG_DFL)
        null = os.open("/dev/null", os.O_RDWR)
        for stream in range(3):
            os.dup2(null, stream)
        # Before the parent goes on: among them is the group's lock.
        for descriptor in os.listdir("/proc/self/fd"):
            if int(descriptor) > 2:
                with contextlib.suppress(OSError):
                    os.close(int(descriptor))
        if not os.fork():
            work()
    except Exception as error:
        crash.report(error)
    finally:
        os._exit(0)


def leave(status: int) -> NoReturn:
    """End this process at once with an exit status.

    A call that nobody waits for any more may still be in the midst of TLS on its own thread, and the C library's
    orderly end, which takes OpenSSL down under it, now and then aborts the process.
    """
    for stream in (sys.stdout, sys.stderr):
        try:
            stream.flush()
        except OSError:
            status = status or 1
    os._exit(status)
