# SPDX-License-Identifier: GPL-3.0-or-later
"""Complete a copy for the addresses that NAT gives its packets.

Of large sets and routing tables, a copy has only the parts for the addresses that it was made for. So a table of ours
drops a packet with any other address before that can matter, and reports it in the kernel's trace. The copy then gets
the missing parts from the node, and the packet is sent again. The numbers are those of the kernel's nf_tables.h.
"""

import contextlib
import socket
import threading
from typing import Callable, Collection, Iterable, Iterator, Optional, Sequence, Set, Tuple

from cloudvip.base.netcopy import messages, packets, sets, tables
from cloudvip.base.netcopy.messages import as_name, as_number, number, values
from cloudvip.base.netcopy.packets import Packet
from cloudvip.base.netcopy.tables import Expression, NftRule, Table

_TABLE = "cloudvip_learning"
_KNOWN = "known"
# By family: the offsets of the source and the destination in the header, and their length.
_ADDRESSES = {socket.AF_INET.value: ((12, 16), 4), socket.AF_INET6.value: ((8, 24), 16)}
_LAST = (1 << 31) - 1
# The hooks and priorities before the routing, and behind the destination NAT of the node's own packets.
_PLACES = ((tables.PREROUTING, _LAST), (tables.OUTPUT, _LAST), (tables.OUTPUT, -99))
# The attributes of an event of the trace.
_TRACED_TABLE = 1
_VERDICT = 5
_NETWORK_HEADER = 8
_TRANSPORT_HEADER = 9


class _ThisCopy(threading.local):
    """A copy is the namespace of one thread. complete: None if the copy has all of the node's routes and sets."""

    complete: Optional[Callable[[Collection[bytes]], None]] = None
    known: Collection[bytes] = ()


_this_copy = _ThisCopy()


def begin(
    copied: Iterable[Table],
    families: Iterable[int],
    known: Collection[bytes],
    complete: Callable[[Collection[bytes]], None],
) -> None:
    """Make the calling thread's copy stop the packets with other addresses than the known ones. Raises CopyError.

    complete: adds the parts for further addresses to the copy.
    """
    # These tables are loaded last, so their chains run before the others of the same priority.
    places = sorted({*_PLACES, *(place for table in copied for place in table.places)})
    for family in families:
        tables.make(_table(family, places, known), {}, ())
    _this_copy.complete = complete
    _this_copy.known = known


class Learner:
    """Handles the packets that the calling thread's copy has stopped. The methods raise CopyError and OSError."""

    def __init__(self, stack: contextlib.ExitStack) -> None:
        self._complete = _this_copy.complete
        self._known: Set[bytes] = set(_this_copy.known)
        self._channel = tables.open_trace(stack) if self._complete else None

    def learn(self, sent: Packet, tag: int) -> bool:
        """Complete the copy for the packets that were stopped since the last call. Return whether `sent` was one."""
        if self._complete is None or self._channel is None:
            return False
        stopped = list(_stopped(messages.pending(self._channel)))
        unknown = {address for family, headers in stopped for address in _addresses(family, headers)} - self._known
        if unknown:
            self._complete(unknown)
            self._known |= unknown
        return any(packets.decode(headers, sent, tag) for _family, headers in stopped)


def _stopped(received: Iterable[bytes]) -> Iterator[Tuple[int, bytes]]:
    """Yield the family and the headers of each packet that our table has dropped."""
    bodies = (body for data in received for _kind, _index, body in messages.split(data))
    for body in bodies:
        # A traced copy has many other events, and a search is quicker than decoding them.
        event = values(body[4:]) if _TABLE.encode() in body else {}
        if _VERDICT not in event or as_name(event[_TRACED_TABLE]) != _TABLE:
            continue
        if as_number(values(event[_VERDICT])[1]) & 0xFF == tables.DROP:
            yield body[0], event[_NETWORK_HEADER] + event.get(_TRANSPORT_HEADER, b"")


def _addresses(family: int, headers: bytes) -> Iterator[bytes]:
    offsets, length = _ADDRESSES[family]
    return (headers[offset : offset + length] for offset in offsets)


def _table(family: int, places: Sequence[Tuple[int, int]], known: Collection[bytes]) -> Table:
    offsets, length = _ADDRESSES[family]
    chains = [tables.base_chain(f"at_{hook}_{priority}", hook, priority) for hook, priority in places]
    rules = [NftRule(chain.name, 0, list(_stopping(offset, length))) for chain in chains for offset in offsets]
    return Table(family, _TABLE, chains, [sets.growing(family, _TABLE, _KNOWN, length, known)], [], rules)


def _stopping(offset: int, length: int) -> Iterator[Expression]:
    """Yield the expressions of `ip saddr != @known add @known { ip saddr } meta nftrace set 1 drop`."""
    known = messages.name(1, _KNOWN)
    yield Expression("payload", number(1, 1) + number(2, 1) + number(3, offset) + number(4, length))
    yield Expression("lookup", known + number(2, 1) + number(5, 1))
    yield Expression("dynset", known + number(3, 0) + number(4, 1))
    yield from tables.START_TRACE
    yield tables.verdict(tables.DROP)
