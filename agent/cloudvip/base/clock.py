# SPDX-License-Identifier: GPL-3.0-or-later
"""Clocks, deadlines and jitter, in one place so that tests can control them."""

import time
from typing import Any

from cloudvip.base import crash


class Clock:
    """The source of time and of random jitter, which tests replace. All values are in seconds."""

    def now(self) -> float:
        """Return the wall-clock time since the epoch."""
        return time.time()

    def monotonic(self) -> float:
        return time.monotonic()

    def uptime(self) -> float:
        """Return the time since boot, including the time that the machine was suspended."""
        # 7 is CLOCK_BOOTTIME. Python has the constant only from 3.7 on.
        return time.clock_gettime(7)

    def sleep(self, seconds: float) -> None:
        time.sleep(seconds)

    def uniform(self, low: float, high: float) -> float:
        # Imported lazily: only retries need it, and every import delays a takeover.
        import random

        return random.uniform(low, high)


class Deadline:
    """The time by which an operation must finish, `seconds` from now on the monotonic clock."""

    def __init__(self, clock: Clock, seconds: float) -> None:
        self._clock = clock
        self._end = clock.monotonic() + seconds

    def remaining(self) -> float:
        """Return the seconds left, which are negative after the deadline."""
        return self._end - self._clock.monotonic()


class StallGuard:
    """Context manager that detects whether this node was frozen for more than `limit` seconds.

    A node that was frozen during a claim must not take the addresses from the node that took over meanwhile. The limit
    must therefore be shorter than the time that the engine needs to detect a silent node.
    """

    def __init__(self, clock: Clock, limit: float) -> None:
        # Imported lazily: the monitor operation uses no threads, and the import would slow it down.
        import threading

        self._clock = clock
        self._limit = limit
        self._last = clock.uptime()
        self._longest = 0.0
        self._lock = threading.Lock()
        self._stopped = threading.Event()

    def __enter__(self) -> "StallGuard":
        self._last = self._clock.uptime()
        crash.start_thread(self._poll)
        return self

    def __exit__(self, *_: Any) -> None:
        self._stopped.set()

    def stalled(self) -> str:
        """Return a message if this node has stalled for longer than the limit, or else an empty string."""
        with self._lock:
            now = self._clock.uptime()
            self._longest = max(self._longest, now - self._last)
            self._last = now
            return f"this node stalled for {self._longest:.0f} s" if self._longest > self._limit else ""

    def _poll(self) -> None:
        while not self._stopped.wait(0.25):
            self.stalled()


def duration(seconds: float) -> str:
    """Format a duration in one convenient unit, such as "45 s", "3 min" or "2 d"."""
    for unit, size in (("d", 86400), ("h", 3600), ("min", 60)):
        if abs(seconds) >= 2 * size:
            return f"{seconds / size:.0f} {unit}"
    return f"{seconds:.0f} s"
