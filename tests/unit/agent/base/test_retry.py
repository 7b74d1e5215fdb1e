# SPDX-License-Identifier: GPL-3.0-or-later
"""The pool of threads that makes a cloud's API calls."""

import pytest
from cloudvip.base.clock import Deadline
from cloudvip.base.retry import in_parallel

from tests.unit.agent.fakes import FakeClock


@pytest.fixture(autouse=True)
def one_thread(monkeypatch):
    monkeypatch.setattr("cloudvip.base.retry._POOL", 1)


def test_work_that_yields_goes_on_after_the_waiting_items():
    attempts = []

    def work(item):
        for attempt in range(2):
            attempts.append(f"{item}{attempt}")
            yield

    assert in_parallel(work, "ab", Deadline(FakeClock(), 10)) == ""
    assert attempts == ["a0", "b0", "a1", "b1"]


def test_no_work_begins_after_the_deadline():
    clock = FakeClock()

    in_parallel(clock.sleep, [6, 6, 6], Deadline(clock, 10))

    assert clock.sleeps == [6, 6]


def test_an_exception_after_a_yield_is_reported_and_does_not_stop_the_other_items():
    quotients = []

    def work(item):
        yield
        quotients.append(1 / item)

    assert "ZeroDivisionError" in in_parallel(work, [0, 1], Deadline(FakeClock(), 10))
    assert quotients == [1]
