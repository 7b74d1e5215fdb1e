# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the policies of the user's policy-based IPsec tunnels."""

import re
from ipaddress import IPv4Address, IPv4Network
from typing import List, NamedTuple, Sequence

from cloudvip.base.netdev import Ip
from cloudvip.core.router import gate

_OUTBOUND = re.compile(r"^src (\S+) dst (\S+) \\\s+dir out (?:action \w+ )?priority (\d+)(.*)", re.MULTILINE)


class IpsecPolicy(NamedTuple):
    """An outbound policy for all traffic between two networks. One that does not encrypt is an exception to others."""

    priority: int
    source: IPv4Network
    destination: IPv4Network
    encrypts: bool


def read(ip: Ip) -> List[IpsecPolicy]:
    """Return the policies that select by addresses alone, in the order of precedence. Raises NetdevError."""
    return sorted(
        IpsecPolicy(int(priority), IPv4Network(source, False), IPv4Network(destination, False), "tmpl" in rest)
        for source, destination, priority, rest in _OUTBOUND.findall(gate.listing(ip))
        if "mark" not in rest and "if_id" not in rest
    )


def is_encrypted(policies: Sequence[IpsecPolicy], source: IPv4Address, destination: IPv4Address) -> bool:
    """Return whether the first matching policy sends these packets into a tunnel."""
    return next(
        (each.encrypts for each in policies if source in each.source and destination in each.destination), False
    )
