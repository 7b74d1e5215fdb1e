# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Refuse changes of the members and of the quorum device that need two runs.

corosync drops a leaving node at once only if nothing else changes. A new node or device first needs packages, keys
and open ports, and for those minutes the remaining nodes have no vote to spare. A device that changes together with
the members has no vote until its daemons have restarted.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping

from . import corosync

_DEVICE = re.compile(r"^quorum\.device\.net\.host .*= (.+)$", re.MULTILINE)


def refusals(running: Collection[str], addresses: Mapping[str, str], device: str) -> Iterator[str]:
    """Yield a refusal, with the steps to take instead, if one run would make several changes of members or device.

    :param running: the settings of each member's corosync, as corosync-cmapctl prints them
    :param addresses: node -> its address, for the nodes that the cluster is to have
    :param device: the address of the wanted quorum device, if any
    """
    members = {node for text in running for node in corosync.running_members(text)}
    online = {number for text in running for number in corosync.online(text)}
    known = {node.name for node in members}
    up = {node.name for node in members if node.number in online}
    # Allow it if at most half of the nodes are up: such a cluster cannot fail over anyway, and the state between two
    # runs would cost it the quorum.
    if len(up) <= len(known) // 2:
        return
    # A node that keeps its name or its address stays the same node.
    staying = {node for node in members if node.name in addresses or node.address in addresses.values()}
    removed = sorted(known - {node.name for node in staying})
    added = [name for name, at in addresses.items() if not any(name == n.name or at == n.address for n in staying)]
    removal = [f"remove {', '.join(removed)} with playbooks/remove_node.yml"] if removed else []
    addition = [f"add {', '.join(added)} to hosts.yml, and run site.yml"] if added else []
    steps = [*addition, *removal] if up.intersection(removed) else [*removal, *addition]
    devices = {host for text in running for host in _DEVICE.findall(text)}
    # A quorum device needs an even number of nodes, and the number is odd between a removal and an addition.
    if devices and (not device or len(steps) > 1):
        steps.insert(0, "delete cloudvip_quorum_device, and run site.yml with the present nodes")
        devices = set()
    if device and device not in devices:
        steps.append("set cloudvip_quorum_device, and run site.yml")
    if len(steps) > 1:
        yield (
            "The inventory changes too much for one run: the cluster could not fail over meanwhile. Nothing was "
            "touched. Make one change at a time, in this order:"
            + "".join(f"\n{number}. {step}" for number, step in enumerate(steps, 1))
        )
