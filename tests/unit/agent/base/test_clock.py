# SPDX-License-Identifier: GPL-3.0-or-later
"""The clocks, and the StallGuard that detects a frozen node."""

from __future__ import annotations

import threading

from cloudvip.base.clock import Clock, StallGuard

from tests.unit.agent.fakes import FakeClock


class ObservedClock(FakeClock):
    """A fake clock that lets a test wait until its uptime has been read a number of times."""

    def __init__(self) -> None:
        super().__init__()
        self._reads = threading.Semaphore(0)

    def uptime(self) -> float:
        self._reads.release()
        return super().uptime()

    def wait_for_reads(self, count: int) -> None:
        while self._reads.acquire(blocking=False):
            continue
        for _ in range(count):
            assert self._reads.acquire(timeout=10)


def test_the_stall_guard_still_reports_a_freeze_of_the_node_that_ended_before_it_was_queried() -> None:
    clock = ObservedClock()

    with StallGuard(clock, 1.0) as guard:
        clock.wait_for_reads(1)
        clock.frozen += 31
        clock.wait_for_reads(3)
        assert guard.stalled() == "this node stalled for 31 s"


def test_several_short_freezes_of_the_node_do_not_add_up_to_a_stall() -> None:
    clock = ObservedClock()

    with StallGuard(clock, 1.0) as guard:
        for _ in range(3):
            clock.frozen += 0.8
            clock.wait_for_reads(1)
        assert guard.stalled() == ""


def test_a_freeze_of_the_node_before_the_stall_guard_starts_is_ignored() -> None:
    clock = FakeClock()
    guard = StallGuard(clock, 1.0)
    clock.frozen += 31

    with guard:
        assert guard.stalled() == ""


def test_the_real_uptime_is_positive_and_never_decreases() -> None:
    clock = Clock()
    first = clock.uptime()

    assert clock.uptime() >= first > 0
