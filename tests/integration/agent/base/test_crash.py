# SPDX-License-Identifier: GPL-3.0-or-later
"""An unexpected exception in a health check is reported with its type, message and location."""

import pytest
from cloudvip.core import checks

from tests.unit.agent.base.test_crash import REPORT, bug, journal

__all__ = ["journal"]


@pytest.mark.root
def test_a_health_check_that_raises_fails_with_the_exceptions_report(monkeypatch):
    assert REPORT.search(checks.run_checks([checks.Check("web", 5, 1, bug)])["web"])

    monkeypatch.setattr(checks, "_run_checks_in_program", bug)
    assert REPORT.search(checks.run_checks_as_user([checks.Check("web", 5, 1, str, "nobody")])["web"])
