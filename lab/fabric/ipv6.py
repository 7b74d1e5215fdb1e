# SPDX-License-Identifier: GPL-3.0-or-later
"""IPv6 forwarding in the emulated network.

Each address gets a route and a neighbour entry on the link of its own VNIC, and an NDP proxy entry on the other links.
"""

from __future__ import annotations

import subprocess
from collections.abc import Collection
from ipaddress import IPv6Address
from typing import NamedTuple

from lab.fabric.plan import port_name
from lab.fabric.view import View

GATEWAY = "fe80::1"


class Entry(NamedTuple):
    """An IPv6 address, route or neighbour entry on a link. For a route to a VIP, `moves` is that VIP's OCID."""

    kind: str
    words: str
    device: str
    moves: str = ""

    def line(self, verb: str) -> str:
        return f"{self.kind} {verb} {self.words} dev {self.device}"


def entries(view: View, up: Collection[str]) -> set[Entry]:
    """Return the IPv6 addresses, routes and neighbour entries that the network needs on the links that are up."""
    prefixes = {subnet.name: subnet.ipv6 for subnet in view.subnets}
    ports = {port.vnic_id: port for port in view.ports if prefixes[port.subnet]}
    owners = [(port.ipv6, port, "") for port in ports.values() if port.ipv6]
    placed = (f for f in view.floatings if isinstance(f.address, IPv6Address) and f.vnic_id in ports)
    found = set()
    everybody = [*owners, *((f.address, ports[str(f.vnic_id)], f.private_ip_id) for f in placed)]
    for port in ports.values():
        device = port_name(port.instance, port.interface)
        if device not in up:
            continue
        found.add(Entry("address", f"{GATEWAY}/64 nodad", device))
        for address, owner, ocid in everybody:
            if owner is port:
                found.add(Entry("neighbour", f"{address} lladdr {port.mac} nud permanent", device))
                found.add(Entry("route", f"{address}/128", device, ocid))
            elif owner.subnet == port.subnet:
                found.add(Entry("neighbour", f"proxy {address}", device))
    return found


def change(present: set[Entry], wanted: set[Entry]) -> None:
    """Apply the difference between two sets of entries, adding before deleting so that no packet is lost.

    Errors are ignored, because an entry may have been replaced or have vanished with its link.
    """
    lines = [entry.line("replace") for entry in sorted(wanted - present)]
    lines += [entry.line("delete") for entry in sorted(present - wanted)]
    if lines:
        command = ["ip", "-6", "-force", "-batch", "-"]
        subprocess.run(command, input="\n".join(lines) + "\n", text=True, capture_output=True, check=False)
