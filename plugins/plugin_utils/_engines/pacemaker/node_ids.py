# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Assign corosync's node IDs, and refuse node additions that would cost the quorum."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence

from ..._base.problems import RefusalError
from . import corosync

# The advice for a former member of a cluster that must join as a new node.
REJOIN_ADVICE = "Stop pacemaker and corosync and remove /etc/corosync/authkey and /etc/corosync/corosync.conf"


def corosync_ids(
    nodes: Sequence[str],
    files: Mapping[str, str],
    running: Mapping[str, str],
    device: bool = False,
    addresses: Mapping[str, str] | None = None,
) -> dict[str, int]:
    """Return the node id of each node. Members keep theirs, and new nodes get numbers above all known ones.

    :param files: member -> its ``corosync.conf``
    :param running: member -> the settings of its corosync, as corosync-cmapctl prints them; else empty
    :param device: whether the cluster is to have a quorum device
    :param addresses: node -> its address. Another machine at another address gets an id of its own
    """
    ids, names = _configured_ids(files, addresses or {})
    counted = {member: [node.name for node in corosync.running_members(text)] for member, text in running.items()}
    # A new quorum device has no vote until its daemons have started.
    voteless = device and not any("quorum.device." in text for text in running.values())
    _check_quorum(nodes, counted, voteless)
    for name in nodes:
        if name not in ids:
            ids[name] = max(names, default=0) + 1
            names[ids[name]] = name
    return {name: ids[name] for name in nodes}


def _configured_ids(files: Mapping[str, str], wanted: Mapping[str, str]) -> tuple[dict[str, int], dict[int, str]]:
    """Return the id of each node in the members' files, and the name of each id that is in use or reserved.

    :param wanted: node -> the address that it is to have
    :raises RefusalError: if the files contradict each other, or one lacks its own node
    """
    ids: dict[str, int] = {}
    names: dict[int, str] = {}
    listed = {member: {node.name: node for node in corosync.configured_members(text)} for member, text in files.items()}
    own = {member: known[member].address for member, known in listed.items() if member in known}
    for member, known in listed.items():
        if known and member not in known:
            raise RefusalError(
                f"corosync.conf of {member} has the nodes {sorted(known)}: expected {member} among them. "
                f"If it has been renamed, give it its name back. {REJOIN_ADVICE} if it is the copy of another node"
            )
        for name, (_name, number, address) in known.items():
            known_name = names.setdefault(number, name)
            # The id of a replaced machine stays reserved, and its successor gets a new one.
            if _is_replaced(address, wanted.get(name), own.get(name)):
                continue
            known_id = ids.setdefault(name, number)
            if (known_id, known_name) != (number, name):
                other = f"{known_id} for {name}" if known_id != number else f"{number} for {known_name}"
                raise RefusalError(
                    f"corosync.conf of {member} has nodeid {number} for {name}, that of another member {other}: "
                    "expected the same id for a node in all files, and a different one for each node. "
                    f"{REJOIN_ADVICE} on the node whose corosync does not run with the others"
                )
    return ids, names


def _is_replaced(listed: str, wanted: str | None, own: str | None) -> bool:
    """Return whether an entry of a corosync.conf is that of an earlier machine with the node's name.

    :param listed: the entry's address
    :param wanted: the address that the node is to have
    :param own: the address that the node has in its own file, if it has one
    """
    return wanted is not None and listed != wanted and own in (None, wanted)


def _check_quorum(nodes: Sequence[str], counted: Mapping[str, Sequence[str]], voteless: bool) -> None:
    """Refuse new nodes that would cost the running ones their quorum, because corosync counts new nodes at once."""
    up = [member for member in nodes if counted.get(member)]
    known = {name for names in counted.values() for name in names}
    # Assume that leaving nodes are running, because the run does not query them.
    if _quorate({*up, *known.difference(nodes)}, known) and not _quorate(up, nodes, voteless):
        raise RefusalError(
            f"corosync runs on {up}: expected that to be more than half of the nodes {list(nodes)}, or the VIPs stop "
            "until the others have joined. Start it on more of them, or add fewer at a time"
        )


def _quorate(up: Collection[str], nodes: Collection[str], voteless: bool = False) -> bool:
    # With two nodes, one is enough for a quorum, unless there is a device that does not vote.
    return len(up) > (len(nodes) // 2 if len(nodes) > 2 or voteless else 0)
