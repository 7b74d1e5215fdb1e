# SPDX-License-Identifier: GPL-3.0-or-later
"""Mark the tests that are slow or depend on ansible-core, skip those that need root, and let CI skip none."""

import os
import subprocess
import sys
from functools import cache
from pathlib import Path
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
# CI has no time for these, or for their programs: a browser, hcloud, Oracle's CLI, promtool, ansible-builder.
SLOW_PATHS = (
    "tests/collection/",
    "tests/unit/contract/test_ownership.py",
    "tests/unit/lab/test_hetzner.py",
    "tests/unit/monitoring/",
    "tests/unit/page/test_browser.py",
    "tests/unit/plugins/modules/test_aws_cluster.py",
    "tests/unit/roles/firewall/test_role.py",
    "tests/unit/roles/oci/test_role.py",
    "tests/unit/roles/oci_cli/test_emergency.py",
    "tests/unit/roles/oci_cli/test_role.py",
    "tests/unit/roles/vip_agent/test_command_rate.py",
    "tests/unit/roles/vip_agent/test_l2.py",
)
ROOT_HELPERS = {"tests.unit.roles.fake_nodes", "tests.unit.roles.firewall.hosts"}
# A test that uses one of these takes seconds, or needs a program that `make test` does not install.
INTEGRATION_HELPERS = {
    "tests.unit.contract.tenancy",
    "tests.unit.playing",
    "tests.unit.roles.firewall.hosts",
    "tests.unit.roles.vip_agent.network",
}
NOT_QUICK = ("integration", "thorough", "long")


def pytest_configure(config):
    if config.args_source is pytest.Config.ArgsSource.TESTPATHS and not config.option.markexpr:
        config.option.markexpr = " and ".join(f"not {marker}" for marker in NOT_QUICK)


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


def needs_neutron(item):
    # The fixtures of the contract suite request Neutron only when they run.
    is_openstack_contract = "tests.unit.contract.tenancy" in helpers(item.module) and "openstack" in item.nodeid
    return is_openstack_contract or "control_plane" in item.fixturenames


def pytest_itemcollected(item):
    if item.nodeid.startswith(ANSIBLE_LOADS) or "tests.unit.playing" in helpers(item.module):
        item.add_marker(pytest.mark.ansible)
    if item.nodeid.startswith(("tests/lab/", "tests/soak/")):
        if item.nodeid.startswith("tests/soak/"):
            item.add_marker(pytest.mark.soak)
        item.add_marker(pytest.mark.timeout(1800))
        return
    has_neutron = needs_neutron(item)
    if has_neutron or ROOT_HELPERS & helpers(item.module):
        item.add_marker(pytest.mark.root)
    if has_neutron or item.nodeid.startswith(SLOW_PATHS):
        item.add_marker(pytest.mark.slow)
    if (
        item.get_closest_marker("slow")
        or INTEGRATION_HELPERS & helpers(item.module)
        or "aws_account" in item.fixturenames
    ):
        item.add_marker(pytest.mark.integration)
    if not any(map(item.get_closest_marker, NOT_QUICK)):
        item.add_marker(pytest.mark.timeout(300))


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
        folder = folders.setdefault(item.path.parent if "lab" in item.fixturenames else None, len(folders))
        return folder, recipe.number if recipe else -1, not item.get_closest_marker("unbuilt")

    items.sort(key=position)
