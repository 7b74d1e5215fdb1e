# SPDX-License-Identifier: GPL-3.0-or-later
"""Report a node whose own address has changed."""

from typing import Iterator, Optional

from cloudvip.base.findings import Finding, Level
from cloudvip.core.address import ADDRESS, LostAddress, lost_address
from cloudvip.report.doctor.node import ExaminedNode


def changed(node: ExaminedNode) -> Optional[LostAddress]:
    """Return the node's old and new address if its own address was replaced. links.py reports one that is only gone."""
    lost = lost_address(node.config, node.interfaces)
    return lost if lost and lost.new else None


def examine(node: ExaminedNode) -> Iterator[Finding]:
    """Report a changed node address as a failure. The remedy is to restore it or to update the inventory."""
    lost = changed(node)
    if lost:
        remedy = (
            f"give {lost.interface} the address {lost.old} back, and the node returns by itself; or put {lost.new} "
            "into the inventory and run site.yml: docs/operations.md, 'Change the address of a node'"
        )
        if lost.may_be_clone:
            # The original may still have the old address.
            remedy = (
                f"put {lost.new} into the inventory, as a new node or in place of one that is off, and run site.yml: "
                f"docs/operations.md, 'Clone a node'. If this is {node.config.node} itself, see 'Change the address "
                "of a node'"
            )
        yield Finding(Level.FAILURE, ADDRESS, f"{lost}, so it does not hear the other nodes", remedy, kind=ADDRESS)
