# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""Judge the addresses that a node configures at boot.

The settings that keep VIPs off a standby keep the image's tools from configuring any secondary address. They do not
change a file that has a VIP already.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence

# The network files of a node that configure each address.
Files = Mapping[str, Sequence[str]]


def _is_generated(path: str) -> bool:
    return path.startswith("/run/") or "cloud-init" in path


def problems(node: str, files: Files, vips: Collection[str], others: Iterable[str]) -> Iterator[str]:
    """Yield the VIPs with which a node would boot, and the other secondary addresses that it would lose."""
    for address in vips:
        for path in (path for path in files.get(address, ()) if path.startswith("/etc/")):
            yield (
                f"{path} on {node} configures the VIP {address}: expected it in no network file, or the node boots "
                "with it while another one serves it. Take it out of the file; you need not apply that"
            )
    for address in others:
        if (paths := files.get(address)) and all(path.startswith("/run/") for path in paths):
            yield (
                f"{node} would lose its address {address} at the next boot: amazon-ec2-net-utils configures it, and "
                "has to be kept from that because of the VIPs. Configure the address in a network file of your own"
            )


def warnings(node: str, files: Files, others: Iterable[str]) -> Iterator[str]:
    """Yield a warning if secondary addresses that are no VIPs may depend on the image's tools."""
    if unsaved := [address for address in others if all(map(_is_generated, files.get(address, ())))]:
        yield (
            f"{node} has secondary addresses that are no VIPs: {', '.join(unsaved)}. cloud-init, nm-cloud-setup and "
            "amazon-ec2-net-utils no longer configure these. Put those that it needs into a network file of yours."
        )
