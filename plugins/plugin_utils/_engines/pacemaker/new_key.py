# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Plan the change of corosync's key, which a user requests by creating `authkey.new` on a member.

The file stays until all nodes use the key, so the next run finishes an interrupted change.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from . import corosync

NodeState = Mapping[str, Any]

_PATH = "/etc/corosync/authkey.new"
# corosync's TOTEM_PRIVATE_KEY_LEN_MIN.
_MIN_BYTES = 128


def _requests(members: Mapping[str, NodeState]) -> dict[str, Mapping[str, Any]]:
    return {node: state["new_key"] for node, state in members.items() if state.get("new_key")}


def installed_on(members: Mapping[str, NodeState]) -> list[str]:
    """Return the members whose `authkey` is the new key already, in a change that has begun."""
    requests = _requests(members)
    hashes = {request["hash"] for request in requests.values()}
    installed = [node for node, state in members.items() if state["key"] in hashes]
    # A change gives all members the file before it replaces any key. So this file is from a restored snapshot.
    return installed if members.keys() <= {*installed, *requests} else []


def problems(members: Mapping[str, NodeState], is_complete: bool) -> Iterator[str]:
    """Yield the refusals of a new key.

    :param is_complete: whether all nodes take part in the run and stay in the cluster, and a reload keeps the quorum
    """
    requests = _requests(members)
    nodes = ", ".join(requests)
    if short := [node for node, request in requests.items() if request["size"] < _MIN_BYTES]:
        yield (
            f"{_PATH} on {', '.join(short)}: expected a key of at least {_MIN_BYTES} bytes. Delete the file, and "
            f"create it with: corosync-keygen -k {_PATH}. Nothing was touched."
        )
    elif len({request["hash"] for request in requests.values()}) > 1:
        yield (
            f"{_PATH} on {nodes}: expected one new key, but the files differ. Delete all but one. If a file equals "
            "its node's authkey, keep that one. Nothing was touched."
        )
    # A change that has begun must go on, because any reload would split nodes with different files.
    elif requests and not is_complete and not installed_on(members):
        yield (
            f"{_PATH} on {nodes}: expected no new key while a node is missing or leaves. Bring the node back; or "
            "delete the file, and create it again when the node is replaced or removed. Nothing was touched."
        )


def steps(members: Mapping[str, NodeState], has_absent: bool, reload_costs_quorum: bool) -> dict[str, Any]:
    """Return the node that has the new key, the nodes that reload corosync, and whether that ends the change.

    The result is empty if no new key is requested.
    """
    requests = _requests(members)
    if not requests:
        return {}
    # A reload reaches the nodes of one partition. A node that has restarted during an interrupted change is in its own.
    partitions = {
        frozenset(corosync.online(state["running"])): node for node, state in members.items() if state["running"]
    }
    return {
        "source": next(iter(requests)),
        "reloading": [] if has_absent and reload_costs_quorum else list(partitions.values()),
        "is_final": not has_absent,
    }
