# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Find the VIP groups of routers whose requests and answers would pass different nodes when the groups are apart."""

from __future__ import annotations

from collections.abc import Hashable, Iterator, Mapping, Sequence
from ipaddress import IPv4Network
from typing import cast

from .._base.types import Model
from .vips import VipEntry

DOCS = "docs/routers.md#routers-that-share-the-load"


def split_paths_of(vips: Sequence[VipEntry], sides: Mapping[str, Hashable], first: Hashable) -> Model:
    """Return the model's keys with a refusal for each such group.

    `build` accepts the inventory, so that the cluster can still be examined and torn down. Without SNAT and filters,
    two routers can each forward one direction, unless their firewall drops the answers to unknown connections.

    :param vips: the present IPv4 VIPs
    :param sides: the interface of each VIP, by the VIP's name
    :param first: the nodes' first interface
    """
    if len({vip.group for vip in vips}) < 2:
        return {}
    layout = _Layout(vips, sides, first)
    found: dict[str, list[str]] = {}
    for pod in layout.pods:
        if entrance := layout.entrance_in_other_group(pod):
            is_broken = {sides[pod.name], sides[entrance.name]} & layout.stateful
            found.setdefault("split_paths" if is_broken else "asymmetric_paths", []).append(_split(pod, entrance))
    for vip, snat in layout.with_snat_of_other_group():
        found.setdefault("split_paths", []).append(
            f"{vip.label}.group = '{vip.group}': expected '{snat.group}', because all that is forwarded into its "
            f"subnet gets the source {snat.name}, whose answers reach the holder of that group. Give them one group, "
            f"or do without snat on {snat.name}. See {DOCS}"
        )
    return cast("Model", found)


def _split(pod: VipEntry, entrance: VipEntry) -> str:
    return (
        f"{pod.label}.group = '{pod.group}': expected the group through which its traffic enters the routers. That is "
        f"VIP {entrance.name} of group '{entrance.group}', so with the groups on different nodes, requests and answers "
        f"pass different routers and get lost. Give both one group; or, to share the load, let group '{pod.group}' "
        f"have a VIP in the subnet of {entrance.name}, and lead the routes for {pod.name}'s networks there. See {DOCS}"
    )


class _Layout:
    """The interfaces on which each VIP group has VIPs, and what the routers do there."""

    def __init__(self, vips: Sequence[VipEntry], sides: Mapping[str, Hashable], first: Hashable) -> None:
        self._vips = vips
        self._sides = sides
        self._of_group: dict[str, set[Hashable]] = {}
        for vip in vips:
            self._of_group.setdefault(vip.group, set()).add(sides[vip.name])
        self._routed = {v.group for v in vips if v.routes or any(v.router_settings) or len(self._of_group[v.group]) > 1}
        self._isolated = {sides[vip.name] for vip in vips if vip.router_settings.isolated}
        self.stateful = {sides[vip.name] for vip in vips if vip.router_settings.is_stateful}
        # A VIP with only SNAT on the first interface is a NAT gateway, whose packets leave where they have entered.
        declared = (
            v for v in vips if any(v.router_settings) and (v.router_settings.networks or sides[v.name] != first)
        )
        names = {vip.name for vip in declared}
        self.pods = [vip for vip in vips if (vip.subnet_id or vip.name in names) and not _is_one_armed(vip)]
        self._next_hops: dict[IPv4Network, list[VipEntry]] = {}
        of_pods = {sides[vip.name] for vip in self.pods}
        for vip in (vip for vip in vips if sides[vip.name] not in of_pods):
            for route in (route for route in vip.routes if route.destination.prefixlen):
                self._next_hops.setdefault(route.destination, []).append(vip)
        self._lengths = sorted({each.prefixlen for each in self._next_hops}, reverse=True)

    def entrance_in_other_group(self, pod: VipEntry) -> VipEntry | None:
        """Return the VIP by which traffic for a POD arrives, if its group has no VIP in that POD."""
        side = self._sides[pod.name]
        for network in pod.router_settings.networks:
            hops = self._led_to(network.known_as)
            if hops and not any(side in self._of_group[each.group] for each in hops):
                return hops[0]
        # Terraform may have the routes. But a group that has no other way out needs another group's.
        reached = [
            vip
            for vip in self._vips
            if (other := self._sides[vip.name]) != side and not {side, other} <= self._isolated
        ]
        if any(side in self._of_group[vip.group] for vip in reached):
            return None
        routing = (vip for vip in reached if vip.group in self._routed or side in self._isolated)
        return min(routing, key=lambda vip: any(vip.router_settings), default=None)

    def _led_to(self, network: IPv4Network) -> Sequence[VipEntry]:
        """Return the VIPs that have the most specific of the cloud's routes for a network."""
        wider = (network.supernet(new_prefix=length) for length in self._lengths if length <= network.prefixlen)
        return next(filter(None, map(self._next_hops.get, wider)), ())

    def with_snat_of_other_group(self) -> Iterator[tuple[VipEntry, VipEntry]]:
        """Yield each VIP of a group with PODs on whose interface another such group has SNAT, with that other VIP."""
        groups = {pod.group for pod in self.pods}
        vips = [vip for vip in self._vips if vip.group in groups]
        translating = {self._sides[vip.name]: vip for vip in vips if vip.router_settings.snat}
        for vip in vips:
            if (snat := translating.get(self._sides[vip.name])) and snat.group != vip.group:
                yield vip, snat


def _is_one_armed(vip: VipEntry) -> bool:
    """Return whether the cloud leads one of a VIP's networks to the VIP itself, so that one interface is enough."""
    own = {network.known_as for network in vip.router_settings.networks}
    return not vip.router_settings.isolated and any(route.destination in own for route in vip.routes)
