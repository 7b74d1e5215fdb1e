# SPDX-License-Identifier: GPL-3.0-or-later
"""Turn Pacemaker's alerts into events about other nodes: lost, left, fenced and returned.

An alert runs as the user hacluster, and leaves an empty file whose name has the time, the node and what has happened.
That user owns the directory, so root follows no link there and deletes only the files of alerts.
"""

import contextlib
import os
import re
from typing import Any, Callable, Dict, Iterator, List, Optional, Sequence

from cloudvip.base import process
from cloudvip.core.events import FENCED, LEFT, LOST, RETURNED

DIRECTORY = "/run/crm/cloudvip"
# The names for which cloudvip-history.path starts its service, again and again until they are gone.
_TRIGGERING = re.compile(r"[0-9].*-", re.DOTALL)
_ALERT = re.compile(r"([0-9]{1,12}(?:\.[0-9]{1,9})?)-([A-Za-z0-9][A-Za-z0-9_.-]*)(?:\+(fenced|member))?\Z")
_KINDS = {None: LOST, "fenced": FENCED, "member": RETURNED}
_REASONS = {
    LOST: "the cluster does not hear it any more",
    LEFT: "it was shut down, or its cluster software was stopped",
    FENCED: "the cluster has switched it off",
    RETURNED: "it is a member of the cluster again",
}

Ask = Callable[[Sequence[str]], bytes]


@contextlib.contextmanager
def _opened(directory: str) -> Iterator[Optional[int]]:
    """The directory's descriptor; None if there is no such directory, or a link in its place."""
    try:
        descriptor = os.open(directory, os.O_RDONLY | os.O_DIRECTORY | os.O_NOFOLLOW)
    except OSError:
        # A link would keep the alerts from arriving, and the path unit busy.
        if os.path.islink(directory):
            os.unlink(directory)
        yield None
        return
    try:
        yield descriptor
    finally:
        os.close(descriptor)


def waiting(directory: str) -> List[str]:
    """The names of the alerts that the history does not have yet."""
    with _opened(directory) as descriptor:
        return [] if descriptor is None else sorted(filter(_TRIGGERING.match, os.listdir(descriptor)))


def remove(directory: str, names: Sequence[str]) -> None:
    """Delete alerts. Raises OSError."""
    with _opened(directory) as descriptor:
        for name in names if descriptor is not None else ():
            os.unlink(name, dir_fd=descriptor)


def events(names: Sequence[str], before: Sequence[Dict[str, Any]], ask: Ask) -> List[Dict[str, Any]]:
    """The events that alerts stand for. before: the history, the oldest event first."""
    last = {about(event): event["event"] for event in before if about(event)}
    found = [match.groups() for match in map(_ALERT.match, names) if match]
    alerts = sorted((float(at), node, _KINDS[word]) for at, node, word in found)
    fenced = {node for _at, node, kind in alerts if kind == FENCED}
    new = []
    for at, node, alert in alerts:
        # Pacemaker also announces each member when it starts, and a fencing once for each node that has asked for it.
        if (alert == RETURNED and node not in last) or (alert != LOST and last.get(node) == alert):
            continue
        # The cluster no longer expects a fenced node either.
        planned = alert == LOST and node not in fenced and last.get(node) != FENCED and has_left_cleanly(node, ask)
        kind = last[node] = LEFT if planned else alert
        event = {"event": kind, "at": at, "peer": node, "reason": _REASONS[kind]}
        new.append(dict(event, lost=node) if kind == LOST else event)
    return new


def about(event: Dict[str, Any]) -> str:
    """The other node that an event is about; empty for an event of a VIP group."""
    return str(event.get("peer") or event.get("lost") or "")


def has_left_cleanly(node: str, ask: Ask) -> bool:
    """Whether a node has told the cluster that it leaves. The alert is the same as for one that has died."""
    try:
        ask(["cibadmin", "--query", "--no-children", "--xpath", f"//node_state[@uname='{node}' and @expected='down']"])
    except process.ProcessError:
        return False
    return True


class Members:
    """What Pacemaker says of the cluster's nodes; nothing where it does not run."""

    def __init__(self, ask: Callable[[Sequence[str]], bytes]) -> None:
        try:
            lines = [line.split() for line in ask(["crm_node", "--list"]).decode("utf-8", "replace").splitlines()]
        except process.ProcessError:
            lines = []
        # A node a line: its number, its name and `member` or `lost`.
        self.present = sorted(line[1] for line in lines if len(line) == 3 and line[2] == "member")
        self.lost = sorted(line[1] for line in lines if len(line) == 3 and line[2] != "member")
