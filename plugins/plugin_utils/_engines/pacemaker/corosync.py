# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""Read what the nodes of a corosync cluster know about each other, and find nodes that the others have removed."""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping, Sequence
from typing import NamedTuple

from ..._base.problems import RefusalError
from ..._base.values import whole


class Member(NamedTuple):
    """A node of a cluster, as corosync knows it."""

    name: str
    number: int
    address: str


def _member(source: str, node: Mapping[str, str]) -> Member:
    name, written = node.get("name", ""), node.get("nodeid", "0")
    number = whole(written, 0, 2**32 - 1)
    if number is None:
        raise RefusalError(f"{source} has nodeid {written!r} for {name}: expected a whole number of 32 bits")
    return Member(name, number, node.get("ring0_addr", ""))


def in_file(text: str) -> list[Member]:
    """Return the nodes that a ``corosync.conf`` names."""
    nodes = [
        dict(re.findall(r"^\s*(\w+):\s*(\S+)", node, re.MULTILINE)) for node in re.findall(r"node\s*{([^}]*)}", text)
    ]
    return [
        _member("corosync.conf", node)
        for node in nodes
        # The distribution's package starts a cluster of one node at 127.0.0.1, which nobody can join.
        if {"name", "nodeid"} <= node.keys() and not node.get("ring0_addr", "").startswith("127.")
    ]


def in_force(text: str) -> list[Member]:
    """Return the nodes that a running corosync counts.

    :param text: the output of ``corosync-cmapctl nodelist.``
    """
    nodes: dict[str, dict[str, str]] = {}
    for index, key, value in re.findall(r"^nodelist\.node\.(\d+)\.(\w+) .*= (.+)$", text, re.MULTILINE):
        nodes.setdefault(index, {})[key] = value
    return [_member("The running corosync", node) for node in nodes.values()]


def online(text: str) -> set[int]:
    """Return the ids of the nodes with which a running corosync is in touch.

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
    """Return the nodes that the others have removed from the cluster: they know nodes that do not know them.

    Nodes that know each other, directly or through others, belong together. If every such part was removed by another
    one, nobody can tell which one is right, and the result is empty.

    :param views: node -> the nodes that it knows as members of its cluster
    :param addresses: node -> its address, which identifies it, because names change
    """
    known = {node: {member.address for member in view} for node, view in views.items()}
    knows = {one: {other for other in views if addresses[other] in known[one]} for one in views}
    left: set[str] = set()
    for node in views:
        part = _part(node, knows)
        if any(one not in knows[other] for one in part for other in knows[one] - part):
            left |= part
    return [node for node in views if node in left] if len(left) < len(views) else []


def _part(node: str, knows: Mapping[str, Collection[str]]) -> set[str]:
    """Return a node and all nodes that belong together with it."""
    part, new = {node}, {node}
    while new:
        new = {other for one in new for other in knows[one] if one in knows[other]} - part
        part |= new
    return part
