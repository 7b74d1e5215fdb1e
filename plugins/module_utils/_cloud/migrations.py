# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Read the objects that releases up to 0.2.0 have made in the clouds, format 1, as if they had today's marks.

A cloud's tags are too scarce for a number: an object has format 2 if it has the ownership mark. The functions take
plain values, so that the modules of one cloud need no code of another.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from typing import Any

from .._peers import is_peer_rule
from .ownership import Mark

# OpenStack: tag on a VIP's port or a security group. It means that tags on the nodes' ports record which address pairs
# or memberships the cluster added.
NODES_TAGGED = "cloudvip-nodes=tagged"


def joined(mark: Mark | None, members: Sequence[str]) -> list[str]:
    """Return the members that a cluster added to a security group whose mark lists none.

    Format 1 evicted all others, so every member of a group that the cluster created counts.
    """
    return list(members) if mark and mark.is_made else []


def oci_group_mark(cluster: str, name: str, rules: Iterable[Mapping[str, Any]]) -> Mark | None:
    """Return the mark of an untagged network security group: ours has the default name and our rules."""
    return Mark(cluster, is_made=True) if name == f"cloudvip-{cluster}" and any(map(is_peer_rule, rules)) else None


def oci_vnic_mark(cluster: str, name: str, subnet_id: str, is_primary: bool) -> Mark | None:
    """Return the mark of an untagged VNIC: that of a POD has a name that ends like its subnet's OCID."""
    return Mark(cluster, is_made=True) if name == f"{cluster}-{subnet_id[-8:]}" and not is_primary else None


def is_oci_route(description: str, vip_name: str | None) -> bool:
    """Return whether an unmarked route rule may be ours. Format 1 describes it by its next hop's display name."""
    return description == vip_name


def oci_route_note(rule: str, address: str) -> str:
    """Return the note about such a rule that the inventory lacks. Users write that description too, so it stays."""
    return (
        f"The inventory lacks {rule}, which leads to VIP {address} and may be from an older version. If nobody needs "
        "it, delete it. Otherwise add it to the VIP's routes, or give it another description."
    )


def aws_anchors(tags: Mapping[str, str], prefix: str) -> Iterator[tuple[str, str, str]]:
    """Yield the key, interface ID and anchor of each anchor tag on an Elastic IP. Today, the interface has the tag."""
    return ((key, key.removeprefix(prefix), anchor) for key, anchor in tags.items() if key.startswith(prefix))


def aws_members(recorded: Collection[str], holders: Iterable[str]) -> Collection[str]:
    """Return a cluster's instances. Format 1 may have recorded none, and then the VIPs' holders are all that shows."""
    return recorded or set(holders)


def lacks_port_tags(tags: Collection[str]) -> bool:
    """Return whether a Neutron object has format 1, whose nodes show only by their address pairs and memberships."""
    return NODES_TAGGED not in tags
