# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Parse corosync's node lists, and detect nodes that the other nodes have removed from the cluster."""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping, Sequence
from typing import NamedTuple

from ..._base.problems import RefusalError
from ..._base.values import parse_int


class Member(NamedTuple):
    """An entry of corosync's node list: name, node ID and ring address."""

    name: str
    number: int
    address: str


def _member(source: str, node: Mapping[str, str]) -> Member:
    name = node.get("name", "")
    written = node.get("nodeid", "0")
    number = parse_int(written, 0, 2**32 - 1)
    if number is None:
        raise RefusalError(f"{source} has nodeid {written!r} for {name}: expected a whole number of 32 bits")
    return Member(name, number, node.get("ring0_addr", ""))


def configured_members(text: str) -> list[Member]:
    """Return the nodes that a ``corosync.conf`` names."""
    nodes = [
        dict(re.findall(r"^\s*(\w+):\s*(\S+)", node, re.MULTILINE)) for node in re.findall(r"node\s*{([^}]*)}", text)
    ]
    return [
        _member("corosync.conf", node)
        for node in nodes
        # Skip the distribution's default configuration: a one-node cluster at 127.0.0.1, which no node can join.
        if {"name", "nodeid"} <= node.keys() and not node.get("ring0_addr", "").startswith("127.")
    ]


def running_members(text: str) -> list[Member]:
    """Return the node list that a running corosync uses.

    :param text: the output of ``corosync-cmapctl nodelist.``
    """
    nodes: dict[str, dict[str, str]] = {}
    for index, key, value in re.findall(r"^nodelist\.node\.(\d+)\.(\w+) .*= (.+)$", text, re.MULTILINE):
        nodes.setdefault(index, {})[key] = value
    return [_member("The running corosync", node) for node in nodes.values()]


def online(text: str) -> set[int]:
    """Return the IDs of the nodes that are currently joined to a running corosync's membership.

    :param text: the output of ``corosync-cmapctl runtime.members.``
    """
    return {
        int(number) for number in re.findall(r"^runtime\.members\.(\d{1,10})\.status .*= joined$", text, re.MULTILINE)
    }


def cluster_name(conf: str) -> str:
    """Return the name that a ``corosync.conf`` gives its cluster."""
    found = re.search(r"^\s*cluster_name:\s*(\S+)", conf, re.MULTILINE)
    return found[1] if found else ""


def outdated(views: Mapping[str, Sequence[Member]], addresses: Mapping[str, str]) -> list[str]:
    """Return the nodes with a stale node list: they list other nodes that no longer list them.

    Nodes that list each other, directly or transitively, form a partition. If every partition was removed by another
    one, the right one cannot be determined, and the result is empty.

    :param views: node -> its node list
    :param addresses: node -> its address, which identifies it, because names change
    """
    known = {node: {member.address for member in view} for node, view in views.items()}
    known_peers = {one: {other for other in views if addresses[other] in known[one]} for one in views}
    left: set[str] = set()
    for node in views:
        part = _partition(node, known_peers)
        if any(one not in known_peers[other] for one in part for other in known_peers[one] - part):
            left |= part
    return [node for node in views if node in left] if len(left) < len(views) else []


def _partition(node: str, known_peers: Mapping[str, Collection[str]]) -> set[str]:
    """Return the node's partition: the nodes that it is connected to by mutual listing, directly or transitively."""
    part = {node}
    new = {node}
    while new:
        new = {other for one in new for other in known_peers[one] if one in known_peers[other]} - part
        part |= new
    return part
