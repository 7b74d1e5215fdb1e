# SPDX-License-Identifier: GPL-3.0-or-later
"""Routing rules that stop what our table has not marked, so that a router without the table forwards nothing.

They are only set while no copy of the table is held: on old kernels, and while the service is stopped.
"""

import json
from typing import Collection, Dict, List

from cloudvip.base.netdev import Ip, NetdevError

# A packet has it only while it is being routed, and only if it has no other mark.
MARK = "0x10000000"
_TABLE = "6999"
# systemd-networkd leaves alone what it believes to be the kernel's.
_RULE = "iif {} fwmark 0/0xffffffff lookup " + _TABLE + " priority 1 protocol kernel"
# The kernel checks reverse paths without the mark, and a blackhole would fail that check for marked packets too.
_DEAD_END, _BLACKHOLE = "default dev lo", "blackhole default"


def gated(ip: Ip) -> List[str]:
    """The interfaces that have such a rule. Raises NetdevError."""
    try:
        return [rule["iif"] for rule in json.loads(ip.ask("-json", "-4", "rule", "show")) if _is_ours(rule)]
    except (ValueError, KeyError, TypeError) as error:
        raise NetdevError(f"the output of ip is not understood: {error!r}") from error


def _is_ours(rule: Dict[str, object]) -> bool:
    return (rule["priority"], str(rule.get("table")), rule.get("fwmark")) in ((1, _TABLE, "0"), (1, _TABLE, "0x0"))


def put(ip: Ip, interfaces: Collection[str], has_table: bool = True) -> None:
    """Give these interfaces the rule, and no others. Raises NetdevError."""
    present = gated(ip)
    route = f"{_DEAD_END if has_table else _BLACKHOLE} table {_TABLE} protocol kernel"
    # The kernel does not tell of a route that is replaced by an equal one.
    lines = ["route replace " + route] if interfaces else []
    lines += ["rule add " + _RULE.format(name) for name in interfaces if name not in present]
    lines += ["rule delete " + _RULE.format(name) for name in present if name not in interfaces]
    if present and not interfaces:
        lines.append("route flush table " + _TABLE)
    problem = ip.batch(lines) if lines else ""
    if problem:
        raise NetdevError("the routing rules that guard SNAT and isolation cannot be set" + problem)
