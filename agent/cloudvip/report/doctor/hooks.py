# SPDX-License-Identifier: GPL-3.0-or-later
"""Check the notification hooks, for `cloudvip doctor` and `cloudvip notify --test`.

No takeover depends on a hook, so all findings here are warnings at most.
"""

import contextlib
import json
import os
import pwd
import shlex
from typing import Any, Dict, Iterator, List, Optional, TextIO

from cloudvip.base import fapolicyd, process
from cloudvip.base.config import Config, ConfigError, read
from cloudvip.base.findings import PLAYBOOK, Finding, ok, warning
from cloudvip.base.state import State
from cloudvip.clouds import CLOUDS
from cloudvip.core.events import TEST
from cloudvip.core.mover import Mover
from cloudvip.report import history, notify
from cloudvip.report.doctor.node import ExaminedNode
from cloudvip.report.notify import Hook

_SUBJECT = "notifications"
_TRY = "cloudvip notify --test"
_SERVICE = "systemctl status cloudvip-notify.path cloudvip-notify.service"
# Seconds after which a queued event counts as late. `notify --test` also waits this long for each hook.
_LATE = 60.0
_PAUSE = 0.1


def _hooks() -> List[Hook]:
    """Return this node's notification hooks. Raises ConfigError."""
    if not os.path.exists(history.NOTIFY_FILE):
        return []
    try:
        return notify.hooks_of(read(history.NOTIFY_FILE))
    except (KeyError, TypeError):
        raise ConfigError(f"{history.NOTIFY_FILE}: expected a list of hooks") from None


def _read_result(name: str) -> Dict[str, Any]:
    """Read a result file of the notifier, or return {}.

    The unprivileged notifier owns the directory, so root must neither follow a symlink nor block on a FIFO there.
    """
    try:
        descriptor = os.open(State(notify.RUN_DIRECTORY).path(name), os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK)
        with os.fdopen(descriptor, encoding="ascii") as stream:
            data = json.load(stream)
    except (OSError, ValueError):
        return {}
    return data if isinstance(data, dict) else {}


def _ages(now: float) -> Iterator[float]:
    """Yield the age, in seconds, of each event in the notification spool."""
    spool = State(history.SPOOL)
    for name in spool.names():
        try:
            yield now - os.lstat(spool.path(name)).st_mtime
        except FileNotFoundError:
            continue


def _advice(hook: Hook, config: Config) -> str:
    advice = CLOUDS[config.cloud].topic_advice if hook.kind == "topic" else ""
    return advice and "; " + advice


def _unusable_program(subject: str, program: str) -> Optional[Finding]:
    """Return a warning if the hooks' user could not start a program. Running it would send a message."""
    if not os.path.isfile(program):
        return warning(subject, "there is no such program", f"install it, then: {_TRY}")
    try:
        # A missing user is reported elsewhere.
        with contextlib.suppress(KeyError, process.TimedOutError), open(program, "rb") as stream:
            process.run_as(history.USER, ["test", "-x", program])
            if stream.read(2) == b"#!":
                process.run_as(history.USER, ["head", "-c1", program])
    except (OSError, process.ProcessError) as error:
        remedy = fapolicyd.remedy(str(error)) or f"give it and its directories the mode 0755, then: {_TRY}"
        return warning(subject, f"the user {history.USER} may not run it", remedy)
    return None


def examine(node: ExaminedNode) -> Iterator[Finding]:
    """Warn of hooks whose program cannot start or whose last message has failed, and of overdue events."""
    try:
        hooks = _hooks()
    except ConfigError as error:
        yield warning(_SUBJECT, str(error), PLAYBOOK)
        return
    findings = []
    for hook in hooks:
        subject = f"hook {hook.label}"
        failure = _read_result(notify.LAST + hook.key).get("error")
        unusable = _unusable_program(subject, shlex.split(hook.target)[0]) if hook.kind == "command" else None
        if unusable:
            findings.append(unusable)
        elif failure:
            text = f"the last message did not arrive: {failure}"
            remedy = fapolicyd.remedy(str(failure)) or f"repair the hook, then: {_TRY}{_advice(hook, node.config)}"
            findings.append(warning(subject, text, remedy))
    ages = list(_ages(node.mover.clock.now()))
    if ages and (findings or max(ages) > _LATE):
        text = "1 event waits" if len(ages) == 1 else f"{len(ages)} events wait"
        findings.append(warning(_SUBJECT, f"{text} to be sent", _SERVICE))
    yield from findings
    if hooks and not findings:
        yield ok(_SUBJECT, "no message has failed, and none is late")


def send_test(mover: Mover, output: TextIO) -> int:
    """Send a test message to each hook through the notifier service, print the results, and return the exit status.

    Raises ConfigError and OSError.
    """
    hooks = _hooks()
    if not hooks:
        output.write(f"This node has no hooks. Set cloudvip_notify, and {PLAYBOOK}.\n")
        return 1
    try:
        owner = pwd.getpwnam(history.USER)
    except KeyError:
        raise ConfigError(f"there is no user {history.USER}") from None
    config = mover.config()
    now = mover.clock.now()
    node = config.node or os.uname().nodename
    name = f"{node}-{now * 1000:.0f}-{TEST}"
    event = {"event": TEST, "id": name, "at": round(now, 3), "cluster": config.cluster, "node": node}
    history.enqueue(event, mover.durable, owner)
    spool = State(history.SPOOL)
    end = mover.clock.monotonic() + _LATE * len(hooks)
    while name in spool.names() and mover.clock.monotonic() < end:
        mover.clock.sleep(_PAUSE)
    spool.remove(name)
    status = 0
    for hook in hooks:
        result = _read_result(notify.TESTED + hook.key)
        failure = result.get("error") if result.get("id") == name else f"the notifier has not tried it; see {_SERVICE}"
        output.write(
            f"{hook.label}: FAILED: {failure}{_advice(hook, config)}\n" if failure else f"{hook.label}: sent\n"
        )
        status = 1 if failure else status
    return status
