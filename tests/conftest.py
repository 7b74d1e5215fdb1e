# SPDX-License-Identifier: GPL-3.0-or-later
"""What holds for all tests: which of them depend on ansible-core, which are slow, and that CI skips none."""

import os
import sys
from functools import cache
from types import ModuleType

import pytest
from hypothesis import HealthCheck, settings

# Without this, an assertion that fails in a helper of the lab tests shows no values.
pytest.register_assert_rewrite("tests.lab")

# Every run tries the same examples, and a slow machine fails no test.
settings.register_profile(
    "seeded", derandomize=True, database=None, deadline=None, suppress_health_check=[HealthCheck.too_slow]
)
settings.load_profile("seeded")


# Tests of what Ansible loads by itself.
ANSIBLE_LOADS = tuple(f"tests/unit/plugins/{kind}/" for kind in ("action", "callback", "filter", "lookup"))
# A test that uses one of these takes seconds, or needs a program that `make test` does not install.
SLOW_PATHS = ("tests/collection/", "tests/unit/page/test_browser.py")
SLOW_HELPERS = {
    "tests.unit.contract.tenancy",
    "tests.unit.monitoring.promtool",
    "tests.unit.playing",
    "tests.unit.roles.firewall.hosts",
    "tests.unit.roles.vip_agent.network",
}
SLOW_FIXTURES = {"aws_account", "control_plane"}


@cache
def helpers(module):
    """The modules of the tests from which one imports, by itself or through another one."""
    seen, left = set(), [module]
    while left:
        for value in list(vars(left.pop()).values()):
            name = value.__name__ if isinstance(value, ModuleType) else getattr(value, "__module__", None)
            if isinstance(name, str) and name.startswith("tests.") and name in sys.modules and name not in seen:
                seen.add(name)
                left.append(sys.modules[name])
    return seen


def pytest_itemcollected(item):
    if item.nodeid.startswith(ANSIBLE_LOADS) or "tests.unit.playing" in helpers(item.module):
        item.add_marker(pytest.mark.ansible)
    is_slow = SLOW_HELPERS & helpers(item.module) or SLOW_FIXTURES & set(item.fixturenames)
    if is_slow or item.nodeid.startswith(SLOW_PATHS):
        item.add_marker(pytest.mark.integration)


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport():
    """In continuous integration, a test that is skipped has failed: a green run has to mean that all of them ran."""
    report = yield
    if report.skipped and os.environ.get("CI"):
        report.outcome = "failed"
        report.longrepr = f"CI skips nothing. {report.longrepr[2]}"
    return report
