# SPDX-License-Identifier: GPL-3.0-or-later
"""Run cloud API calls in parallel, and compute the back-off before a failed call is retried."""

import collections
from typing import Callable, Deque, Iterator, List, Optional, Sequence, TypeVar

from cloudvip.base import crash
from cloudvip.base.clock import Deadline
from cloudvip.base.errors import CloudError, ErrorKind

_T = TypeVar("_T")

# Maximum number of parallel calls. More would trigger the API's rate limit rather than save time.
_POOL = 32
_BASE_DELAY = 0.2
_MAX_DELAY = 5.0
# While the API throttles or fails, the retries of a claim together stay below this rate. The back-off shrinks to
# _MAX_DELAY_FEW_CALLS as calls succeed, because even one remaining call keeps the group from starting.
_CALLS_PER_SECOND = 10.0
_MAX_DELAY_FEW_CALLS = 1.0
# A new policy or object takes seconds to propagate, so "not found" is believed only at the fourth attempt.
_MOST_ATTEMPTS = {ErrorKind.PERMISSION: 4, ErrorKind.CONFLICT: 6, ErrorKind.AUTH: 1, ErrorKind.FATAL: 1}


def in_parallel(work: Callable[[_T], Optional[Iterator[None]]], items: Sequence[_T], deadline: Deadline) -> str:
    """Call `work` for each item in parallel threads, and wait until all finish or the deadline passes.

    Work that retries is a generator, and yields before each back-off. Its item then queues behind the others, so that
    failing items cannot occupy all threads. Nothing begins or resumes after the deadline, but a call may still be
    running when this function returns.

    Return the description of the first unexpected exception, or an empty string. An exception does not stop the other
    items.
    """

    def steps(item: _T) -> Iterator[None]:
        yield from work(item) or ()

    crashes: List[str] = []
    waiting: Deque[Iterator[None]] = collections.deque(map(steps, items))

    def run() -> None:
        while deadline.remaining() > 0:
            try:
                task = waiting.popleft()
            except IndexError:
                return
            try:
                next(task)
                waiting.append(task)
            except StopIteration:
                pass
            except Exception as error:
                crashes.append(crash.report(error))

    for thread in [crash.start_thread(run) for _number in range(min(_POOL, len(items)))]:
        thread.join(max(0.0, deadline.remaining()))
    return crashes[0] if crashes else ""


def call_timeout(seconds: float, deadline: Deadline) -> float:
    """Return the timeout of one call: `seconds`, or less before the deadline. Raises CloudError after it."""
    timeout = min(seconds, deadline.remaining())
    if timeout <= 0:
        raise CloudError(ErrorKind.RETRYABLE, "no time left")
    return timeout


def backoff(error: CloudError, attempt: int, calls: int, uniform: Callable[[float, float], float]) -> Optional[float]:
    """Return the back-off in seconds before the next attempt, or None if a retry is pointless.

    attempt: how many attempts have failed with this kind of error, from 1.
    calls: how many calls have yet to succeed, including this one.
    uniform: the source of the jitter.
    """
    if error.kind in _MOST_ATTEMPTS and attempt >= _MOST_ATTEMPTS[error.kind]:
        return None
    longest = _MAX_DELAY
    if error.kind is ErrorKind.RETRYABLE:
        longest = min(_MAX_DELAY, max(_MAX_DELAY_FEW_CALLS, calls / _CALLS_PER_SECOND))
    ceiling = min(longest, _BASE_DELAY * 2.0 ** min(attempt, 16))
    return max(error.retry_after or 0.0, uniform(ceiling / 2, ceiling))
