# SPDX-License-Identifier: GPL-3.0-or-later
"""The pieces of nft's syntax from which the router's table is made."""

import hashlib
from ipaddress import IPv4Address
from typing import Dict, Iterable, List, Sequence

from cloudvip.base.model import Vip
from cloudvip.base.netdev import Interface, name_of

# The lines of each part of the table. A base chain's key is its name; any other is like `chain NAME` or `limit NAME`.
Chains = Dict[str, List[str]]
ICMP_ERROR = "icmp type { destination-unreachable, time-exceeded }"
# The addresses of the packet that an ICMP error quotes.
QUOTED_SOURCE = "@th,160,32"
QUOTED_DESTINATION = "@th,192,32"


def interface_of(interfaces: Sequence[Interface], vip: Vip) -> str:
    return f'"{name_of(interfaces, vip)}"'


def set_of(elements: Iterable[str]) -> str:
    return "{ " + ", ".join(sorted(set(elements))) + " }"


def digest(value: object) -> str:
    return hashlib.sha256(repr(value).encode("utf-8")).hexdigest()[:16]


def requote(field: str, old: str, new: str) -> str:
    """Return the rule's end that moves an address which an ICMP error quotes from one network, or host, to another.

    old, new: their first addresses. nft does not update the ICMP checksum, so an unused field compensates for the
    difference. It can do so only once for each packet.
    """
    before = int(IPv4Address(old))
    after = int(IPv4Address(new))
    return f"@th,32,16 0 {field} set {field} ^ {before ^ after} @th,32,16 set {(before - after) % 0xFFFF}"
