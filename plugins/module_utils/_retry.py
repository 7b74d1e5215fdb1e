# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""Repeat calls and wait, with a deadline. The caller passes the clock."""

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
    """How long to repeat a call.

    :param timeout: seconds from the first try of a call; no try begins later than this
    :param clock: monotonic seconds
    :param sleep: waits the given seconds
    :param chance: a number from 0 to 1, for the jitter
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
        # Half of each pause is random, so that controllers which were throttled together spread out.
        pause = _FIRST_PAUSE
        while True:
            yield pause * (0.5 + self._chance() / 2)
            pause = min(2 * pause, _LONGEST_PAUSE)

    def call(self, function: Callable[[], T], worth_it: Callable[[CloudError], bool]) -> T:
        """Call `function` until it raises no error that is `worth_it`. Raises the last CloudError."""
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
        """Read until `done` accepts the result, and return it. Raises WaitError."""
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
