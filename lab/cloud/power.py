# SPDX-License-Identifier: GPL-3.0-or-later
"""Delayed power actions: the API accepts an action at once, and carries it out later or never."""

from __future__ import annotations

import asyncio
import time
from collections.abc import Awaitable, Callable

from lab.control import LabError

_LOOK_AGAIN = 0.1


class SlowPower:
    """Carries out power actions after `delay(instance)` seconds. The delay may change while an action is pending."""

    def __init__(self) -> None:
        self.delay: Callable[[str], float] = lambda _: 0.0
        self._waiting: set[asyncio.Task[None]] = set()

    async def carry_out(self, instance: str, act: Callable[[], Awaitable[None]]) -> None:
        """Carry out an action now, or schedule it in the background if the instance has a delay."""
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
        """Raise LabError if an accepted power action is still pending."""
        if self._waiting:
            raise LabError("the cloud is still delaying a power action: wait for it, or run `lab api clear`")

    def forget(self) -> None:
        """Cancel all pending power actions."""
        for task in self._waiting:
            task.cancel()
