# SPDX-License-Identifier: GPL-3.0-or-later
"""The routes to the networks behind the VIPs' subnets."""

import json
import re
from typing import Dict, Iterable, List, NamedTuple, Sequence, Set, Tuple

from cloudvip.base import process
from cloudvip.base.netdev import Interface, Ip, NetdevError, find
from cloudvip.core.router.settings import Routing

# Together they mark a route as ours. systemd-networkd leaves alone what it believes to be the kernel's.
_PROTOCOL, _METRIC = "kernel", 7000


class Route(NamedTuple):
    """A route of the main table. via: empty if the destination is on the link."""

    destination: str
    via: str
    interface: str

    def __str__(self) -> str:
        return f"{self.destination}{self.via and ' via ' + self.via} dev {self.interface}"


def wanted(routing: Routing, interfaces: Sequence[Interface]) -> Set[Route]:
    """Our routes, through the interfaces that are there."""
    return {
        Route(network.destination, network.via, interface.name)
        for subnet in routing.subnets
        for interface in filter(None, [find(interfaces, subnet.vip)])
        for network in subnet.networks
    }


def read(ip: Ip, ours: bool = True) -> Set[Route]:
    """Our routes in the kernel, or all others but the default route. Raises NetdevError."""
    # The main table of a router with BGP may have a million.
    only = ("protocol", _PROTOCOL) if ours else ()
    try:
        return {
            Route(
                route["dst"] + ("/32" if "/" not in route["dst"] else ""),
                route.get("gateway", ""),
                route.get("dev", "no interface"),
            )
            for route in json.loads(ip.ask("-json", "-4", "route", "show", *only))
            if route["dst"] != "default" and (route.get("metric") == _METRIC and "gateway" in route) is ours
        }
    except (ValueError, KeyError, TypeError, AttributeError) as error:
        raise NetdevError(f"the output of ip is not understood: {error!r}") from error


def commands(verb: str, routes: Iterable[Route]) -> List[str]:
    """The lines for `ip -batch`."""
    return [f"route {verb} {route} protocol {_PROTOCOL} metric {_METRIC}" for route in sorted(routes)]


def ways_out(questions: Iterable[str]) -> Dict[Tuple[str, str], str]:
    """Ask the kernel by which interface it would send packets, each given as for `ip route get`.

    Returns the interface by the destination and the source, and nothing for a packet that the kernel refuses.
    Raises ProcessError.
    """
    lines = "".join(f"route get {question}\n" for question in questions)
    said = process.attempt(["ip", "-force", "-batch", "-"], lines.encode("utf-8"), 10.0)[1] if lines else ""
    found = re.findall(r"^([\d.]+)(?: from (\S+))? .*?\bdev (\S+)", said, re.MULTILINE)
    return {(destination, source): interface for destination, source, interface in found}
