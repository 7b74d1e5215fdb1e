# SPDX-License-Identifier: GPL-3.0-or-later
"""Check that the node's firewall accepts the cluster traffic from the other nodes.

A tracked connection survives the removal of its rule, so a closed port may go unnoticed until the next failover.
"""

import contextlib
from typing import Iterator

from cloudvip.base.findings import PLAYBOOK, Finding, defect
from cloudvip.base.packet_filter import Packet, Ruleset
from cloudvip.base.process import ProcessError
from cloudvip.engines.peers import peers
from cloudvip.report.doctor.node import ExaminedNode


def examine(node: ExaminedNode) -> Iterator[Finding]:
    """Report a defect for each kind of peer traffic that the firewall is certain to drop."""
    own = node.config.site.get("addresses", {}).get(node.config.node)
    packets = {
        Packet(interface.name, "", address, each["protocol"], each["port"]): f"{each['name']} from {name}"
        for each in node.config.file.values().get("peer_traffic", ())
        for interface in node.interfaces
        for address, name in peers(node.config).items()
        if own in interface.addresses and ":" not in address
    }
    # If the firewall rules cannot be read, report nothing.
    with contextlib.suppress(ProcessError):
        for packet, chain in Ruleset().dropped_packets(packets).items() if packets else ():
            remedy = f"if that chain is yours, open the ports of docs/installation.md there; otherwise {PLAYBOOK}"
            yield defect("firewall", f"{packets[packet]} is dropped by {chain}", remedy)
