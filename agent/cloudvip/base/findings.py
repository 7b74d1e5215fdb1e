# SPDX-License-Identifier: GPL-3.0-or-later
"""A finding of `cloudvip doctor`: what was examined, the result, and the remedy."""

import enum
from typing import NamedTuple, Tuple

from cloudvip.base.fitness import Loss

PLAYBOOK = "run the playbook again"
# Finding.kind of a warning that a configured object is missing in the cloud. All nodes are equally affected, so it
# blocks no takeover, but the node is not reported as healthy.
MISSING = "missing"
# Finding.kind of a warning that a takeover would work now, but with some loss, or would fail after the next boot.
DEFECT = "defect"
# Finding.kind of a warning about a firewall rule of the user's, which is no problem if all nodes have it.
OWN_RULE = "own rule"
# Finding.kind of a defect that casts doubt on a takeover without forbidding one: the last real attempt has failed.
FAILED_BEFORE = "failed before"
# Finding.kind of something that a takeover needs, and that has neither passed nor failed. It changes no exit status.
UNTESTED = "untested"


class Level(enum.Enum):
    """Severity. FAILURE: a takeover, or forwarding after it, would fail. WARNING: both would work despite a problem."""

    OK = "ok"
    WARNING = "warning"
    FAILURE = "failure"


class Finding(NamedTuple):
    """The result of one check of `cloudvip doctor`.

    remedy: how to fix the problem; empty if there is none.
    temporary: the problem may go away by itself.
    operation: the API call that was denied.
    permissions: the node lacks at least one of these.
    kind: a category, such as MISSING or DEFECT, for code that treats some findings specially.
    groups: the VIP groups that a failure affects; empty means all. vips: the addresses, if it affects only some VIPs.
    losses: the traffic that the firewall drops.
    """

    level: Level
    subject: str
    text: str
    remedy: str = ""
    temporary: bool = False
    operation: str = ""
    permissions: Tuple[str, ...] = ()
    kind: str = ""
    groups: Tuple[str, ...] = ()
    vips: Tuple[str, ...] = ()
    losses: Tuple[Loss, ...] = ()


def without_subject(subject: str, error: Exception) -> str:
    """Return an error's message as the text of a finding. A report prints the subject before the text."""
    return str(error)[len(subject) + 2 :] if str(error).startswith(subject + ": ") else str(error)


def ok(subject: str, text: str) -> Finding:
    return Finding(Level.OK, subject, text)


def untested(subject: str, text: str, remedy: str) -> Finding:
    """Return a finding for the line "untested: TEXT on NODE: REMEDY"."""
    return Finding(Level.OK, subject, text, remedy, kind=UNTESTED)


def warning(subject: str, text: str, remedy: str) -> Finding:
    """Return a finding for a problem that does not prevent a takeover."""
    return Finding(Level.WARNING, subject, text, remedy)


def defect(subject: str, text: str, remedy: str) -> Finding:
    """Return a warning that does not prevent a takeover, but keeps the node from being reported as healthy."""
    return Finding(Level.WARNING, subject, text, remedy, kind=DEFECT)


def failure(subject: str, text: str, remedy: str, temporary: bool = False) -> Finding:
    """Return a finding for a problem that would make a takeover fail."""
    return Finding(Level.FAILURE, subject, text, remedy, temporary)
