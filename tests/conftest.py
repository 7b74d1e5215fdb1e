# SPDX-License-Identifier: GPL-3.0-or-later
"""In continuous integration, a test that is skipped has failed: a green run has to mean that all of them ran."""

import os

import pytest


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport():
    report = yield
    if report.skipped and os.environ.get("CI"):
        report.outcome = "failed"
        report.longrepr = f"CI skips nothing. {report.longrepr[2]}"
    return report
