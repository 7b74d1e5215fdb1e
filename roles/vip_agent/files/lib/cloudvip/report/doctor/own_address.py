# SPDX-License-Identifier: GPL-3.0-or-later
"""Report a node whose own address has changed."""

from typing import Iterator, Optional

from cloudvip.base.findings import Finding, Level
from cloudvip.core.address import ADDRESS, LostAddress, lost_address
from cloudvip.report.doctor.node import Node


def changed(node: Node) -> Optional[LostAddress]:
    """Return the change, if another address has replaced the node's own. `links` reports one that is only missing."""
    lost = lost_address(node.config, node.interfaces)
    return lost if lost and lost.new else None


def examine(node: Node) -> Iterator[Finding]:
    """Name both addresses, and the two ways out."""
    lost = changed(node)
    if lost:
        remedy = (
            f"give {lost.interface} the address {lost.old} back, and the node returns by itself; or put {lost.new} "
            "into the inventory and run site.yml: docs/operations.md, 'Change the address of a node'"
        )
        yield Finding(Level.FAILURE, ADDRESS, f"{lost}, so it does not hear the other nodes", remedy, kind=ADDRESS)
