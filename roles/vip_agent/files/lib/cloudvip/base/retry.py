# SPDX-License-Identifier: GPL-3.0-or-later
"""Calls of a cloud: many at the same time, and how long to wait before a failed one is tried again, if at all."""

import collections
from typing import Callable, Deque, List, Optional, Sequence, TypeVar

from cloudvip.base import crash
from cloudvip.base.clock import Deadline
from cloudvip.base.errors import CloudError, ErrorKind

_T = TypeVar("_T")

# More calls than this at once meet the service's throttling sooner than they save time.
_POOL = 32
_FIRST = 0.2
_LONGEST = 5.0
# All the calls of a claim together keep to this rate while the service throttles or fails. The last one of fifty need
# not wait as long as fifty must: it is all that keeps the group from starting.
_CALLS_PER_SECOND = 10.0
_LONGEST_ALONE = 1.0
# A new policy or object takes seconds to be seen everywhere, so the first "not found" may be wrong; the fourth is not.
_PERMISSION_ATTEMPTS = 4
_CONFLICT_ATTEMPTS = 6


def at_once(work: Callable[[_T], None], items: Sequence[_T], deadline: Deadline) -> str:
    """Work on all items at the same time. Returns at the deadline at the latest, whatever is still going on.

    Returns the report of the first unexpected exception, or an empty string. The other items are still worked on.
    """
    crashes: List[str] = []
    waiting: Deque[_T] = collections.deque(items)

    def run() -> None:
        while True:
            try:
                item = waiting.popleft()
            except IndexError:
                return
            try:
                work(item)
            except Exception as error:
                crashes.append(crash.report(error))

    for thread in [crash.start_thread(run) for _number in range(min(_POOL, len(items)))]:
        thread.join(max(0.0, deadline.remaining()))
    return crashes[0] if crashes else ""


def delay(error: CloudError, attempt: int, calls: int, uniform: Callable[[float, float], float]) -> Optional[float]:
    """Seconds to wait before the next attempt, or None when another one is of no use.

    attempt: how many attempts have failed in this way so far, from 1. calls: how many calls are still to
    succeed, this one included. uniform: the source of the jitter.
    """
    if error.kind is ErrorKind.PERMISSION and attempt >= _PERMISSION_ATTEMPTS:
        return None
    if error.kind is ErrorKind.CONFLICT and attempt >= _CONFLICT_ATTEMPTS:
        return None
    if error.kind in (ErrorKind.AUTH, ErrorKind.FATAL):
        return None
    longest = _LONGEST
    if error.kind is ErrorKind.RETRYABLE:
        longest = min(_LONGEST, max(_LONGEST_ALONE, calls / _CALLS_PER_SECOND))
    ceiling = min(longest, _FIRST * 2.0 ** min(attempt, 16))
    return max(error.retry_after or 0.0, uniform(ceiling / 2, ceiling))
