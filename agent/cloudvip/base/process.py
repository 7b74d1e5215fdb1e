# SPDX-License-Identifier: GPL-3.0-or-later
"""Run other programs (no shell, a fixed environment, a timeout), detach background work, and exit safely."""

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
# The capacity of a pipe, in bytes.
_PIPE = 65536


class ProcessError(Exception):
    """A program could not be started, timed out or failed."""


class TimedOutError(ProcessError):
    """A program timed out, so its result is unknown."""


def run(
    argv: Sequence[str],
    data: bytes = b"",
    timeout: float = 10.0,
    fds: Sequence[int] = (),
    session: bool = False,
    environment: Mapping[str, str] = MappingProxyType({}),
) -> bytes:
    """Run a program with `data` as its stdin, and return its stdout.

    timeout: in seconds.
    fds: file descriptors that the program inherits.
    session: run it in a new session, so that a timeout also kills its children.
    environment: variables to add to the fixed environment.
    Raises ProcessError, which includes the program's error output.
    """
    try:
        if len(data) > select.PIPE_BUF or fds or session or environment or not hasattr(os, "posix_spawn"):
            status, output, errors = _run_with_subprocess(argv, data, timeout, fds, session, environment)
        else:
            status, output, errors = _run_with_spawn(argv, data, timeout)
    except OSError as error:
        raise ProcessError(f"{argv[0]} cannot be run: {error.strerror}") from error
    return _checked(argv, timeout, status, output, errors)


def run_as(user: str, argv: Sequence[str], timeout: float = 10.0) -> bytes:
    """Run a program as a user, with that user's groups, and return its stdout. Raises ProcessError and KeyError."""
    import pwd
    import subprocess

    # Look the user up before the fork, after which the lock of a name service may be held for ever.
    account = pwd.getpwnam(user)
    groups = os.getgrouplist(user, account.pw_gid)

    def become() -> None:
        os.chdir("/")
        if os.getuid() != account.pw_uid:
            os.setgroups(groups)
            os.setgid(account.pw_gid)
            os.setuid(account.pw_uid)

    try:
        return _checked(argv, timeout, *_run_with_subprocess(argv, b"", timeout, (), True, {}, become))
    except OSError as error:
        raise ProcessError(f"{argv[0]} cannot be run: {error.strerror}") from error
    except subprocess.SubprocessError as error:
        raise ProcessError(f"this process may not become the user {user}") from error


def has_user(name: str) -> bool:
    """Return whether a user exists."""
    import pwd

    with contextlib.suppress(KeyError):
        return bool(pwd.getpwnam(name))
    return False


def _checked(argv: Sequence[str], timeout: float, status: Optional[int], output: bytes, errors: bytes) -> bytes:
    if status is None:
        raise TimedOutError(f"{argv[0]} did not finish within {timeout:g} s")
    if status != 0:
        text = (errors or output).decode("ascii", "backslashreplace").strip()
        raise ProcessError(f"{argv[0]} failed with status {status}{text and ': ' + text}")
    return output


def run_unchecked(argv: Sequence[str], data: bytes, timeout: float) -> Tuple[int, str]:
    """Run a program, and return its exit status and its stdout plus stderr. Raises ProcessError if it cannot finish."""
    try:
        status, output, errors = _run_with_subprocess(argv, data, timeout, (), True, {})
    except OSError as error:
        raise ProcessError(f"{argv[0]} cannot be run: {error.strerror}") from error
    if status is None:
        raise TimedOutError(f"{argv[0]} did not finish within {timeout:.0f} s")
    return status, (output + errors).decode("utf-8", "replace")


# The two _run_with_* functions return the exit status (negative for a signal, None on timeout), stdout and stderr. A
# killed program is not waited for, because `ip` can hang uninterruptibly in the kernel.


def _run_with_subprocess(
    argv: Sequence[str],
    data: bytes,
    timeout: float,
    fds: Sequence[int],
    session: bool,
    environment: Mapping[str, str],
    before_exec: Optional[Callable[[], None]] = None,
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
        preexec_fn=before_exec,
    )
    try:
        output, errors = child.communicate(data, timeout=timeout)
    except subprocess.TimeoutExpired:
        (os.killpg if session else os.kill)(child.pid, signal.SIGKILL)
        return None, b"", b""
    return child.returncode, output, errors


def _run_with_spawn(argv: Sequence[str], data: bytes, timeout: float) -> Tuple[Optional[int], bytes, bytes]:
    """Run a program whose input fits into any pipe. Importing subprocess would take a sixth of a monitor's time."""
    end = time.monotonic() + timeout
    (reader, writer) = os.pipe()
    (error_reader, error_writer) = os.pipe()
    (source, feeder) = os.pipe()
    with open(reader, "rb", 0), open(error_reader, "rb", 0):
        try:
            os.write(feeder, data)
            child = _spawn(argv, (source, writer, error_writer))
        finally:
            for descriptor in (source, feeder, writer, error_writer):
                os.close(descriptor)
        received = {reader: bytearray(), error_reader: bytearray()}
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
    return status >> 8 or -(status & 0x7F), bytes(received[reader]), bytes(received[error_reader])


# novermin: run() calls it only where there is posix_spawn.
def _spawn(argv: Sequence[str], streams: Sequence[int]) -> int:
    actions = [(os.POSIX_SPAWN_DUP2, descriptor, number) for number, descriptor in enumerate(streams)]
    for directory in _ENVIRONMENT["PATH"].split(":"):
        try:
            return os.posix_spawn(os.path.join(directory, argv[0]), list(argv), _ENVIRONMENT, file_actions=actions)
        except FileNotFoundError as error:
            missing = error
    raise missing


def detach(work: Callable[[], object]) -> None:
    """Run `work` in a detached background process (double fork) that inherits no open file but the program."""
    child = os.fork()
    if child:
        os.waitpid(child, 0)
        return
    try:
        os.setsid()
        # Do not inherit the SIGHUP handler with which the keepalived consumer reloads.
        signal.signal(signal.SIGHUP, signal.SIG_DFL)
        # Do this before the parent continues, because one of the files is the group's lock.
        _drop_inherited_files()
        if not os.fork():
            work()
    except Exception as error:
        crash.report(error)
    finally:
        os._exit(0)


def _drop_inherited_files() -> None:
    """Point all inherited descriptors at /dev/null, except that of the program's archive.

    Closing them would free their numbers, which libc's syslog() and inherited objects still use. A new file could
    then get such a number, and be written to or closed by mistake.
    """
    null = os.open("/dev/null", os.O_RDWR)
    for descriptor in map(int, os.listdir("/proc/self/fd")):
        is_archive = any(entry.startswith(f"/proc/self/fd/{descriptor}/") for entry in sys.path)
        if descriptor != null and not is_archive:
            os.dup2(null, descriptor, inheritable=descriptor <= 2)


def leave(status: int) -> NoReturn:
    """Flush the output and exit immediately, without running exit handlers.

    An abandoned call may still be using TLS in its thread. A normal exit would shut OpenSSL down under that thread,
    which sometimes aborts the process.

    Do not rename this function: during an upgrade, the entry points of one version import it from the other's archive.
    """
    for stream in (sys.stdout, sys.stderr):
        try:
            stream.flush()
        except OSError:
            status = status or 1
    os._exit(status)
