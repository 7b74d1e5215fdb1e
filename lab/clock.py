# SPDX-License-Identifier: GPL-3.0-or-later
"""The clock of drills and campaigns, which tests replace, and the lab's polling loop."""

from __future__ import annotations

import time
from collections.abc import Callable


class Clock:
    def now(self) -> int:
        """Return the monotonic time in ns."""
        return time.monotonic_ns()

    def wall(self) -> float:
        """Return the Unix time in seconds."""
        return time.time()

    def sleep(self, seconds: float) -> None:
        time.sleep(seconds)


def poll(condition: Callable[[], object], seconds: float, interval: float, clock: Clock | None = None) -> bool:
    """Test `condition` every `interval` seconds, and return whether it has become true within `seconds`."""
    clock = clock or Clock()
    deadline = clock.now() + round(seconds * 1e9)
    while not condition():
        if clock.now() >= deadline:
            return False
        clock.sleep(interval)
    return True
