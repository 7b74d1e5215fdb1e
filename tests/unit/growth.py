# SPDX-License-Identifier: GPL-3.0-or-later
"""Measure how work grows with its input, in executed lines, which do not depend on the machine's load."""

import sys
from collections.abc import Callable


def _lines(work: Callable[[], object]) -> int:
    count, previous = 0, sys.gettrace()

    def trace(*_):
        nonlocal count
        count += 1
        return trace

    sys.settrace(trace)
    try:
        work()
    finally:
        sys.settrace(previous)
    return count


def is_linear(prepare: Callable[[list[str]], Callable[[], object]]) -> bool:
    """Return whether each further VIP costs the same. `prepare` takes the VIPs' addresses, and returns the work."""
    addresses = [f"10.0.2.{number}" for number in range(1, 102)]
    # The first round only fills the caches and imports the modules.
    _, few, more, most = (_lines(prepare(addresses[:count])) for count in (1, 1, 51, 101))
    return most - more < 1.05 * (more - few)
