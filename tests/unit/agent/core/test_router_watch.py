# SPDX-License-Identifier: GPL-3.0-or-later
"""When the router's service repairs, if no netlink event arrives."""

import os
from itertools import pairwise
from unittest.mock import Mock

import pytest
from cloudvip.core.maintenance import MaintenancePeriod
from cloudvip.core.router import watch


@pytest.fixture
def pauses(bench, monkeypatch):
    """Return a function that runs the service for four repairs, and returns the seconds between them."""

    def run(subscription="", error="", meanwhile=lambda: None):
        times = []

        def repair(*_, **__):
            times.append(bench.clock.monotonic())
            if len(times) == 4:
                raise StopIteration
            if len(times) == 2:
                meanwhile()
            return error

        monkeypatch.setattr(watch, "repair", repair)
        monkeypatch.setattr(watch, "NetlinkWatcher", lambda _: Mock(problem=subscription, wait=bench.clock.sleep))
        # The service's handler would keep SIGTERM from ending pytest.
        monkeypatch.setattr(watch, "signal", Mock())
        with pytest.raises(StopIteration):
            watch.watch(bench.mover)
        return [b - a for a, b in pairwise(times)]

    return run


@pytest.mark.parametrize("failing", ["subscription", "error"])
def test_the_service_polls_while_its_subscription_or_a_repair_fails_and_says_so_once(bench, pauses, failing):
    assert pauses(**{failing: "it fails"}) == [5.5] * 3
    assert sum("it fails" in line for line in bench.log.lines) == 1


@pytest.mark.parametrize("change", ["configuration", "maintenance", "claim", "limit"])
def test_an_idle_service_repairs_rarely_but_soon_after_a_change_that_causes_no_event(
    bench, pauses, monkeypatch, change
):
    changes = {
        "configuration": lambda: os.utime(bench.config_file, (1, 1)),
        "maintenance": lambda: bench.mover.maintenance.enter(MaintenancePeriod("", 0)),
        "claim": lambda: bench.mover.claim("main", 5),
        "limit": lambda: monkeypatch.setattr(watch, "sysctl", lambda _: "1"),
    }

    assert pauses(meanwhile=changes[change]) == [121, 5.5, 121]
