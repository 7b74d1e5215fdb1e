# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""Check the addresses that a node's network configuration files set up at boot.

To keep VIPs off a standby, cloudvip stops the image's network tools from configuring any secondary address. That does
not remove a VIP from a file that already contains it.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence

# For each address, the paths of the node's network configuration files that set it up.
Files = Mapping[str, Sequence[str]]


def _is_generated(path: str) -> bool:
    return path.startswith("/run/") or "cloud-init" in path


def problems(node: str, files: Files, vips: Collection[str], others: Iterable[str]) -> Iterator[str]:
    """Yield an error for each VIP that a node would configure at boot, and each other address that it would lose."""
    for address in vips:
        for path in (path for path in files.get(address, ()) if path.startswith("/etc/")):
            yield (
                f"{path} on {node} configures the VIP {address}: expected it in no network file, or the node boots "
                "with the VIP while another node serves it. Remove the VIP from the file; no network reload is needed"
            )
    for address in others:
        if (paths := files.get(address)) and all(path.startswith("/run/") for path in paths):
            yield (
                f"{node} would lose its address {address} at the next boot: amazon-ec2-net-utils configures it, and "
                "must stop configuring secondary addresses because of the VIPs. Configure the address in a network "
                "file of your own"
            )


def warnings(node: str, files: Files, others: Iterable[str]) -> Iterator[str]:
    """Yield a warning if a node has non-VIP secondary addresses that only the image's network tools may configure."""
    if unsaved := [address for address in others if all(map(_is_generated, files.get(address, ())))]:
        yield (
            f"{node} has secondary addresses that are not VIPs: {', '.join(unsaved)}. cloud-init, nm-cloud-setup and "
            "amazon-ec2-net-utils no longer configure these. Put those that it needs into a network file of yours."
        )
