# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""Retry cloud API calls and poll for changes, with exponential back-off and a timeout."""

from __future__ import annotations

import random
import time
from collections.abc import Callable, Iterator
from typing import TypeVar

from ._cloud_errors import CloudError, WaitError

T = TypeVar("T")

_FIRST_PAUSE = 1.0
_LONGEST_PAUSE = 30.0


class Patience:
    """A retry policy with exponential back-off, jitter and a timeout.

    :param timeout: seconds after the first attempt; no attempt starts later
    :param clock: returns the monotonic time in seconds
    :param sleep: sleeps for the given seconds
    :param chance: returns a random number from 0 to 1, for the jitter
    """

    def __init__(
        self,
        timeout: float,
        clock: Callable[[], float] = time.monotonic,
        sleep: Callable[[float], None] = time.sleep,
        chance: Callable[[], float] = random.random,
    ) -> None:
        self.timeout = timeout
        self.clock = clock
        self.sleep = sleep
        self._chance = chance

    def _pauses(self) -> Iterator[float]:
        # Jitter: half of each pause is random, so that controllers that hit a rate limit together do not retry
        # together.
        pause = _FIRST_PAUSE
        while True:
            yield pause * (0.5 + self._chance() / 2)
            pause = min(2 * pause, _LONGEST_PAUSE)

    def call(self, function: Callable[[], T], worth_it: Callable[[CloudError], bool]) -> T:
        """Call `function`, and retry while `worth_it` accepts its CloudError. Raises the last error at the timeout."""
        deadline = self.clock() + self.timeout
        pauses = self._pauses()
        while True:
            pause = next(pauses)
            try:
                return function()
            except CloudError as error:
                if not worth_it(error) or self.clock() + pause > deadline:
                    raise
            self.sleep(pause)

    def until(self, what: str, read: Callable[[], T], done: Callable[[T], bool]) -> T:
        """Poll `read` until `done` accepts its result, and return that result. Raises WaitError at the timeout."""
        deadline = self.clock() + self.timeout
        pauses = self._pauses()
        while True:
            pause = next(pauses)
            value = read()
            if done(value):
                return value
            if self.clock() + pause > deadline:
                raise WaitError(what, self.timeout)
            self.sleep(pause)
