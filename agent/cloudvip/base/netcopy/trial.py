# SPDX-License-Identifier: GPL-3.0-or-later
"""Try connections in copies of a snapshot."""

import contextlib
import ctypes
import os
import queue
from typing import Callable, Dict, Iterator, List, Optional, Sequence, Tuple, TypeVar, Union, cast

from cloudvip.base import crash
from cloudvip.base.clock import Deadline
from cloudvip.base.netcopy import network
from cloudvip.base.netcopy.fates import NODE, Connection, Fate, Leg
from cloudvip.base.netcopy.messages import CopyError
from cloudvip.base.netcopy.packets import VRRP, Packet, packed
from cloudvip.base.netcopy.snapshot import OWN_TABLE, Snapshot
from cloudvip.base.netcopy.trace import ChainDecision, Tracer
from cloudvip.base.netcopy.wire import Wire
from cloudvip.base.process import ProcessError

_NEW_NETWORK_NAMESPACE = 0x40000000
# Tracing takes longer than a second copy for the few connections that fail, if there are more than this.
_TRACED_AT_ONCE = 200
# The source ports, one after the other.
_FIRST_PORT = 32768
_PORTS = 28000
_FIRST_TAG = 0x7000000
_TOO_LATE = "it was not tried alone in time, and earlier packets may have used up a limit"
_Result = TypeVar("_Result")
# What the thread that works in a copy hands back.
_Answer = Union[Tuple[_Result], CopyError]


class TooSlowError(CopyError):
    """The copy has not been tried in time."""


@contextlib.contextmanager
def copying() -> Iterator[None]:
    """Turn each error of reading or making a copy into a CopyError."""
    try:
        yield
    except OSError as error:
        raise CopyError(error.strerror or "the kernel does not answer") from error
    except ProcessError as error:
        raise CopyError(str(error)) from error
    except CopyError:
        raise
    except Exception as error:
        # Another kernel may describe something differently.
        raise CopyError(crash.report(error)) from error


class Copy:
    """One copy, for use in its own thread."""

    def __init__(self, snapshot: Snapshot, stack: contextlib.ExitStack, is_traced: bool) -> None:
        self._network = snapshot.network
        self._own = set(snapshot.network.own_addresses)
        self._wire = Wire(snapshot.network.links, stack)
        self._tracer = Tracer(snapshot.tables, snapshot.legacy, OWN_TABLE, stack) if is_traced else None
        self._count = 0

    def route(self, destination: str, source: str = "") -> network.Route:
        """Return the route of a packet, as if it came from the node."""
        return network.look_up(self._network, destination, source if source in self._own else "")

    def attempt(self, connection: Connection, names_accepts: bool = False) -> Fate:
        self._count += 1
        source_port = connection.source_port or _FIRST_PORT + self._count % _PORTS
        packet = Packet(connection.source, connection.destination, connection.protocol, source_port, connection.port)
        place = self._place_of(connection)
        if place is None:
            return Fate(Leg(NODE, packet, doubt=f"no interface that is up leads to {connection.source}"))
        request = self._send(place, packet, names_accepts)
        if request.arrival is None or not connection.is_answered or connection.protocol == VRRP:
            return Fate(request)
        return Fate(request, self._send(request.arrival.place, request.arrival.packet.answer(), names_accepts))

    def decide(self, packet: Packet, place: str) -> ChainDecision:
        """Return what the only base chain of a traced copy does with a packet."""
        assert self._tracer
        self._count += 1
        self._wire.send(
            packet._replace(source_port=_FIRST_PORT + self._count % _PORTS), place, _FIRST_TAG + self._count
        )
        return self._tracer.decision()

    def _place_of(self, connection: Connection) -> Optional[str]:
        if connection.source in self._own:
            return NODE
        name = connection.incoming or self.route(connection.source, connection.destination).interface
        return name if any(link.name == name for link in self._network.links) else None

    def _send(self, place: str, packet: Packet, names_accepts: bool) -> Leg:
        leg = Leg(place, packet, self._wire.send(packet, place, tag=_FIRST_TAG + self._count))
        return self._tracer.follow(leg, names_accepts) if self._tracer else leg


class Trial:
    """Makes copies of a completed snapshot until a deadline. The methods raise CopyError."""

    def __init__(self, snapshot: Snapshot, deadline: Deadline) -> None:
        self.snapshot = snapshot
        self.deadline = deadline

    def fates(self, connections: Sequence[Connection]) -> Dict[Connection, Fate]:
        """Return what would become of each connection if it were the only one.

        A copy has state: limits, and rules that ban a scanner, act on later packets. So a drop counts only if the first
        connection of a fresh copy has met the same rule, and if no other has fared better there than in the last copy.
        """
        pending = list(dict.fromkeys(connections))
        found: Dict[Connection, Fate] = {}
        if len(pending) > _TRACED_AT_ONCE:
            found = self._attempt_all(pending, is_traced=False)
            pending = [each for each in pending if not found[each].passes]
        while pending:
            try:
                latest = self._attempt_all(pending, is_traced=True)
            except TooSlowError:
                if not found:
                    raise
                return {**found, **{each: found[each].with_doubt(_TOO_LATE) for each in pending}}
            found.update(latest)
            pending = _unconfirmed(pending, latest)
        return found

    def in_copy(self, connections: Sequence[Connection], work: Callable[[Copy], _Result], is_traced: bool) -> _Result:
        """Return the result of `work` in a fresh copy. connections: all that it will attempt."""
        answers = cast("queue.Queue[_Answer[_Result]]", queue.Queue())

        def run() -> None:
            try:
                with copying(), contextlib.ExitStack() as stack:
                    _enter_new_namespace()
                    self.snapshot.make(members)
                    # Nobody waits for the sockets to be closed, which takes longer than most work.
                    answers.put((work(Copy(self.snapshot, stack, is_traced)),))
            except CopyError as error:
                answers.put(error)

        self.check_deadline()
        with copying():
            members = self.snapshot.members(addresses_of(connections))
        crash.start_thread(run, on_crash=lambda text: answers.put(CopyError(text)))
        try:
            answer = answers.get(timeout=max(0.0, self.deadline.remaining()))
        except queue.Empty:
            raise TooSlowError("it takes too long") from None
        if isinstance(answer, CopyError):
            raise answer
        return answer[0]

    def _attempt_all(self, connections: Sequence[Connection], is_traced: bool) -> Dict[Connection, Fate]:
        def attempt_all(copy: Copy) -> Dict[Connection, Fate]:
            found = {}
            for each in connections:
                self.check_deadline()
                found[each] = copy.attempt(each)
            return found

        return self.in_copy(connections, attempt_all, is_traced)

    def check_deadline(self) -> None:
        """Raise TooSlowError if the time is over."""
        if self.deadline.remaining() <= 0:
            raise TooSlowError("it takes too long")


def addresses_of(connections: Sequence[Connection]) -> List[bytes]:
    return sorted({packed(address) for each in connections for address in (each.source, each.destination)})


def _unconfirmed(tried: Sequence[Connection], fates: Dict[Connection, Fate]) -> List[Connection]:
    """Return the connections whose failure may be due to those that were tried before them."""
    first = fates[tried[0]]
    failed = [each for each in tried[1:] if not fates[each].passes]
    if any(fate.passes for fate in fates.values()):
        return failed
    return [each for each in failed if not _has_same_cause(fates[each].last, first.last)]


def _has_same_cause(one: Leg, other: Leg) -> bool:
    return one.dropped_by.is_same(other.dropped_by) if one.dropped_by else other.dropped_by is None


def _enter_new_namespace() -> None:
    """Move the calling thread, and only that, into an empty network namespace."""
    if ctypes.CDLL(None, use_errno=True).unshare(_NEW_NETWORK_NAMESPACE):
        raise CopyError("no network namespace can be made: " + os.strerror(ctypes.get_errno()))
