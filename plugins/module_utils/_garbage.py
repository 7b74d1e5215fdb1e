# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Keep Python's garbage collector from slowing down a process that ends soon."""

from __future__ import annotations

import atexit
import gc


def collect_rarely() -> None:
    """Make garbage collection rare. Call this before importing a cloud's SDK.

    In a module that loads an SDK, the collector otherwise takes a third of the run time.
    """
    gc.set_threshold(200_000)
    # Skip the full collection that Python runs at exit.
    atexit.register(gc.freeze)
