# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether the node's firewall lets in what the other nodes send.

A flow that the kernel tracks outlives its rule, so a closed port may only show in the next failover.
"""

import contextlib
from typing import Iterator

from cloudvip.base.findings import PLAYBOOK, Finding, defect
from cloudvip.base.packet_filter import Packet, lost
from cloudvip.base.process import ProcessError
from cloudvip.engines.peers import peers
from cloudvip.report.doctor.node import Node


def examine(node: Node) -> Iterator[Finding]:
    """What is dropped for certain."""
    own = node.config.site.get("addresses", {}).get(node.config.node)
    packets = {
        Packet(interface.name, "", address, each["protocol"], each["port"]): f"{each['name']} from {name}"
        for each in node.config.file.values().get("peer_traffic", ())
        for interface in node.interfaces
        for address, name in peers(node.config).items()
        if own in interface.addresses and ":" not in address
    }
    # Rules that cannot be read are not known to drop anything.
    with contextlib.suppress(ProcessError):
        for packet, chain in lost(packets).items() if packets else ():
            remedy = f"{PLAYBOOK}; with firewall_provider = none, or in a second firewall, open it yourself"
            yield defect("firewall", f"{packets[packet]} is dropped by {chain}", remedy)
