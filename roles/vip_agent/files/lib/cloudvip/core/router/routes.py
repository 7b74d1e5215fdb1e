# SPDX-License-Identifier: GPL-3.0-or-later
"""The routes to the networks behind the VIPs' subnets."""

import json
import re
from typing import Any, Dict, Iterable, List, NamedTuple, Sequence, Set, Tuple

from cloudvip.base import process
from cloudvip.base.netdev import Interface, Ip, NetdevError, find
from cloudvip.core.router.settings import Routing

# Together they mark a route as ours. systemd-networkd leaves alone what it believes to be the kernel's.
_PROTOCOL, METRIC = "kernel", 7000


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


def ask(ip: Ip, *arguments: str) -> List[Dict[str, Any]]:
    """The IPv4 routes or rules that ip lists with these arguments. Raises NetdevError."""
    try:
        return [dict(entry) for entry in json.loads(ip.ask("-json", "-4", *arguments))]
    except (ValueError, TypeError) as error:
        raise NetdevError(f"the output of ip is not understood: {error!r}") from error


def is_ours(route: Dict[str, Any]) -> bool:
    """Whether a listed route is ours."""
    marks = route.get("protocol"), route.get("metric"), route.get("table")
    return marks == (_PROTOCOL, METRIC, None) and {"dst", "gateway", "dev"} <= set(route) and route["dst"] != "default"


def read(ip: Ip) -> Set[Route]:
    """Our routes in the kernel. Raises NetdevError."""
    # The main table of a router with BGP may have a million. ip omits the field by which it filters.
    return {
        Route(route["dst"] + ("/32" if "/" not in route["dst"] else ""), route["gateway"], route["dev"])
        for route in ask(ip, "route", "show", "protocol", _PROTOCOL)
        if is_ours(dict(route, protocol=_PROTOCOL))
    }


def commands(verb: str, routes: Iterable[Route]) -> List[str]:
    """The lines for `ip -batch`."""
    return [f"route {verb} {route} protocol {_PROTOCOL} metric {METRIC}" for route in sorted(routes)]


def ways_out(questions: Iterable[str]) -> Dict[Tuple[str, str], str]:
    """Ask the kernel by which interface it would send packets, each given as for `ip route get`.

    Returns the interface by the destination and the source, and nothing for a packet that the kernel refuses.
    Raises ProcessError.
    """
    lines = "".join(f"route get {question}\n" for question in questions)
    status, said = process.attempt(["ip", "-force", "-batch", "-"], lines.encode("utf-8"), 10.0) if lines else (0, "")
    # ip names each line that the kernel has refused. Any other failure is no answer.
    if status < 0 or (status and "Command failed" not in said) or "Cannot allocate memory" in said:
        raise process.ProcessError(f"ip route get failed with status {status}: {said.strip()[-200:]}")
    found = re.findall(r"^([\d.]+)(?: from (\S+))? .*?\bdev (\S+)", said, re.MULTILINE)
    return {(destination, source): interface for destination, source, interface in found}
