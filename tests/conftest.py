# SPDX-License-Identifier: GPL-3.0-or-later
"""In continuous integration, a test that is skipped has failed: a green run has to mean that all of them ran."""

import os

import pytest
from hypothesis import HealthCheck, settings

# Every run tries the same examples, and a slow machine fails no test.
settings.register_profile(
    "seeded", derandomize=True, database=None, deadline=None, suppress_health_check=[HealthCheck.too_slow]
)
settings.load_profile("seeded")


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport():
    report = yield
    if report.skipped and os.environ.get("CI"):
        report.outcome = "failed"
        report.longrepr = f"CI skips nothing. {report.longrepr[2]}"
    return report
