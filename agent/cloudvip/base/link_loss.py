# SPDX-License-Identifier: GPL-3.0-or-later
"""Predict what a node loses, and what it keeps, while some of its links are down."""

from typing import FrozenSet, Iterator, NamedTuple, Tuple

from cloudvip.base import process
from cloudvip.base.config import Config
from cloudvip.base.link_snapshot import LinkSnapshot
from cloudvip.base.netdev import LOOPBACK, Netdev, name_of


class LinkLoss(NamedTuple):
    """The effects of losing a link.

    cuts_heartbeat: whether the address at which the peers reach this node is on the link.
    cut_ports: the remote ports of the TCP connections over the link.
    intact_groups: the cluster's VIP groups that have no VIP on the link.
    keeps_network, keeps_default_route: whether another link has an IPv4 address, and a default route.
    """

    cuts_heartbeat: bool
    cut_ports: FrozenSet[int]
    intact_groups: FrozenSet[str]
    keeps_network: bool
    keeps_default_route: bool


def link_loss(config: Config, snapshot: LinkSnapshot, netdev: Netdev) -> LinkLoss:
    """Return the effects of losing the links of a snapshot. Raises NetdevError and ProcessError."""
    interfaces = netdev.read()
    lost = set(snapshot.links)
    others = [each for each in interfaces if each.carrier and each.name not in (LOOPBACK, *lost)]
    return LinkLoss(
        (config.site.get("addresses") or {}).get(config.node) in snapshot.addresses,
        frozenset(port for address, port in _connections() if address in snapshot.addresses),
        frozenset(
            name
            for name, group in config.groups.items()
            if lost.isdisjoint(name_of(interfaces, vip) for vip in group.vips)
        ),
        any(":" not in address for each in others for address in each.addresses),
        any(route.get("dev") not in lost for route in netdev.routes("-4", to="default")),
    )


def _connections() -> Iterator[Tuple[str, int]]:
    """Yield the local address and the remote port of each TCP connection, including those of the kernel."""
    shown = process.run(["ss", "--no-header", "--tcp", "--numeric", "state", "established"])
    for line in shown.decode("ascii", "replace").splitlines():
        # An end looks like 10.0.0.5%ens3:4711, [2001:db8::5]:3260 or [::ffff:10.0.0.5]:22.
        local, remote = line.split()[2:4]
        address = local.rpartition(":")[0].replace("[::ffff:", "").partition("%")[0].strip("[]")
        yield address, int(remote.rpartition(":")[2])
