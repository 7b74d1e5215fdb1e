# SPDX-License-Identifier: GPL-3.0-or-later
"""Size the conntrack table for a router. With up to 1 GB of memory, the kernel's default is at most 8,192 entries."""

import contextlib
import os
from typing import List

_SYSCTL = "/proc/sys/net/netfilter/nf_conntrack_"
# An entry takes about 320 bytes, so a full table takes 2 % of the memory.
_MEMORY_PER_ENTRY = 16384
# The kernel's largest default, for which conntrackd's cache is sized.
_MOST = 262144


def raise_limit() -> List[str]:
    """Raise nf_conntrack_max according to the memory if it has the kernel's default, and return the change."""
    wanted = min(os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") // _MEMORY_PER_ENTRY, _MOST)
    # The sysctl is missing until nf_conntrack is loaded, and read-only in a container.
    with contextlib.suppress(OSError):
        limit, buckets = _read("max"), _read("buckets")
        # The default is the number of buckets, or four times that before Linux 5.15. Any other value is the user's.
        # The buckets stay as they are, because the kernel may drop packets while it resizes the table.
        if limit < wanted and limit in (buckets, 4 * buckets):
            with open(_SYSCTL + "max", "w", encoding="ascii") as stream:
                stream.write(str(wanted))
            return [f"sysctl -w net.netfilter.nf_conntrack_max={wanted}"]
    return []


def _read(name: str) -> int:
    with open(_SYSCTL + name, encoding="ascii") as stream:
        return int(stream.read())
