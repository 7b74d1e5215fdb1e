# SPDX-License-Identifier: GPL-3.0-or-later
"""Why a VIP is pending if the driver has given no result for it."""

from cloudvip.base.clock import Deadline
from cloudvip.base.model import Cause
from cloudvip.core.reconcile import Work, reconcile

from tests.unit.agent.fakes import FakeDriver


def pending(bench, seconds):
    mover, config = bench.mover, bench.mover.config()
    work = Work(Deadline(bench.clock, seconds), str, {})
    (reason,) = {*reconcile(mover, config, "main", config.groups["main"].vips, mover.netdev.read(), work).values()}
    return reason[:2]


def test_vips_for_which_a_slow_api_has_left_no_time_have_not_been_refused(bench):
    assert pending(bench, 0) == (Cause.NO_ANSWER, "not claimed: no time was left to ask the cloud")


def test_a_crash_of_the_driver_is_the_reason_of_its_vips(bench):
    bench.use(FakeDriver()).assign = lambda *_: 1 / 0

    cause, reason = pending(bench, 10)

    assert cause is Cause.REFUSED
    assert "ZeroDivisionError" in reason
