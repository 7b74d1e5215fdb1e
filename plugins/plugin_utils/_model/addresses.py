# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Parse the address and prefix length of a VIP, in any of the usual notations."""

from __future__ import annotations

import re
from collections.abc import Mapping
from ipaddress import IPv4Address, IPv4Network, IPv6Address, IPv6Network, ip_address
from typing import Any

from .._base.problems import Problems
from .._base.values import parse_int

Address = IPv4Address | IPv6Address
Network = IPv4Network | IPv6Network

# IP version -> the longest prefix length of a subnet, and the prefix length of a single address.
LONGEST_PREFIX = {4: 30, 6: 126}
_SINGLE = {4: 32, 6: 128}


def read_address(
    given: Mapping[str, Any], label: str, problems: Problems, may_be_single: bool = False
) -> tuple[Address | None, int | None]:
    """Return a VIP's address and prefix length. The length comes from the key `prefix` or from CIDR notation.

    :param may_be_single: whether to accept /32 or /128, for an address outside of any subnet
    """
    if "address" not in given:
        return None, None
    written = str(given["address"])
    host, slash, length = (part.strip() for part in written.partition("/"))
    address = _parse_address(host, given["address"], f"{label}.address", problems)
    if address is None:
        return None, None
    longest = (_SINGLE if may_be_single else LONGEST_PREFIX)[address.version]
    expectation = f"the prefix length of the address's subnet, 1 to {longest}"
    prefixes = []
    for key, value in (("address", length if slash else None), ("prefix", given.get("prefix"))):
        if value is not None:
            prefixes.append(_parse_prefix(value, address.version, longest))
            if prefixes[-1] is None:
                problems.add(f"{label}.{key}", given[key], expectation)
    if len(prefixes) == 2 and None not in prefixes and prefixes[0] != prefixes[1]:
        expectation = f"{prefixes[0]}, as its address {written} says{octal(prefixes[1], prefixes[0])}"
        problems.add(f"{label}.prefix", given["prefix"], expectation)
    return address, next(iter(prefixes), None)


def _parse_address(host: str, value: object, variable: str, problems: Problems) -> Address | None:
    try:
        address = ip_address(host.removeprefix("[").removesuffix("]"))
    except ValueError:
        expectation = "an IPv4 or IPv6 address, such as 192.0.2.50"
        plain = re.sub(r"\b0+(?=\d)", "", host)
        if re.fullmatch(r"\d+(\.\d+){3}", host) and plain != host:
            expectation = f"no leading zero, which some programs read as octal; write address: {plain}"
        elif isinstance(value, (int, float)):
            expectation += "; YAML has read this one as a number, so put it in quotes"
        problems.add(variable, value, expectation)
        return None
    if isinstance(address, IPv6Address) and address.scope_id:
        plain, _percent, scope = str(address).partition("%")
        problems.add(variable, value, f"an address alone; write address: {plain} and interface: {scope}")
        return None
    return address


def _parse_prefix(value: object, version: int, longest: int) -> int | None:
    """Return the prefix length from a number, a number after a slash, or a netmask."""
    if isinstance(value, str):
        value = value.removeprefix("/")
        if version == 4 and "." in value:
            try:
                value = IPv4Network(f"0.0.0.0/{value}").prefixlen
            except ValueError:
                return None
    return parse_int(value, 1, longest)


def octal(value: object, wanted: object) -> str:
    """Return a hint for an error message if `value` is `wanted` read as octal, as YAML does after a leading zero."""
    if re.fullmatch(r"[1-7][0-7]*", str(wanted)) and value == int(str(wanted), 8):
        return f"; with a leading zero, 0{wanted} is {value} for YAML"
    return ""
