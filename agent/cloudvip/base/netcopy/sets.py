# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the sets and maps of nftables, and make them again in the copy.

A blocklist may have 500,000 addresses, whose listing takes the kernel 10 s. So of a large set of addresses, the copy
gets only those that its packets have. The numbers are those of the kernel's nf_tables.h.
"""

import errno
import itertools
import os
from typing import Collection, Container, Dict, Iterable, Iterator, List, Mapping, NamedTuple, Optional, Sequence, Tuple

from cloudvip.base.netcopy import messages, state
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
_KEY_LENGTH = 5
_DATA_TYPE = 6
_DESCRIPTION = 9
_NUMBER = 10
# The expressions of each element.
_SET_EXPRESSIONS = (17, 18)
# Also the lengths and types, the size, the timeouts, and what nft has noted.
_OF_SET = (*range(1, 10), 11, 12, 13, 15, *_SET_EXPRESSIONS)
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
# The attributes of an element with its own expressions, such as a client's quota.
_ELEMENT_EXPRESSIONS = (7, 11)
_OF_VALUE = (_DATA, _OBJECT)
_INTERVAL_END = 0x1
_CATCH_ALL = 0x2
# The lengths of the keys of nft's types ipv4_addr and ipv6_addr.
_ADDRESS_TYPES = {7: 4, 8: 16}
# The lengths of nft's types of more than four bytes: ipv6_addr, ether_addr, ct_label, ifname, time and cgroupsv2.
_LONG_TYPES = {8: 16, 9: 6, 30: 16, 41: 16, 43: 8, 46: 8}
_VERDICT_TYPE = 0xFFFFFF00
_GROWTH = 1 << 20
# The most elements of a set of addresses that is copied whole, and of any other set.
SMALL = 2000
_MOST = 50000
# How many elements of a large set are kept, in case it is an allowlist.
EXAMPLES = 4
# An attribute has at most 64 kB.
_PER_MESSAGE = 200

# For each set of addresses, what it has for those that it contains. A set is known by its `key`.
# The empty address stands for the element `*`.
Members = Mapping[bytes, Mapping[bytes, bytes]]


class Field(NamedTuple):
    """A part of a set's key. kind: the number of nft's type."""

    kind: int
    offset: int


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

    def __str__(self) -> str:
        return f"the {'map' if self.flags & _MAPS else 'set'} {as_name(self.name)}"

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
    def data_type(self) -> int:
        """The type of a map's values; 0 if they are verdicts, or if it is no map."""
        found = as_number(values(self.definition).get(_DATA_TYPE, b""))
        return 0 if found == _VERDICT_TYPE else found

    @property
    def has_intervals(self) -> bool:
        return bool(self.flags & _INTERVALS)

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

    def as_looked_up(self) -> "NftSet":
        """Return a set with the elements that rules have added, for a rule that reads them. Raises as read_nftables."""
        is_left_empty = self.flags & _DYNAMIC and not self.address_length
        return self._replace(elements=_all_elements(self)) if is_left_empty else self

    def exists(self) -> bool:
        """Raises OSError."""
        errors, _answers = messages.send(NETFILTER, [(_GET_SET, 0, self.key)])
        return errno.ENOENT not in errors.values()

    def with_only(self, address: bytes) -> "NftSet":
        """Return a set of addresses with this one element. A map stays as it is."""
        return self if self.flags & _MAPS else self._replace(elements=list(self._single(address, b"")))

    def members(self, addresses: Collection[bytes]) -> Dict[bytes, bytes]:
        """Return those of the addresses that the set contains, each with its value in a map. Raises OSError."""
        asked = [each for each in addresses if len(each) == self.address_length]
        questions = [(_GET_ELEMENTS, 0, self.key + _list([_key(each)])) for each in (*asked, b"")]
        errors, answers = messages.send(NETFILTER, questions)
        # Before Linux 5.13, the question for `*` is invalid.
        errors.pop(len(asked), None)
        for number in set(errors.values()) - {errno.ENOENT}:
            raise OSError(number, os.strerror(number))
        asked.append(b"")
        return {asked[index]: _kept(next(_listed(body)), _OF_VALUE) for index, body in answers.items()}

    def named(self) -> Iterator[bytes]:
        for element in self.elements or self.examples:
            found = values(element)
            yield from (values(found[kind])[1] for kind in (_KEY, _LAST_KEY) if kind in found)

    def requests(self, number: int, members: Members) -> List[Request]:
        """Return the requests that make the set. number: any that no other set of the transaction has."""
        made = (_NEW_SET, CREATE, self.key[:4] + self.definition + messages.number(_NUMBER, number))
        return [made, *(self.additions(members[self.key]) if self.elements is None else self._adding(self.elements))]

    def additions(self, members: Mapping[bytes, bytes]) -> List[Request]:
        """Return the requests that add some of its members() to the copy of a large set."""
        return self._adding([each for member in sorted(members.items()) for each in self._single(*member)])

    def _adding(self, elements: List[bytes]) -> List[Request]:
        starts = range(0, len(elements), _PER_MESSAGE)
        return [(_NEW_ELEMENTS, CREATE, self.key + _list(elements[start : start + _PER_MESSAGE])) for start in starts]

    def _single(self, address: bytes, value: bytes) -> Iterator[bytes]:
        yield _key(address) + value
        # An interval that includes the last of all addresses has no end.
        if self.has_intervals and address.strip(b"\xff"):
            following = (as_number(address) + 1).to_bytes(len(address), "big")
            yield _key(following) + messages.number(_ELEMENT_FLAGS, _INTERVAL_END)


def read_nftables(family: int, table: str) -> List[NftSet]:
    """Return a table's sets. Raises CopyError and OSError.

    The named sets of addresses lack their elements. The other sets that rules fill are empty: see as_looked_up().
    """
    scope = _scope(family, table)
    found = []
    for body in list(messages.dump(NETFILTER, _GET_SET, scope)):
        fields = values(body[4:])
        flags = as_number(fields.get(_FLAGS, b""))
        length = 0 if flags & _ANONYMOUS else _ADDRESS_TYPES.get(as_number(fields[_KEY_TYPE]), 0)
        definition = state.with_settled(body[4:], _OF_SET, *_SET_EXPRESSIONS)
        listed = NftSet(scope + attribute(_NAME, fields[_NAME]), definition, flags, length, None)
        if not length:
            listed = listed._replace(elements=[] if flags & _DYNAMIC else _all_elements(listed))
        found.append(listed)
    return found


def growing(family: int, table: str, name: str, length: int, addresses: Iterable[bytes]) -> NftSet:
    """Return a set with the addresses of this length, to which rules can add others."""
    key = _scope(family, table) + messages.name(_NAME, name)
    size = attribute(NESTED | _DESCRIPTION, messages.number(1, _GROWTH))
    definition = key[4:] + messages.number(_FLAGS, _DYNAMIC) + messages.number(_KEY_LENGTH, length) + size
    return NftSet(key, definition, _DYNAMIC, length, [_key(each) for each in addresses if len(each) == length])


def fields_of(data_type: int) -> Iterator[Field]:
    """Yield the fields of a type. A concatenation has six bits for each, and pads each to four bytes."""
    offset = 0
    for shift in (24, 18, 12, 6, 0):
        kind = data_type >> shift & 0x3F
        if kind:
            yield Field(kind, offset)
            offset += _LONG_TYPES.get(kind, 4) + 3 & ~3


def decode_verdict(data: bytes) -> Tuple[Optional[int], str]:
    """Return the code and the chain of a verdict. The code is None if the data are a plain value."""
    found = values(values(data).get(2, b""))
    return (as_number(found[1]), as_name(found.get(2, b""))) if found else (None, "")


def _scope(family: int, table: str) -> bytes:
    return bytes((family, 0, 0, 0)) + messages.name(_TABLE, table)


def _all_elements(listed: NftSet) -> List[bytes]:
    found = _elements(listed.key, _MOST)
    if len(found) > _MOST:
        table = as_name(values(listed.definition)[_TABLE])
        raise CopyError(f"{listed} of the table {table} has more than {_MOST:,} elements")
    return found


def _elements(key: bytes, most: int) -> List[bytes]:
    """Return a set's elements, one more than `most` at most, in the order in which the kernel accepts intervals."""
    listed = (each for body in messages.dump(NETFILTER, _GET_ELEMENTS, key) for each in _listed(body))
    found = [_kept(each, (_KEY, _ELEMENT_FLAGS, _LAST_KEY, *_OF_VALUE)) for each in itertools.islice(listed, most + 1)]
    return sorted(found, key=_order)


def _kept(element: bytes, kinds: Container[int]) -> bytes:
    """Return an element's attributes of these types, and its expressions."""
    return state.with_settled(element, kinds, *_ELEMENT_EXPRESSIONS)


def _order(element: bytes) -> Tuple[bytes, bool]:
    found = values(element)
    return found.get(_KEY, b""), not as_number(found.get(_ELEMENT_FLAGS, b"")) & _INTERVAL_END


def _listed(body: bytes) -> Iterator[bytes]:
    return (element for _kind, element in entries(values(body[4:]).get(_ELEMENTS, b"")))


def _key(address: bytes) -> bytes:
    return attribute(NESTED | _KEY, attribute(1, address)) if address else messages.number(_ELEMENT_FLAGS, _CATCH_ALL)


def _list(elements: List[bytes]) -> bytes:
    return attribute(NESTED | _ELEMENTS, b"".join(attribute(NESTED | 1, each) for each in elements))
