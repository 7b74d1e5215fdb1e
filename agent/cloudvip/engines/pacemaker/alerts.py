# SPDX-License-Identifier: GPL-3.0-or-later
"""Turn Pacemaker's alerts into events about other nodes (lost, left, fenced, returned), and results of services.

The alert agent runs as the user hacluster, and creates an empty file whose name has the time, the node and the event.
That user owns the directory, so root follows no symbolic link there and deletes only the alerts' files.
"""

import contextlib
import os
import re
from typing import Any, Dict, Iterator, List, Optional, Sequence, Tuple

from cloudvip.base import process
from cloudvip.core.events import FENCED, LEFT, LOST, RETURNED

DIRECTORY = "/run/crm/cloudvip"
# Matches the file names that trigger cloudvip-history.path. It restarts its service until all such files are deleted.
_TRIGGERING = re.compile(r"[0-9].*-", re.DOTALL)
_ALERT = re.compile(r"([0-9]{1,12}(?:\.[0-9]{1,9})?)-([A-Za-z0-9][A-Za-z0-9_.-]*)(?:\+(fenced|member))?\Z")
_RESULT = re.compile(r"[0-9.]+-cloudvip\.service\.(.+)\+(start|monitor)-(-?[0-9]+)\Z")
_KINDS = {None: LOST, "fenced": FENCED, "member": RETURNED}
_REASONS = {
    LOST: "the cluster does not hear it any more",
    LEFT: "it was shut down, or its cluster software was stopped",
    FENCED: "the cluster has switched it off",
    RETURNED: "it is a member of the cluster again",
}


def run_command(argv: Sequence[str]) -> bytes:
    return process.run(argv, timeout=5.0)


@contextlib.contextmanager
def _opened() -> Iterator[Optional[int]]:
    """Open the directory, and yield its descriptor; None if it is missing or is a symbolic link."""
    try:
        descriptor = os.open(DIRECTORY, os.O_RDONLY | os.O_DIRECTORY | os.O_NOFOLLOW)
    except OSError:
        # Delete a symbolic link in the directory's place: it would block the alerts and keep triggering the path unit.
        if os.path.islink(DIRECTORY):
            os.unlink(DIRECTORY)
        yield None
        return
    try:
        yield descriptor
    finally:
        os.close(descriptor)


def pending() -> List[str]:
    """Return the file names of the alerts that are not in the history yet."""
    with _opened() as descriptor:
        return [] if descriptor is None else sorted(filter(_TRIGGERING.match, os.listdir(descriptor)))


def remove(names: Sequence[str]) -> None:
    """Delete the named alert files. Raises OSError."""
    with _opened() as descriptor:
        if descriptor is None:
            return
        for name in names:
            os.unlink(name, dir_fd=descriptor)


def events(names: Sequence[str], before: Sequence[Dict[str, Any]]) -> List[Dict[str, Any]]:
    """Convert the alerts' file names into history events. before: the existing history, oldest event first."""
    last = {peer_of(event): event["event"] for event in before if peer_of(event)}
    found = [match.groups() for match in map(_ALERT.match, names) if match]
    alerts = sorted((float(at), node, _KINDS[word]) for at, node, word in found)
    fenced = {node for _at, node, kind in alerts if kind == FENCED}
    new = []
    for at, node, alert in alerts:
        # Skip redundant alerts: Pacemaker reports every member at its start, and a fencing once for each requester.
        if (alert == RETURNED and node not in last) or (alert != LOST and last.get(node) == alert):
            continue
        # A fenced node also has expected="down" in the CIB, so it must not be mistaken for a clean shutdown.
        planned = alert == LOST and node not in fenced and last.get(node) != FENCED and has_left_cleanly(node)
        kind = last[node] = LEFT if planned else alert
        event = {"event": kind, "at": at, "peer": node, "reason": _REASONS[kind]}
        new.append(dict(event, lost=node) if kind == LOST else event)
    return new


def service_results(names: Sequence[str]) -> Iterator[Tuple[str, str]]:
    """Yield the service and the problem, if any, of each start on this node. A passed monitor counts as a start."""
    for service, action, status in (match.groups() for match in map(_RESULT.match, names) if match):
        if status == "0":
            yield service, ""
        elif action == "start":
            yield service, f"its start ended with status {status}; see journalctl -u pacemaker"


def peer_of(event: Dict[str, Any]) -> str:
    """Return the name of the peer that an event is about; empty for an event of a VIP group."""
    return str(event.get("peer") or event.get("lost") or "")


def has_left_cleanly(node: str) -> bool:
    """Return whether the CIB shows that a node has shut down cleanly. The alert is the same as for a crashed node."""
    xpath = f"//node_state[@uname='{node}' and @expected='down']"
    try:
        run_command(["cibadmin", "--query", "--no-children", "--xpath", xpath])
    except process.ProcessError:
        return False
    return True


class PacemakerMembers:
    """The names of the present and the lost nodes, from `crm_node --list`. Both are empty if Pacemaker is stopped."""

    def __init__(self) -> None:
        try:
            listed = run_command(["crm_node", "--list"]).decode("utf-8", "replace")
        except process.ProcessError:
            listed = ""
        lines = [line.split() for line in listed.splitlines()]
        # Each line has a node's ID, its name, and `member` or `lost`.
        self.present = sorted(line[1] for line in lines if len(line) == 3 and line[2] == "member")
        self.lost = sorted(line[1] for line in lines if len(line) == 3 and line[2] != "member")
