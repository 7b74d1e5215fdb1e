# SPDX-License-Identifier: GPL-3.0-or-later
"""Health checks, which test the application behind the VIPs. A node holds no group whose check fails there.

keepalived starts a process for each check every few seconds, so each type of check imports its modules lazily.
"""

import importlib
import json
import math
import os
import re
from functools import partial
from types import MappingProxyType
from typing import Any, Callable, Dict, Iterable, List, Mapping, NamedTuple, Optional, Sequence, Tuple

from cloudvip.base import crash
from cloudvip.base.clock import Clock, Deadline
from cloudvip.base.config import Reader, is_group_name, read

PROGRAM = "/usr/sbin/cloudvip"
# Prefix of the failure reason when the checks' user is not permitted to start the cloudvip program.
LOCKED_OUT = "the program that runs the checks does not start"
TIMED_OUT = "no result within"
_ROOT = "root"
# The unprivileged account that runs the checks while their configured user does not exist yet.
_NOBODY = "nobody"
# A function that runs one check with a timeout in seconds, and returns why it failed; empty if it passed.
_Run = Callable[[float], str]

# Extra seconds after a check's timeout, in which the check can report its own error and kill its script.
_GRACE = 0.5
# Seconds allowed for the cloudvip program to start on a busy node.
_START = 10.0
_PROC = "/proc"
# The kernel truncates a process's name in /proc/PID/comm to this many characters.
_COMM = 15
# Maximum number of characters of a script's output in a failure reason.
_MAX_OUTPUT = 300
_URL = re.compile(r"http://((\[[^\]]+\]|[^/?#:@\[\]]+)(?::([0-9]*))?)([/?][^#]*)?(?:#.*)?\Z", re.IGNORECASE)
_URL_EXAMPLE = "a URL such as http://127.0.0.1:8080/health"
_STATUS = re.compile(rb"HTTP/1\.[0-9] ([0-9]{3})\b")


class Check(NamedTuple):
    """One health check.

    timeout: in seconds. fall: the number of consecutive failures after which the check counts as failed.
    user: the account under which the engine runs it. definition: the check's JSON object, as the playbook wrote it.
    group: the VIP group that it concerns; None for all.
    """

    name: str
    timeout: int
    fall: int
    run: _Run
    user: str = _ROOT
    definition: Mapping[str, Any] = MappingProxyType({})
    group: Optional[str] = None


def _why(error: Exception) -> str:
    # A socket timeout has no `strerror`.
    return getattr(error, "strerror", None) or str(error)


def _tcp(reader: Reader) -> _Run:
    host = reader.text("host", bool, "a host name or an IP address")
    port = reader.number("port", 1, 65535)

    def run(seconds: float) -> str:
        import socket

        try:
            socket.create_connection((host, port), seconds).close()
        except (OSError, UnicodeError) as error:
            return f"port {port} of {host}: {_why(error)}"
        return ""

    return run


def _split(url: str) -> Tuple[str, str, int, str]:
    """Split an HTTP URL into authority (host and port as written), host, port and path. Raises ValueError."""
    found = _URL.match(url)
    if not found or re.search("[^!-~]", url) or not 0 < int(found.group(3) or 80) < 65536:
        raise ValueError(url)
    authority, host, port, path = found.groups("")
    return authority, host.strip("[]"), int(port or 80), path if path.startswith("/") else "/" + path


def target(check: Check) -> Optional[Tuple[str, int]]:
    """Return the host and port to which a TCP or HTTP check connects; None for other types."""
    definition = check.definition
    if definition["type"] == "http":
        return _split(definition["url"])[1:3]
    return (definition["host"], definition["port"]) if definition["type"] == "tcp" else None


def _http(reader: Reader) -> _Run:
    url = reader.text("url", bool, _URL_EXAMPLE)
    try:
        authority, host, port, path = _split(url)
    except ValueError:
        raise reader.error("url", _URL_EXAMPLE) from None
    expected = reader.number("status", 100, 599)
    # Omit the query string, which may contain a secret: failure reasons go to the journal and the hooks.
    shown = url.partition("?")[0]
    request = f"GET {path} HTTP/1.1\r\nHost: {authority}\r\nUser-Agent: cloudvip\r\nConnection: close\r\n\r\n"

    def run(seconds: float) -> str:
        # Use a plain socket: importing http.client would double the start-up time, and only the status line matters.
        import socket

        try:
            with socket.create_connection((host, port), seconds) as connection:
                connection.sendall(request.encode("ascii"))
                with connection.makefile("rb") as answer:
                    found = _STATUS.match(answer.readline(1000))
        except (OSError, UnicodeError) as error:
            return f"{shown}: {_why(error)}"
        if not found:
            return f"{shown}: no answer in HTTP"
        status = int(found.group(1))
        return "" if status == expected else f"{shown}: status {status}, expected {expected}"

    return run


def process_has_name(pid: str, name: str) -> bool:
    """Return whether the process `pid` runs the program `name`. A zombie has no command line, and never matches."""
    try:
        with open(f"{_PROC}/{pid}/cmdline", "rb") as stream:
            program = stream.read().split(b"\0")[0]
        with open(f"{_PROC}/{pid}/comm", "rb") as stream:
            comm = stream.read().rstrip(b"\n")
    except OSError:
        return False
    wanted = os.fsencode(name)
    return bool(program) and (os.path.basename(program) == wanted or comm == wanted[:_COMM])


def _process(reader: Reader) -> _Run:
    name = reader.text("process", bool, "the name of an executable")

    def run(seconds: float) -> str:
        del seconds
        found = any(process_has_name(pid, name) for pid in os.listdir(_PROC) if pid.isdigit())
        return "" if found else f"no process is called {name}"

    return run


def _script(reader: Reader) -> _Run:
    import shlex

    command = reader.text("command", lambda value: value.startswith("/"), "an absolute path and arguments")
    try:
        argv = shlex.split(command)
    except ValueError:
        raise reader.error("command", "an absolute path and arguments, with quotes in pairs") from None

    def run(seconds: float) -> str:
        from cloudvip.base import arguments, process

        try:
            process.run(argv, timeout=seconds, session=True)
        except process.ProcessError as error:
            return " ".join(arguments.masked(str(error), argv).split())[:_MAX_OUTPUT]
        return ""

    return run


_TYPES: Dict[str, Callable[[Reader], _Run]] = {"tcp": _tcp, "http": _http, "process": _process, "script": _script}


def parse(reader: Reader, user: str = _ROOT) -> Check:
    """Parse the definition of one health check. Raises ConfigError."""
    kind = reader.text("type", lambda value: value in _TYPES, "one of: " + ", ".join(_TYPES))
    return Check(
        reader.text("name", is_group_name, "letters, digits, '.', '_' or '-'"),
        reader.number("timeout", 1, 3600),
        reader.number("fall", 1, 255),
        _TYPES[kind](reader),
        user,
        reader.values(),
        reader.optional_text("group"),
    )


def load(path: str, *groups: str) -> List[Check]:
    """Load all health checks, or those that concern `groups`; none if the file does not exist. Raises ConfigError."""
    if not os.path.exists(path):
        return []
    top = Reader(read(path), path)
    user = top.optional_text("user") or _ROOT
    found = (parse(reader, user) for reader in top.objects("checks"))
    return [check for check in found if not groups or check.group in (None, *groups)]


def run_checks(checks: Iterable[Check], seconds: float = math.inf) -> Dict[str, str]:
    """Run the checks in parallel, and return the reason of each failed check by its name.

    seconds: an upper limit for each check's own timeout.
    """
    clock = Clock()
    results: Dict[str, str] = {}

    def attempt(check: Check, limit: float) -> None:
        results[check.name] = check.run(limit)

    running = []
    for check in checks:
        limit = min(check.timeout, seconds)
        thread = crash.start_thread(partial(attempt, check, limit), partial(results.setdefault, check.name))
        running.append((check.name, limit, thread, Deadline(clock, limit + _GRACE)))
    reasons = {}
    for name, limit, thread, deadline in running:
        # Socket timeouts cover neither DNS lookups nor a response that trickles in, so the join enforces the timeout.
        thread.join(max(0.0, deadline.remaining()))
        reason = results.get(name, f"{TIMED_OUT} {limit:g} s")
        if reason:
            reasons[name] = reason
    return reasons


def run_checks_as_user(checks: Sequence[Check], seconds: float = math.inf) -> Dict[str, str]:
    """Run the checks as the engine will, as their unprivileged user, and return the failure reasons by name.

    Run as root, a check would see processes, files and sockets that are hidden from that user. fapolicyd also lets root
    start programs that it denies to other users.
    """
    name = checks[0].user if checks else _ROOT
    if os.geteuid() != 0 or name == _ROOT:
        return run_checks(checks, seconds)
    import pwd

    # The child process may need these modules. Load them now, because only root can read the open archive, and because
    # a child cannot load a library if another thread was loading one at the moment of the fork.
    for module in ("cloudvip.base.arguments", "cloudvip.base.migrations", "cloudvip.base.process", "subprocess"):
        importlib.import_module(module)

    try:
        account = pwd.getpwnam(name)
    except KeyError:
        account = pwd.getpwnam(_NOBODY)
    reader, writer = os.pipe()
    child = os.fork()
    if not child:
        try:
            os.close(reader)
            # Drop the user's supplementary groups, as keepalived does.
            os.setgroups([account.pw_gid])
            os.setgid(account.pw_gid)
            os.setuid(account.pw_uid)
            with os.fdopen(writer, "w") as stream:
                try:
                    found = _run_checks_in_program(checks, seconds, account.pw_name)
                except Exception as error:
                    found = dict.fromkeys((check.name for check in checks), crash.report(error))
                json.dump(found, stream)
        finally:
            os._exit(0)
    os.close(writer)
    with os.fdopen(reader) as stream:
        output = stream.read()
    os.waitpid(child, 0)
    if not output:
        return {check.name: f"cannot be run as {account.pw_name}" for check in checks}
    reasons: Dict[str, str] = json.loads(output)
    return reasons


def _run_checks_in_program(checks: Sequence[Check], seconds: float, user: str) -> Dict[str, str]:
    """Run the checks through the installed `cloudvip check`, or in this process if cloudvip is not installed yet."""
    import subprocess

    if not os.path.lexists(PROGRAM):
        return run_checks(checks, seconds)
    limited = [dict(check.definition, timeout=math.ceil(min(check.timeout, max(1, seconds)))) for check in checks]
    argv = [PROGRAM, "check", "--json", "--file", "/dev/stdin"]
    pipe = subprocess.PIPE
    try:
        program = subprocess.Popen(argv, stdin=pipe, stdout=pipe, stderr=pipe, cwd="/")
        output, errors = program.communicate(
            json.dumps({"checks": limited}).encode("ascii"), max(check["timeout"] for check in limited) + _START
        )
    except subprocess.TimeoutExpired:
        program.kill()
        return {check.name: "no result in time" for check in checks}
    except OSError as error:
        why = f"{PROGRAM} cannot be run: {_why(error)}"
    else:
        try:
            reasons: Dict[str, str] = json.loads(output.decode("utf-8"))["failing"]
            return reasons
        except ValueError:
            from cloudvip.base import migrations

            if migrations.lacks_check_options(errors):
                return run_checks(checks, seconds)
            last_line = errors.decode("utf-8", "replace").strip().rpartition("\n")[2]
            why = f"{PROGRAM}: {last_line or f'status {program.returncode}'}"
    return {check.name: f"{LOCKED_OUT} for the user {user}: {why}" for check in checks}
