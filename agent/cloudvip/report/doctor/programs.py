# SPDX-License-Identifier: GPL-3.0-or-later
"""Try our programs as the users that run them, because root can run what a mode or fapolicyd denies to the others.

The health checks and the hooks' own programs have steps of their own.
"""

import contextlib
import os
import re
from typing import Dict, Iterator, List, Sequence, Tuple

from cloudvip.base import fapolicyd, process, selinux
from cloudvip.base.findings import PLAYBOOK, Finding, defect, ok, untested
from cloudvip.core.checks import PROGRAM
from cloudvip.engines.registry import ENGINES
from cloudvip.report import history
from cloudvip.report.doctor.node import ExaminedNode

_SUBJECT = "programs"
_FILE = "programs"
_SECONDS = 10.0
# Seconds for which status and metrics rely on a passed trial, which starts up to four interpreters.
_PASSED = 600.0
# A user, and a command that has no effect.
_Trial = Tuple[str, Sequence[str]]


def examine(node: ExaminedNode) -> Iterator[Finding]:
    """Report the programs that their user cannot run, or that SELinux would not let systemd start."""
    if not node.config.site:
        return
    yield from _label()
    trials = list(_trials(node))
    state = node.mover.state
    now = node.mover.clock.monotonic()
    passed = state.read(_FILE) or {}
    if not trials or (node.uses_cache and passed.get("of") == repr(trials) and now < passed["until"]):
        return
    found = _try(node, trials)
    # prerequisites.py reports an unwritable runtime directory.
    with contextlib.suppress(OSError):
        state.write(_FILE, {} if found else {"of": repr(trials), "until": now + _PASSED})
    yield from found or [ok(_SUBJECT, "start for " + " and ".join(sorted({user for user, _argv in trials})))]


def _label() -> Iterator[Finding]:
    try:
        is_enforcing = selinux.is_enforcing()
        wrong = selinux.wrong_labels(selinux.process_context("1"), [PROGRAM], "execute") if is_enforcing else []
    except (OSError, process.ProcessError) as error:
        yield untested(_SUBJECT, f"the SELinux label of {PROGRAM} cannot be checked", str(error))
        return
    if wrong:
        yield defect(_SUBJECT, f"SELinux does not let systemd use {wrong[0]}", selinux.relabel_command(wrong))


def _trials(node: ExaminedNode) -> Iterator[_Trial]:
    engine = ENGINES.get(node.engine_status.name)
    trials = list(engine.unprivileged_commands) if engine else []
    if node.config.site.get("notify"):
        trials.append((history.USER, (PROGRAM, "--version")))
    # Not every node has the fence agent. declared.py reports a missing file or user.
    return ((user, argv) for user, argv in trials if os.path.exists(argv[0]) and process.has_user(user))


def _try(node: ExaminedNode, trials: Sequence[_Trial]) -> List[Finding]:
    """Return one finding for each reason, because one cause tends to hit all programs."""
    found: Dict[str, Finding] = {}
    for user, argv in trials:
        try:
            process.run_as(user, argv, node.at_most(_SECONDS))
        except process.TimedOutError as error:
            return [
                *found.values(),
                untested(
                    _SUBJECT, f"as the user {user}, {error}", "run cloudvip doctor again when the node has less load"
                ),
            ]
        except process.ProcessError as error:
            # The last line of a traceback has the reason.
            reason = getattr(error.__cause__, "strerror", None) or str(error).splitlines()[-1]
            path = next(iter(re.findall(r"'(/\S+)'$", reason)), argv[0])
            remedy = fapolicyd.remedy(str(error)) or f"{PLAYBOOK}; if that does not help, see namei -l {path}"
            found.setdefault(reason, defect(argv[0], f"fails for the user {user}: {reason}", remedy))
    return list(found.values())
