# SPDX-License-Identifier: GPL-3.0-or-later
"""Power actions that take their time: the API accepts one at once, and carries it out later or never."""

from __future__ import annotations

import asyncio
import time
from collections.abc import Awaitable, Callable

from lab.control import LabError

_LOOK_AGAIN = 0.1


class SlowPower:
    """Carries power actions out after `delay(instance)` seconds, which may be changed while one waits."""

    def __init__(self) -> None:
        self.delay: Callable[[str], float] = lambda _: 0.0
        self._waiting: set[asyncio.Task[None]] = set()

    async def carry_out(self, instance: str, act: Callable[[], Awaitable[None]]) -> None:
        """Carry an action out, or return at once if it has to wait."""
        if self.delay(instance) <= 0:
            await act()
            return
        task = asyncio.create_task(self._wait(instance, act, time.monotonic()))
        self._waiting.add(task)
        task.add_done_callback(self._waiting.discard)

    async def _wait(self, instance: str, act: Callable[[], Awaitable[None]], began: float) -> None:
        while (left := began + self.delay(instance) - time.monotonic()) > 0:
            await asyncio.sleep(min(left, _LOOK_AGAIN))
        await act()

    def refuse_if_waiting(self) -> None:
        """Raises LabError if an accepted action has not been carried out yet."""
        if self._waiting:
            raise LabError("the cloud is still delaying a power action: wait for it, or run `lab api clear`")

    def forget(self) -> None:
        """Carry out nothing of what still waits."""
        for task in self._waiting:
            task.cancel()
