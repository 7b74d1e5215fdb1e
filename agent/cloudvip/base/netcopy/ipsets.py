# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the sets of ipset, and make them again in the copy. Large ones are treated as in sets.py.

The numbers are those of the kernel's ip_set.h.
"""

import itertools
import os
import socket
import struct
from typing import Collection, Container, Dict, Iterable, Iterator, List, NamedTuple, Optional, Sequence

from cloudvip.base.netcopy import messages
from cloudvip.base.netcopy.messages import (
    BIG_ENDIAN,
    NESTED,
    NETFILTER,
    CopyError,
    as_name,
    attribute,
    entries,
    only,
    values,
)
from cloudvip.base.netcopy.sets import EXAMPLES, SMALL, Members

_CREATE = 0x602
_LIST = 0x607
_ADD = 0x609
_TEST = 0x60B
_NAME = 2
_TYPE = 3
_REVISION = 4
_FAMILY = 5
_FLAGS = 6
_DATA = 7
_ELEMENTS = 8
_ONLY_HEADERS = 0x4
_ADDRESS = 1
_PORT = 4
# Of a set, without the numbers of its elements, references and bytes. Of an element, without its timeout and counters.
_OF_SET = range(1, 24)
_OF_ELEMENT = (1, 2, 3, 4, 5, 7, 8, 10, *range(17, 24))
# Each request begins with the version of the protocol.
_VERSION = 6
_BEGINNING = bytes((socket.AF_INET, 0, 0, 0)) + attribute(1, bytes((_VERSION,)))
_OF_ADDRESSES = ("hash:ip", "hash:net")
_MOST = 50000
# The error IPSET_ERR_EXIST.
_NO_MEMBER = 4103
# The socket option SO_IP_SET, and its question for a set's index.
_OPTION = 83
_GET_BY_NAME = 6


class IpSet(NamedTuple):
    """number: its index, by which a rule names it. The other fields are those of NftSet."""

    number: int
    key: bytes
    definition: bytes
    address_length: int
    elements: Optional[List[bytes]]
    examples: Sequence[bytes] = ()

    def __str__(self) -> str:
        return f"the ipset {as_name(values(self.key[4:])[_NAME])}"

    def with_small_content(self) -> "IpSet":
        if not self.address_length:
            return self
        found = _elements(self.key, SMALL)
        return self._replace(elements=found) if len(found) <= SMALL else self._replace(examples=found[:EXAMPLES])

    def with_only(self, address: bytes) -> "IpSet":
        return self._replace(elements=[_address(address)])

    def members(self, addresses: Collection[bytes]) -> Dict[bytes, bytes]:
        asked = [each for each in addresses if len(each) == self.address_length]
        errors, _answers = messages.send(NETFILTER, [(_TEST, 0, self.key + _data(_address(each))) for each in asked])
        for number in set(errors.values()) - {_NO_MEMBER}:
            raise OSError(number, os.strerror(number))
        return {each: b"" for index, each in enumerate(asked) if index not in errors}

    def named(self) -> Iterator[bytes]:
        for found in map(values, self.elements or self.examples):
            yield from values(found.get(_ADDRESS, b"")).values()
            yield found.get(_PORT, b"")


def read() -> List[IpSet]:
    """Return the sets, with the elements of all but the sets of addresses. Raises CopyError and OSError."""
    found = []
    question = _BEGINNING + messages.number(BIG_ENDIAN | _FLAGS, _ONLY_HEADERS)
    for fields in [values(body[4:]) for body in messages.dump(NETFILTER, _LIST, question)]:
        key = _BEGINNING + attribute(_NAME, fields[_NAME])
        definition = b"".join(attribute(kind, fields[kind]) for kind in (_TYPE, _REVISION, _FAMILY))
        definition += _data(_accepted(fields[_DATA], _OF_SET))
        if as_name(fields[_TYPE]) in _OF_ADDRESSES:
            length = 16 if fields[_FAMILY][0] == socket.AF_INET6 else 4
            found.append(IpSet(_index_of(fields[_NAME]), key, definition, length, None))
            continue
        elements = _elements(key, _MOST)
        if len(elements) > _MOST:
            raise CopyError(f"the ipset {as_name(fields[_NAME])} has more than {_MOST:,} elements")
        found.append(IpSet(_index_of(fields[_NAME]), key, definition, 0, elements))
    return found


def make(ipsets: Sequence[IpSet], members: Members) -> None:
    """Make the sets. Each gets the first free index, so the gaps between them are filled. Raises CopyError."""
    by_number = {each.number: each for each in ipsets}
    for number in range(max(by_number, default=-1) + 1):
        filler = ipsets[0]._replace(key=_BEGINNING + messages.name(_NAME, f"cloudvip-gap-{number}"))
        made = by_number.get(number, filler)
        messages.create(NETFILTER, [(_CREATE, 0, made.key + made.definition)], str(made))
    for each in ipsets:
        _add(each, each.elements or ())
    add_members(ipsets, members)


def add_members(ipsets: Sequence[IpSet], members: Members) -> None:
    """Add members to the copies of the large sets. Raises CopyError."""
    for each in ipsets:
        _add(each, map(_address, members.get(each.key, ())))


def _add(ipset: IpSet, elements: Iterable[bytes]) -> None:
    messages.create(NETFILTER, [(_ADD, 0, ipset.key + _data(each)) for each in elements], str(ipset))


def _elements(key: bytes, most: int) -> List[bytes]:
    lists = (values(body[4:]).get(_ELEMENTS, b"") for body in messages.dump(NETFILTER, _LIST, key))
    listed = (_accepted(element, _OF_ELEMENT) for each in lists for _kind, element in entries(each))
    return list(itertools.islice(listed, most + 1))


def _accepted(attributes: bytes, kinds: Container[int]) -> bytes:
    """Return the attributes of these types. The kernel wants a flag on each address that it does not list there."""
    kept = entries(only(attributes, kinds))
    return b"".join(attribute(kind, _flagged(*values(each).values()) if kind & NESTED else each) for kind, each in kept)


def _index_of(name: bytes) -> int:
    # Python's getsockopt() passes no data to the kernel.
    import ctypes

    question = ctypes.create_string_buffer(struct.pack("=II32s", _GET_BY_NAME, _VERSION, name), 40)
    with socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_RAW) as channel:
        size = ctypes.byref(ctypes.c_int(len(question)))
        if ctypes.CDLL(None).getsockopt(channel.fileno(), socket.SOL_IP, _OPTION, question, size):
            raise CopyError(f"the kernel does not tell the index of the ipset {as_name(name)}")
    return int(struct.unpack_from("=8xH", question.raw)[0])


def _address(address: bytes) -> bytes:
    return attribute(NESTED | _ADDRESS, _flagged(address))


def _flagged(address: bytes) -> bytes:
    return attribute(BIG_ENDIAN | (1 if len(address) == 4 else 2), address)


def _data(attributes: bytes) -> bytes:
    return attribute(NESTED | _DATA, attributes)
