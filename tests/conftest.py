# SPDX-License-Identifier: GPL-3.0-or-later
"""What holds for all tests: which of them depend on ansible-core, and that CI skips none."""

import os
import sys
from functools import cache
from types import ModuleType

import pytest
from hypothesis import HealthCheck, settings

# Every run tries the same examples, and a slow machine fails no test.
settings.register_profile(
    "seeded", derandomize=True, database=None, deadline=None, suppress_health_check=[HealthCheck.too_slow]
)
settings.load_profile("seeded")


# Tests of what Ansible loads by itself.
ANSIBLE_LOADS = tuple(f"tests/unit/plugins/{kind}/" for kind in ("action", "callback", "filter", "lookup"))


@cache
def plays(module):
    """Whether a module of the tests imports from `tests.unit.playing`, by itself or through another one."""
    seen, left = set(), [module]
    while left:
        for value in list(vars(left.pop()).values()):
            name = value.__name__ if isinstance(value, ModuleType) else getattr(value, "__module__", None)
            if isinstance(name, str) and name.startswith("tests.") and name in sys.modules and name not in seen:
                seen.add(name)
                left.append(sys.modules[name])
    return "tests.unit.playing" in seen


def pytest_itemcollected(item):
    if item.nodeid.startswith(ANSIBLE_LOADS) or plays(item.module):
        item.add_marker(pytest.mark.ansible)


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport():
    """In continuous integration, a test that is skipped has failed: a green run has to mean that all of them ran."""
    report = yield
    if report.skipped and os.environ.get("CI"):
        report.outcome = "failed"
        report.longrepr = f"CI skips nothing. {report.longrepr[2]}"
    return report
