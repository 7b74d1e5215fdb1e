# SPDX-License-Identifier: GPL-3.0-or-later
"""Options, markers, timeouts and the order of the tests. In CI, a skipped test fails."""

import os
import subprocess
from functools import cache
from pathlib import Path

import pytest
from hypothesis import HealthCheck, settings

# Without this, an assertion that fails in a helper of the lab tests shows no values.
pytest.register_assert_rewrite("tests.lab", "tests.soak")

# Every run tries the same examples, and a slow machine fails no test.
settings.register_profile(
    "seeded", derandomize=True, database=None, deadline=None, suppress_health_check=[HealthCheck.too_slow]
)
settings.load_profile("seeded")


# A test in the lab that runs alone first builds its recipe, and each recipe on which that one builds.
TIMEOUT_SECONDS = {"unit": 300, "integration": 1800, "lab": 3600, "soak": 3600}


def pytest_configure(config):
    if not config.option.markexpr and config.args_source is pytest.Config.ArgsSource.TESTPATHS:
        config.option.markexpr = "not slow and not soak"


def pytest_itemcollected(item):
    level = item.nodeid.split("/")[1]
    if not item.get_closest_marker("timeout") and item.config.getoption("--timeout") is None:
        item.add_marker(pytest.mark.timeout(TIMEOUT_SECONDS[level]))
    if level == "soak":
        item.add_marker(pytest.mark.soak)
    # These tests install and start the real Neutron. The contract's fixture `cloud` requests it only when it runs.
    is_contract = "cloud" in item.fixturenames and "openstack" in item.nodeid and "/vip_agent/" not in item.nodeid
    if is_contract or "control_plane" in item.fixturenames:
        item.add_marker(pytest.mark.root)
        item.add_marker(pytest.mark.slow)


@cache
def is_privileged():
    """Root in a container may lack the capabilities that the tests need."""
    return os.geteuid() == 0 and subprocess.getstatusoutput("unshare --net --mount ip link set lo up")[0] == 0


def pytest_runtest_setup(item):
    if item.get_closest_marker("root") and not is_privileged():
        pytest.skip("needs root, with iproute2 and the right to create namespaces")


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport():
    """In continuous integration, a test that is skipped has failed: a green run has to mean that all of them ran."""
    report = yield
    if report.skipped and os.environ.get("CI"):
        report.outcome = "failed"
        report.longrepr = f"CI skips nothing. {report.longrepr[2]}"
    return report


def pytest_addoption(parser):
    add = parser.getgroup("lab", "the stories and the soak").addoption
    add("--keep", action="store_true", help="leave the lab up")
    add("--count-runs", type=Path, metavar="FILE", help="append a line for each build and each further playbook run")
    add("--outage", type=int, default=60, help="seconds that an outage of the cloud's services lasts")
    add("--flaps", type=int, default=100, help="number of random flaps of VRRP adverts")
    add("--freezes", type=int, default=3, help="number of freezes of a node, of up to a minute each")
    add("--splits", type=int, default=4, help="number of splits of a pair with fencing")
    add("--switchovers", type=int, default=4, help="number of Patroni's switchovers")
    add("--seed", type=int, help="the seed of the soak's random tests (default: a new one each time)")


def pytest_make_parametrize_id(val, argname):
    return val.name if argname == "recipe" else None


@pytest.hookimpl(trylast=True)
def pytest_collection_modifyitems(items):
    """Within a story, group the tests by their cluster, and begin each group with the test that builds it."""
    folders = {}

    def position(item):
        recipe = getattr(item, "callspec", None) and item.callspec.params.get("recipe")
        folder = folders.setdefault(
            item.path.parent if item.nodeid.startswith(("tests/lab", "tests/soak")) else None, len(folders)
        )
        return folder, recipe.number if recipe else -1, not item.get_closest_marker("unbuilt")

    items.sort(key=position)
