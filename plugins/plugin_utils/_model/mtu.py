# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""Validate a VIP's key `mtu`, which is the MTU of its interface on every node."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING

from .._base.problems import Problems
from .._base.values import parse_int
from .._clouds.record import CloudRecord

if TYPE_CHECKING:
    from .ports import Port
    from .vips import VipEntry

# Below the minimum of IPv6, the kernel deletes all IPv6 addresses of the interface.
_SMALLEST = 1280


def read_mtu(value: object, label: str, cloud: CloudRecord, problems: Problems) -> int | None:
    """Return the MTU, or None if it is invalid."""
    mtu = parse_int(value, _SMALLEST, cloud.largest_mtu)
    if mtu is None:
        limits = f"from {_SMALLEST}, the minimum of IPv6, to {cloud.largest_mtu}, the maximum in {cloud.title}"
        problems.add(label, value, f"a number of bytes {limits}, such as 1500")
    return mtu


def check_mtus(
    vips: Sequence[VipEntry],
    bindings: Mapping[str, Mapping[str, Port]],
    ports: Mapping[str, Sequence[Port]],
    problems: Problems,
) -> None:
    """Refuse two MTUs for one interface, and an MTU for a node's first interface.

    An interface may drop frames above its MTU without telling the sender. A lower MTU on the first interface would hang
    the open connections of SSH and of an iSCSI boot volume, whose peers keep their segment size.
    """
    owners: dict[object, VipEntry] = {}
    for vip in (vip for vip in vips if vip.mtu and vip.state == "present"):
        bound = bindings.get(vip.name, {})
        if first := next((port for node, port in bound.items() if port == ports[node][0]), None):
            expectation = (
                f"no such key: {first.interface} is the nodes' primary interface, and a change could hang SSH and the "
                "cluster's own traffic. Set its MTU in the nodes' network configuration, which cloudvip leaves alone"
            )
            problems.add(f"{vip.label}.mtu", vip.raw["mtu"], expectation)
            continue
        # The new PODs of one subnet will share an interface.
        sharing = [owners.setdefault(key, vip) for key in bound.items() or filter(None, [vip.subnet_id])]
        if other := next((each for each in sharing if each.mtu != vip.mtu), None):
            expectation = f"{other.mtu} as for {other.name}, which is on the same interface"
            problems.add(f"{vip.label}.mtu", vip.raw["mtu"], expectation)
