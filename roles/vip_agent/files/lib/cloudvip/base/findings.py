# SPDX-License-Identifier: GPL-3.0-or-later
"""A finding of `cloudvip doctor`: what was examined, the result, and the remedy."""

import enum
from typing import NamedTuple, Tuple

PLAYBOOK = "run the playbook again"
# The kind of a warning that the cloud lacks what the configuration names. No other node is better off, so it keeps none
# from taking over. But not all is well.
MISSING = "missing"
# The kind of a warning that a takeover would work today, but would lose something, or fail after the next boot.
DEFECT = "defect"


class Level(enum.Enum):
    """FAILURE: a takeover, or the forwarding after it, would not work. WARNING: it would, but something is odd."""

    OK = "ok"
    WARNING = "warning"
    FAILURE = "failure"


class Finding(NamedTuple):
    """One thing that doctor looked at.

    remedy: what to do about it; empty if all is well. temporary: it may go away by itself. operation: the call that
    was refused. permissions: at least one of these it lacks. kind: for programs that treat some findings apart.
    groups: the VIP groups that a failure concerns; empty for all.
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


def ok(subject: str, text: str) -> Finding:
    """All is well."""
    return Finding(Level.OK, subject, text)


def warning(subject: str, text: str, remedy: str) -> Finding:
    """A takeover would work, but something is odd."""
    return Finding(Level.WARNING, subject, text, remedy)


def defect(subject: str, text: str, remedy: str) -> Finding:
    """A takeover would work, but not all is well."""
    return Finding(Level.WARNING, subject, text, remedy, kind=DEFECT)


def failure(subject: str, text: str, remedy: str, temporary: bool = False) -> Finding:
    """A takeover would not work."""
    return Finding(Level.FAILURE, subject, text, remedy, temporary)
