# SPDX-License-Identifier: GPL-3.0-or-later
"""How long and how often a call is tried again."""

from __future__ import annotations

from unittest.mock import Mock

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._oci.errors import OciError
from ansible_collections.cloudvip.ha.plugins.module_utils._retry import RetryPolicy


class Time:
    """A fake clock that advances only during `sleep`."""

    def __init__(self) -> None:
        self.now = 1000.0
        self.sleeps: list[float] = []

    def clock(self) -> float:
        return self.now

    def sleep(self, seconds: float) -> None:
        self.sleeps.append(seconds)
        self.now += seconds


BUSY = OciError("GetVnic", "retryable", 503, "ServiceUnavailable", "Later")


def patience(time: Time, timeout: float = 120, chance: float = 1.0) -> RetryPolicy:
    return RetryPolicy(timeout, time.clock, time.sleep, lambda: chance)


def test_pauses_double_up_to_half_a_minute() -> None:
    time, call = Time(), Mock(side_effect=[*[BUSY] * 7, "done"])

    assert patience(time).call(call, lambda _error: True) == "done"
    assert time.sleeps == [1, 2, 4, 8, 16, 30, 30]


def test_jitter_shortens_a_pause_by_at_most_half() -> None:
    time, call = Time(), Mock(side_effect=[BUSY, BUSY, "done"])

    patience(time, chance=0.0).call(call, lambda _error: True)

    assert time.sleeps == [0.5, 1.0]


def test_the_last_error_is_raised_when_no_try_fits_before_the_deadline() -> None:
    time, call = Time(), Mock(side_effect=BUSY)

    with pytest.raises(OciError) as caught:
        patience(time, timeout=10).call(call, lambda _error: True)

    assert caught.value is BUSY
    assert time.sleeps == [1, 2, 4]
