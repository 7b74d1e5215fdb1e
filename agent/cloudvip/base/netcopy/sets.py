# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the sets and maps of nftables, and make them again in the copy.

A blocklist may have 500,000 addresses, whose listing takes the kernel 10 s. So of a large set of addresses, the copy
gets only those that its packets have. The numbers are those of the kernel's nf_tables.h.
"""

import errno
import itertools
import os
from typing import Collection, Dict, Iterator, List, Mapping, NamedTuple, Optional, Sequence, Tuple

from cloudvip.base.netcopy import messages
from cloudvip.base.netcopy.messages import (
    CREATE,
    NESTED,
    NETFILTER,
    CopyError,
    Request,
    as_name,
    as_number,
    attribute,
    entries,
    only,
    values,
)

_NEW_SET = 0xA09
_GET_SET = 0xA0A
_NEW_ELEMENTS = 0xA0C
_GET_ELEMENTS = 0xA0D
_TABLE = 1
_NAME = 2
_FLAGS = 3
_KEY_TYPE = 4
_NUMBER = 10
# Also the lengths and types, the size, the timeouts, what nft has noted, and the expressions of each element.
_OF_SET = (*range(1, 10), 11, 12, 13, 15, 17, 18)
_ANONYMOUS = 0x1
_INTERVALS = 0x4
_MAPS = 0x8 | 0x40
_DYNAMIC = 0x20
_ELEMENTS = 3
_KEY = 1
_DATA = 2
_ELEMENT_FLAGS = 3
_OBJECT = 9
_LAST_KEY = 10
_INTERVAL_END = 0x1
# The lengths of the keys of nft's types ipv4_addr and ipv6_addr.
_ADDRESS_TYPES = {7: 4, 8: 16}
# The most elements of a set of addresses that is copied whole, and of any other set.
SMALL = 2000
_MOST = 50000
# How many elements of a large set are kept, in case it is an allowlist.
EXAMPLES = 4
# An attribute has at most 64 kB.
_PER_MESSAGE = 200

# For each set of addresses, what it has for those that it contains. A set is known by its `key`.
Members = Mapping[bytes, Mapping[bytes, bytes]]


class NftSet(NamedTuple):
    """key: the beginning of each request about it. definition: its attributes.

    address_length: 0 unless it is a named set of addresses. elements: None if they have not been read.
    examples: some elements of a large set.
    """

    key: bytes
    definition: bytes
    flags: int
    address_length: int
    elements: Optional[List[bytes]]
    examples: Sequence[bytes] = ()

    @property
    def name(self) -> bytes:
        """The name by which rules refer to it."""
        return values(self.definition)[_NAME]

    @property
    def anonymous_name(self) -> bytes:
        """Its name, if it is a part of a rule. Otherwise it is empty."""
        return self.name if self.flags & _ANONYMOUS else b""

    @property
    def key_type(self) -> int:
        return as_number(values(self.definition)[_KEY_TYPE])

    @property
    def targets(self) -> List[str]:
        """The chains that the verdicts of a map name."""
        elements = self.elements if self.elements and self.flags & _MAPS else ()
        return list(filter(None, (decode_verdict(values(each).get(_DATA, b""))[1] for each in elements)))

    def with_small_content(self) -> "NftSet":
        """Return a set of addresses with its elements, unless it is large. Raises OSError."""
        if not self.address_length:
            return self
        found = _elements(self.key, SMALL)
        return self._replace(elements=found) if len(found) <= SMALL else self._replace(examples=found[:EXAMPLES])

    def with_only(self, address: bytes) -> "NftSet":
        """Return a set of addresses with this one element. A map stays as it is."""
        return self if self.flags & _MAPS else self._replace(elements=list(self._single(address, b"")))

    def members(self, addresses: Collection[bytes]) -> Dict[bytes, bytes]:
        """Return those of the addresses that the set contains, each with its value in a map. Raises OSError."""
        asked = [each for each in addresses if len(each) == self.address_length]
        questions = [(_GET_ELEMENTS, 0, self.key + _list([_key(each)])) for each in asked]
        errors, answers = messages.send(NETFILTER, questions)
        for number in set(errors.values()) - {errno.ENOENT}:
            raise OSError(number, os.strerror(number))
        return {asked[index]: only(next(_listed(body)), (_DATA, _OBJECT)) for index, body in answers.items()}

    def named(self) -> Iterator[bytes]:
        for element in self.elements or self.examples:
            found = values(element)
            yield from (values(found[kind])[1] for kind in (_KEY, _LAST_KEY) if kind in found)

    def requests(self, number: int, members: Members) -> List[Request]:
        """Return the requests that make the set. number: any that no other set of the transaction has."""
        elements = self.elements
        if elements is None:
            elements = [each for member in sorted(members[self.key].items()) for each in self._single(*member)]
        made = [(_NEW_SET, CREATE, self.key[:4] + self.definition + messages.number(_NUMBER, number))]
        for start in range(0, len(elements), _PER_MESSAGE):
            made.append((_NEW_ELEMENTS, CREATE, self.key + _list(elements[start : start + _PER_MESSAGE])))
        return made

    def _single(self, address: bytes, value: bytes) -> Iterator[bytes]:
        yield _key(address) + value
        if self.flags & _INTERVALS:
            following = (as_number(address) + 1).to_bytes(len(address), "big")
            yield _key(following) + messages.number(_ELEMENT_FLAGS, _INTERVAL_END)


def read_nftables(family: int, table: str) -> List[NftSet]:
    """Return a table's sets, with the elements of all but the named sets of addresses. Raises CopyError and OSError."""
    scope = bytes((family, 0, 0, 0)) + messages.name(_TABLE, table)
    found = []
    for body in list(messages.dump(NETFILTER, _GET_SET, scope)):
        fields = values(body[4:])
        key = scope + attribute(_NAME, fields[_NAME])
        flags = as_number(fields.get(_FLAGS, b""))
        length = 0 if flags & _ANONYMOUS else _ADDRESS_TYPES.get(as_number(fields[_KEY_TYPE]), 0)
        if length:
            elements = None
        elif flags & _DYNAMIC:
            # Rules fill it with what they count about other clients.
            elements = []
        else:
            elements = _elements(key, _MOST)
            if len(elements) > _MOST:
                raise CopyError(f"the set {as_name(fields[_NAME])} of table {table} has more than {_MOST:,} elements")
        found.append(NftSet(key, only(body[4:], _OF_SET), flags, length, elements))
    return found


def decode_verdict(data: bytes) -> Tuple[Optional[int], str]:
    """Return the code and the chain of a verdict. The code is None if the data are a plain value."""
    found = values(values(data).get(2, b""))
    return (as_number(found[1]), as_name(found.get(2, b""))) if found else (None, "")


def _elements(key: bytes, most: int) -> List[bytes]:
    """Return a set's elements, one more than `most` at most, in the order in which the kernel accepts intervals."""
    listed = (each for body in messages.dump(NETFILTER, _GET_ELEMENTS, key) for each in _listed(body))
    found = [
        only(each, (_KEY, _DATA, _ELEMENT_FLAGS, _OBJECT, _LAST_KEY)) for each in itertools.islice(listed, most + 1)
    ]
    return sorted(found, key=_order)


def _order(element: bytes) -> Tuple[bytes, bool]:
    found = values(element)
    return found.get(_KEY, b""), not as_number(found.get(_ELEMENT_FLAGS, b"")) & _INTERVAL_END


def _listed(body: bytes) -> Iterator[bytes]:
    return (element for _kind, element in entries(values(body[4:]).get(_ELEMENTS, b"")))


def _key(address: bytes) -> bytes:
    return attribute(NESTED | _KEY, attribute(1, address))


def _list(elements: List[bytes]) -> bytes:
    return attribute(NESTED | _ELEMENTS, b"".join(attribute(NESTED | 1, each) for each in elements))
