# SPDX-License-Identifier: GPL-3.0-or-later
"""Upgrade from version 0.3.0, which protects the nftables table with a process-owned copy or with routing rules."""

from typing import List

from cloudvip.base.netdev import Ip, NetdevError
from cloudvip.base.state import State

_TABLE = "6999"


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
