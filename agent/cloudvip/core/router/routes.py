# SPDX-License-Identifier: GPL-3.0-or-later
"""The static routes to the networks that are reached through the VIPs' subnets."""

import re
from typing import Dict, Iterable, List, NamedTuple, Sequence, Set, Tuple

from cloudvip.base import process
from cloudvip.base.netdev import Entry, Interface, Ip, find
from cloudvip.core.router.settings import Routing

METRIC = 7000
# Each network has two routes, and a protocol and a metric together identify them as cloudvip's. The first one carries
# the traffic: systemd-networkd never deletes `proto kernel` routes. FRR before 10.2 ignores those, so the second one is
# there to be announced. FRR takes a metric's top byte as the distance; with 254, the route displaces none of FRR's own.
FORWARDING = ("kernel", METRIC)
ANNOUNCED = ("static", (254 << 24) + METRIC)
# The routes through an interface vanish with it, and their packets would follow the default route, past isolation and
# SNAT. So each network and subnet always has an `unreachable` route too, which loses to every other. FRR selects it
# even at the distance 255, so its metric is not the one by which a route map announces the networks.
LAST_RESORT = ("kernel", (255 << 24) + METRIC + 1)


class StaticRoute(NamedTuple):
    """A route of the main table. via: empty if the destination is on the link, or without `interface` unreachable."""

    destination: str
    via: str
    interface: str

    def __str__(self) -> str:
        if not self.interface:
            return "unreachable " + self.destination
        return f"{self.destination}{self.via and ' via ' + self.via} dev {self.interface}"


def wanted(routing: Routing, interfaces: Sequence[Interface]) -> Set[StaticRoute]:
    """Return the configured routes, except those whose interface does not exist."""
    return {
        StaticRoute(network.known_as, network.via, interface.name)
        for subnet in routing.subnets
        for interface in filter(None, [find(interfaces, subnet.vip)])
        for network in subnet.networks
    }


def unreachable(routing: Routing) -> Set[StaticRoute]:
    """Return the routes of the kind LAST_RESORT."""
    networks = (network.known_as for network in routing.networks)
    return {StaticRoute(destination, "", "") for destination in (*routing.attached, *networks)}


def is_ours(route: Entry, last_resort: Tuple[str, int] = LAST_RESORT) -> bool:
    """Return whether cloudvip has created this route from `ip -json route`, judging by its protocol and metric."""
    is_unreachable = route.get("type") == "unreachable"
    kinds = (last_resort,) if is_unreachable else (FORWARDING, ANNOUNCED) * ("gateway" in route)
    return (route.get("protocol"), route.get("metric")) in kinds and "table" not in route and route["dst"] != "default"


def read(ip: Ip, kind: Tuple[str, int] = FORWARDING, last_resort: Tuple[str, int] = LAST_RESORT) -> Set[StaticRoute]:
    """Return cloudvip's routes of one kind that are in the kernel. Raises NetdevError."""
    return {
        StaticRoute(
            route["dst"] + ("/32" if "/" not in route["dst"] else ""), route.get("gateway", ""), route.get("dev", "")
        )
        for route in ip.routes("-4", protocol=kind[0], metric=kind[1])
        if is_ours(route, last_resort)
    }


def commands(verb: str, routes: Iterable[StaticRoute], kind: Tuple[str, int]) -> List[str]:
    """Return the `ip -batch` lines that apply `verb`, such as append or delete, to the routes."""
    return [f"route {verb} {route} protocol {kind[0]} metric {kind[1]}" for route in sorted(routes)]


def outgoing_interfaces(lookups: Iterable[str]) -> Dict[Tuple[str, str], str]:
    """Look up outgoing interfaces with `ip route get`. Each question holds the arguments of one lookup.

    Return the interface by destination and source. Unroutable packets are left out. Raises ProcessError.
    """
    lines = "".join(f"route get {lookup}\n" for lookup in lookups)
    status, output = (
        process.run_unchecked(["ip", "-force", "-batch", "-"], lines.encode("utf-8"), 10.0) if lines else (0, "")
    )
    # ip prints "Command failed" for each unroutable packet. Any other failure means that the result is unknown.
    if status < 0 or (status and "Command failed" not in output) or "Cannot allocate memory" in output:
        raise process.ProcessError(f"ip route get failed with status {status}: {output.strip()[-200:]}")
    found = re.findall(r"^([\d.]+)(?: from (\S+))? .*?\bdev (\S+)", output, re.MULTILINE)
    return {(destination, source): interface for destination, source, interface in found}
