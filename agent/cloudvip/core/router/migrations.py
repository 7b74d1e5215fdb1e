# SPDX-License-Identifier: GPL-3.0-or-later
"""Take over what earlier releases have left in a router's kernel, whose objects cannot carry a format's number.

Version 0.3.0 protects the nftables table with a process-owned copy or with routing rules. The `unreachable` routes of
0.8.0 have the metric by which a route map announces the networks.
"""

from typing import List, Set

from cloudvip.base.netdev import Entry, Ip, NetdevError
from cloudvip.base.state import State
from cloudvip.core.router import routes

_TABLE = "6999"
_LAST_RESORT = ("kernel", (255 << 24) + routes.METRIC)


def is_service_running(state: State) -> bool:
    """Return whether version 0.3.0 still holds its table copy, which would clear the gate's marks. Raises OSError."""
    return state.is_locked("router-copy.")


def remove_rules(ip: Ip) -> List[str]:
    """Delete the routing rules and routing table of version 0.3.0, and return the commands. Raises NetdevError."""
    lines = [
        f"rule delete iif {rule['iif']} fwmark 0/0xffffffff lookup {_TABLE} priority 1"
        for rule in ip.entries("-4", "rule", "show")
        if (rule.get("priority"), str(rule.get("table"))) == (1, _TABLE) and rule.get("fwmark") in ("0", "0x0")
    ]
    problem = ip.batch([*lines, "route flush table " + _TABLE]) if lines else ""
    if problem:
        raise NetdevError("the routing rules of an earlier version cannot be deleted" + problem)
    return ["ip " + line for line in lines]


def is_last_resort(route: Entry) -> bool:
    """Return whether a route from `ip -json route` is an `unreachable` route of 0.8.0."""
    return routes.is_ours(route, _LAST_RESORT)


def route_removal(ip: Ip, forwarded: Set[routes.StaticRoute]) -> List[str]:
    """Return the `ip -batch` lines that delete the `unreachable` routes of 0.8.0. Raises NetdevError."""
    lines = routes.commands("delete", routes.read(ip, _LAST_RESORT, _LAST_RESORT), _LAST_RESORT)
    if not lines:
        return []
    # FRR keeps one kernel route for each metric, so it has taken the deleted routes for the announced ones.
    for verb in ("delete", "append"):
        lines += routes.commands(verb, forwarded, routes.ANNOUNCED)
    return lines
