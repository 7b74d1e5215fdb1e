# SPDX-License-Identifier: GPL-3.0-or-later
"""Collect the addresses and ports that other people's rules name. They are only worth a try, and decide nothing.

A firewall treats two ports alike unless it names one of them or one between them, and the same holds for addresses.
"""

import contextlib
import ipaddress
import re
import struct
from typing import Iterator, List, NamedTuple, Sequence

from cloudvip.base.netcopy.messages import as_number, values
from cloudvip.base.netcopy.sets import NftSet, fields_of
from cloudvip.base.netcopy.snapshot import Snapshot
from cloudvip.base.netcopy.tables import Expression

_NETWORK_HEADER = 1
_TRANSPORT_HEADER = 2
# The lengths of the addresses in the headers of IPv4 and IPv6, by their offsets.
_ADDRESS_AT = {12: 4, 16: 4, 8: 16, 24: 16}
# The keys of `ct` for ports and addresses.
_OF_CONNECTION = (8, 9, 11, 12, 19, 20, 21, 22)
# The lengths of nft's types ipv4_addr, ipv6_addr and inet_service.
_WANTED_TYPES = {7: 4, 8: 16, 13: 2}


class Constants(NamedTuple):
    """addresses: packed; of a network, the first one."""

    addresses: List[bytes]
    ports: List[int]


def constants_of(snapshot: Snapshot) -> Constants:
    """Return what a completed snapshot names."""
    found = set(_of_text(" ".join(snapshot.legacy.values())))
    found.update(key for each in snapshot.ipsets for key in each.named())
    for table in snapshot.foreign_tables:
        found.update(value for rule in table.rules for value in of_rule(rule.expressions))
        found.update(value for each in table.sets for value in of_set(each))
    addresses = sorted(each for each in found if len(each) in (4, 16))
    return Constants(addresses, sorted(as_number(each) for each in found if len(each) == 2 and any(each)))


def of_rule(expressions: Sequence[Expression]) -> Iterator[bytes]:
    """Yield the packed addresses and ports that a rule names, except for those in its sets."""
    load = Expression("", b"")
    for expression in expressions:
        found = values(expression.data)
        if expression.name in ("cmp", "range"):
            for kind in (3, 4) if expression.name == "range" else (3,):
                yield from _compared(load, values(found[kind])[1])
        elif expression.name == "match" and expression.kind in ("tcp", "udp", "multiport"):
            # These extensions of iptables consist of ports, in the host's byte order.
            words = struct.unpack_from(f"={len(found[3]) // 2}H", found[3])
            yield from (struct.pack("!H", word) for word in words)
        elif expression.name == "match" and expression.kind == "iprange":
            yield from (found[3][start : start + length] for start in (0, 32) for length in (4, 16))
        elif expression.name != "bitwise":
            load = expression


def _compared(load: Expression, value: bytes) -> Iterator[bytes]:
    """Yield the addresses or ports in the value with which a rule compares what it has loaded."""
    numbers = {kind: as_number(each) for kind, each in values(load.data).items()}
    if load.name == "ct" and numbers[2] in _OF_CONNECTION:
        yield value
    elif load.name == "payload" and numbers[2] == _NETWORK_HEADER and numbers[3] in _ADDRESS_AT:
        length = _ADDRESS_AT[numbers[3]]
        yield value[:length].ljust(length, b"\0")
    elif load.name == "payload" and numbers[2] == _TRANSPORT_HEADER and numbers[3] in (0, 2):
        yield from (value[:2], value[2:4])


def of_set(nft_set: NftSet) -> Iterator[bytes]:
    """Yield the packed addresses and ports in a set."""
    fields = [field for field in fields_of(nft_set.key_type) if field.kind in _WANTED_TYPES]
    for key in nft_set.named():
        yield from (key[field.offset : field.offset + _WANTED_TYPES[field.kind]] for field in fields)


def _of_text(saved: str) -> Iterator[bytes]:
    for ports in re.findall(r"ports? ([\d:,]+)", saved):
        yield from (struct.pack("!H", int(each)) for each in re.findall(r"\d+", ports))
    for word in re.findall(r"[\da-f]*[.:][\da-f.:]+", saved):
        with contextlib.suppress(ValueError):
            yield ipaddress.ip_address(word).packed
