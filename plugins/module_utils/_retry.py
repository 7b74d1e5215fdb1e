# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Retry cloud API calls and poll for changes, with exponential back-off and a timeout."""

from __future__ import annotations

import random
import time
from collections.abc import Callable, Iterator
from typing import TypeVar

from ._cloud_errors import ApiError, WaitError

T = TypeVar("T")

_FIRST_PAUSE = 1.0
_LONGEST_PAUSE = 30.0


class RetryPolicy:
    """A retry policy with exponential back-off, jitter and a timeout.

    :param timeout: seconds after the first attempt; no attempt starts later
    :param clock: returns the monotonic time in seconds
    :param sleep: sleeps for the given seconds
    :param jitter: returns a random number from 0 to 1
    """

    def __init__(
        self,
        timeout: float,
        clock: Callable[[], float] = time.monotonic,
        sleep: Callable[[float], None] = time.sleep,
        jitter: Callable[[], float] = random.random,
    ) -> None:
        self.timeout = timeout
        self.clock = clock
        self.sleep = sleep
        self._jitter = jitter

    def _attempts(self) -> Iterator[None]:
        """Yield once for each attempt, and sleep in between. Ends if the next attempt would start after the timeout."""
        deadline = self.clock() + self.timeout
        longest = _FIRST_PAUSE
        yield
        # Half of each pause is random, so that controllers that hit a rate limit together do not retry together.
        while (pause := longest * (0.5 + self._jitter() / 2)) + self.clock() <= deadline:
            self.sleep(pause)
            longest = min(2 * longest, _LONGEST_PAUSE)
            yield

    def call(self, function: Callable[[], T], should_retry: Callable[[ApiError], bool]) -> T:
        """Call `function`, and retry while `should_retry` accepts its ApiError. Raises the last error on timeout."""
        for _attempt in self._attempts():
            try:
                return function()
            except ApiError as error:
                if not should_retry(error):
                    raise
                last = error
        raise last

    def poll(self, awaited: str, read: Callable[[], T], done: Callable[[T], bool]) -> T:
        """Poll `read` until `done` accepts its result, and return that result. Raises WaitError at the timeout."""
        for _attempt in self._attempts():
            if done(value := read()):
                return value
        raise WaitError(awaited, self.timeout)
