# SPDX-License-Identifier: GPL-3.0-or-later
"""Rewrite a table for a copy in which some interfaces have other indexes than on the node. No input or output.

With a tunnel's module loaded, each new namespace has that module's fallback device, which keeps its low index. Rules
with `iif` or `oif` store indexes. The numbers are those of the kernel's nf_tables.h.
"""

import struct
from typing import Dict, Iterator, Mapping, Sequence

from cloudvip.base.netcopy import messages, tables
from cloudvip.base.netcopy.messages import NESTED, as_number, attribute, entries, values
from cloudvip.base.netcopy.sets import NftSet, fields_of
from cloudvip.base.netcopy.tables import Expression, NftRule, Table

# The values of the attribute 2 with which an expression loads an index: `iif`, `oif` and `sdif`, and fib's `oif`.
_LOADING = {"meta": (4, 5, 33), "fib": (1,)}
# The expressions that send a packet to an interface, and their attribute for the register with its index.
_SENDING = {"fwd": 1, "dup": 2}
# The comparisons `==` and `!=`.
_EQUALITIES = (0, 1)
_INDEX_TYPE = 20
# An element's key, the last key of its range, and its value in a map.
_KEYS = (1, 10)
_DATA = 2


def renumbered(table: Table, numbers: Mapping[int, int]) -> Table:
    """Return a table with the copy's indexes. numbers: those by the node's. Raises CopyError."""
    # In a set with ranges, nft stores an index with its high byte first.
    moved = {
        struct.pack(order, old): struct.pack(order, new)
        for old, new in numbers.items()
        for order in ("=I", "!I")
        if old != new
    }
    if not moved:
        return table
    rules = [rule._replace(expressions=list(_expressions(table, rule, moved))) for rule in table.rules]
    return table._replace(rules=rules, sets=[_set(table, each, moved) for each in table.sets])


def _expressions(table: Table, rule: NftRule, moved: Mapping[bytes, bytes]) -> Iterator[Expression]:
    registers = {values(each.data).get(_SENDING[each.name]) for each in rule.expressions if each.name in _SENDING}
    has_index = False
    for expression in rule.expressions:
        if has_index and expression.name == "cmp" and as_number(values(expression.data)[2]) in _EQUALITIES:
            yield expression._replace(data=_replaced(expression.data, {3: [0]}, moved))
        elif has_index and not tables.set_names(rule):
            raise _cannot(tables.describe(table, rule))
        elif expression.name == "immediate" and values(expression.data)[1] in registers:
            yield expression._replace(data=_replaced(expression.data, {2: [0]}, moved))
        else:
            yield expression
        has_index = expression.name in _LOADING and as_number(values(expression.data)[2]) in _LOADING[expression.name]


def _set(table: Table, listed: NftSet, moved: Mapping[bytes, bytes]) -> NftSet:
    places: Dict[int, Sequence[int]] = dict.fromkeys(_KEYS, _offsets(listed.key_type))
    places[_DATA] = _offsets(listed.data_type)
    if not any(places.values()):
        return listed
    if listed.elements is None or (listed.key_type == _INDEX_TYPE and listed.has_intervals):
        raise _cannot(f"{listed} of the table {table}")
    return listed._replace(elements=[_replaced(each, places, moved) for each in listed.elements])


def _offsets(data_type: int) -> Sequence[int]:
    return [field.offset for field in fields_of(data_type) if field.kind == _INDEX_TYPE]


def _replaced(attributes: bytes, places: Mapping[int, Sequence[int]], moved: Mapping[bytes, bytes]) -> bytes:
    """Return attributes with other indexes. places: their offsets in a constant, by the type of its attribute."""
    found = []
    for kind, value in entries(attributes):
        for offset in places.get(kind & ~NESTED, ()):
            constant = values(value)[1]
            index = constant[offset : offset + 4]
            value = attribute(1, constant[:offset] + moved.get(index, index) + constant[offset + 4 :])
        found.append(attribute(kind, value))
    return b"".join(found)


def _cannot(what: str) -> messages.CopyError:
    return messages.CopyError(
        f"cannot copy {what}: it computes with the indexes of interfaces, and a tunnel's fallback device has taken one "
        "of them; name the interfaces with iifname or oifname"
    )
