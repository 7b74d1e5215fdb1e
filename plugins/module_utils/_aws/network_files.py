# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Check the addresses that a node's network configuration files set up at boot.

To keep VIPs off a standby, cloudvip stops the image's network tools from configuring any secondary address. That does
not remove a VIP from a file that already contains it.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence

# For each address, the paths of the node's network configuration files that set it up, and perhaps "nm-cloud-setup".
Files = Mapping[str, Sequence[str]]


def _stopped_tool(path: str, is_only_interface: bool) -> str:
    """Return the image's tool to which an entry of `Files` belongs, if cloudvip stops that tool. Otherwise ""."""
    if "cloud-init" in path:
        return "cloud-init" if is_only_interface else ""
    if path.startswith("/run/"):
        return "amazon-ec2-net-utils"
    return "" if path.startswith("/") else path


def problems(
    node: str, files: Files, vips: Collection[str], others: Iterable[str], is_only_interface: bool
) -> Iterator[str]:
    """Yield an error for each VIP that a node would configure at boot, and each other address that it would lose."""
    for address in vips:
        for path in (path for path in files.get(address, ()) if path.startswith("/etc/")):
            yield (
                f"{path} on {node} configures the VIP {address}: expected it in no network file, or the node boots "
                "with the VIP while another node serves it. Remove the VIP from the file; no network reload is needed"
            )
    for address in others:
        tools = [_stopped_tool(path, is_only_interface) for path in files.get(address, ())]
        if tools and all(tools):
            yield (
                f"{node} would lose its address {address} at the next boot: {tools[0]} configures it, and must stop "
                "configuring secondary addresses because of the VIPs. Configure the address in a network file of your "
                "own. If the node does not need the address, unassign it from the network interface"
            )
