# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Check the VIPs' keys `mtu` against the nodes' interfaces."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from .._base.problems import Problems
from .cluster_interface import own_use
from .ports import Port
from .vips import VipEntry


def check_mtus(
    vips: Sequence[VipEntry],
    bindings: Mapping[str, Mapping[str, Port]],
    ports: Mapping[str, Sequence[Port]],
    talking: Mapping[str, Port],
    problems: Problems,
) -> None:
    """Refuse two MTUs for one interface, and an MTU for a node's first interface or the one in `talking`.

    An interface may drop frames above its MTU without telling the sender. A lower MTU on the first interface would hang
    the open connections of SSH and of an iSCSI boot volume, whose peers keep their segment size.
    """
    owners: dict[object, VipEntry] = {}
    for vip in (vip for vip in vips if vip.mtu and vip.state == "present"):
        bound = bindings.get(vip.name, {})
        if use := own_use(bound, ports, talking):
            expectation = (
                f"no such key: {use}, and a change could hang SSH and the cluster's own traffic. Set its MTU in the "
                "nodes' network configuration, which cloudvip leaves alone"
            )
            problems.add(f"{vip.label}.mtu", vip.raw["mtu"], expectation)
            continue
        # The new PODs of one subnet will share an interface.
        sharing = [owners.setdefault(key, vip) for key in bound.items() or filter(None, [vip.subnet_id])]
        if other := next((each for each in sharing if each.mtu != vip.mtu), None):
            expectation = f"{other.mtu} as for {other.name}, which is on the same interface"
            problems.add(f"{vip.label}.mtu", vip.raw["mtu"], expectation)
