# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""Keep Python's garbage collector from slowing down a process that ends soon."""

from __future__ import annotations

import atexit
import gc


def collect_rarely() -> None:
    """Call this early. In a module that loads a cloud's SDK, the search for garbage takes a third of the time."""
    gc.set_threshold(200_000)
    # Python would search again when the process ends.
    atexit.register(gc.freeze)
