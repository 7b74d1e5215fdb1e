# SPDX-License-Identifier: GPL-3.0-or-later
"""Sets of TCP or UDP ports as integers, in which bit N stands for port N. One pass over a firewall judges all ports."""

import functools
from typing import Any, Iterable, List, Tuple

ALL = (1 << 65536) - 1
# The source ports that clients choose.
UNPRIVILEGED = ALL >> 1024 << 1024


def parse(value: Any) -> int:
    """Parse a port, a range or a set in the syntax of iptables, nft or the inventory. Raises ValueError."""
    if not isinstance(value, dict):
        return _range(str(value))
    if "range" in value:
        return _range("-".join(map(str, value["range"])))
    if "set" not in value:
        raise ValueError(f"{value!r} is no set of ports")
    return union(map(parse, value["set"]))


@functools.lru_cache(maxsize=256)
def _range(text: str) -> int:
    ends = text.replace(":", "-").split("-")
    first, last = int(ends[0]), int(ends[-1])
    if not first <= last <= 65535:
        raise ValueError(f"{text} is no range of ports")
    return (1 << last + 1) - (1 << first)


def union(sets: Iterable[int]) -> int:
    return functools.reduce(int.__or__, sets, 0)


def ranges(ports: int) -> List[Tuple[int, int]]:
    """Return the first and the last port of each range in a set, without port 0."""
    ports &= ~1
    edges, found = ports ^ ports << 1, []
    while edges:
        found.append(edges.bit_length() - 1)
        edges ^= 1 << found[-1]
    found.reverse()
    return [(first, end - 1) for first, end in zip(found[::2], found[1::2])]
