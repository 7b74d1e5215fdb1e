# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""The pings to one address: when each was sent and answered, and the outages that follow from these times."""

import bisect
import itertools
import socket
import statistics
from typing import Dict, List, Optional

# A reply that takes this many seconds longer than the usual round trip is useless to a client, and counts as lost.
LATE = 1.0
# Seconds for which a busy machine may delay a reply that is not lost.
JITTER = 0.2
# The usual round-trip time is the median of this many first replies, which arrive before the drill causes a fault.
_SAMPLES = 100


def family_of(address: str) -> socket.AddressFamily:
    return socket.AF_INET6 if ":" in address else socket.AF_INET


class Series:
    """The pings to one address. A subclass sends them. All times are those of time.monotonic()."""

    def __init__(self, interval: float) -> None:
        self.interval = interval
        self.sent: List[float] = []
        # The key is the ping's index in `sent`.
        self.answered: Dict[int, float] = {}

    def send_unmeasured(self) -> None:
        """Send one unmeasured ping, which lets the holder confirm that the pings reach it."""
        raise NotImplementedError

    def send(self) -> None:
        """Send the next measured ping, or keep the sending process running. The prober calls this every 10 ms."""
        raise NotImplementedError

    def descriptors(self) -> List[int]:
        """Return the file descriptors that become readable when a reply has arrived."""
        raise NotImplementedError

    def receive(self) -> None:
        """Record the replies that have arrived, without waiting."""
        raise NotImplementedError

    def close(self) -> None:
        """Stop pinging."""
        raise NotImplementedError

    def is_complete(self, _end: float) -> bool:
        """Return whether `sent` already contains every ping up to the given time."""
        return True

    def complete(self, _end: float) -> None:
        """End the measurement at the given time: add missing pings to `sent`, and discard later ones."""

    def round_trip(self) -> float:
        """Return the usual round-trip time in seconds, or 0 before the first reply."""
        first = itertools.islice(self.answered.items(), _SAMPLES)
        return statistics.median([at - self.sent[number] for number, at in first] or [0.0])

    def reply_timeout(self) -> float:
        """Return the seconds after which a missing reply is no longer expected."""
        return JITTER + 2 * self.round_trip()

    def is_answering(self, now: float) -> bool:
        """Return whether all pings of the last second were answered, except those that may still be in flight."""
        end = now - self.reply_timeout()
        start = end - max(1.0, 2 * self.interval)
        recent = range(bisect.bisect_left(self.sent, start), bisect.bisect_right(self.sent, end))
        if not recent or self.sent[0] > start or self.sent[-1] < end - 2 * self.interval:
            return False
        return all(number in self.answered for number in recent)

    def outages(self) -> List[List[Optional[float]]]:
        """Return [start, end] for each run of lost pings. The end is the next answered ping, or None.

        The times are when the pings would arrive at the address, so that they can be compared with the nodes' journals.
        """
        found: List[List[Optional[float]]] = []
        away = False
        round_trip = self.round_trip()
        for number, at in enumerate(self.sent):
            lost = number not in self.answered or self.answered[number] - at > round_trip + LATE
            if lost and not away:
                found.append([at + round_trip / 2, None])
            elif away and not lost:
                found[-1][1] = at + round_trip / 2
            away = lost
        return found

    def resolution(self) -> float:
        """Return the longest time between two pings, in seconds."""
        return max((b - a for a, b in zip(self.sent, self.sent[1:])), default=0.0)
