# SPDX-License-Identifier: GPL-3.0-or-later
"""The names of packages, services and repositories that the roles use on each platform."""

import pytest
from ansible_collections.cloudvip.ha.plugins.filter.cluster import for_platform

from tests.unit.interpreter import ROOT
from tests.unit.sources import parse_yaml

DEBIAN, UBUNTU = ("Debian", "Debian", "12"), ("Debian", "Ubuntu", "24")
ENTERPRISE = [("RedHat", name, major) for name in ("AlmaLinux", "OracleLinux", "RedHat", "Rocky") for major in "89"]


def called(role, table, platform):
    """The entry of a role's table for a platform."""
    facts = dict(zip(("os_family", "distribution", "distribution_major_version"), platform, strict=True))
    text = (ROOT / f"roles/{role}/vars/main.yml").read_text()
    text = text.replace("{{ __pacemaker_platform['distribution_major_version'] }}", platform[2])
    return for_platform(parse_yaml(text)[f"__{role}_{table}_by_platform"], facts)


def test_debian_has_its_own_package_and_service_names():
    assert called("node", "base_packages", DEBIAN) == ["ca-certificates", "iproute2", "openssl", "procps"]
    assert called("node", "time_service", DEBIAN) == "chrony.service"
    assert "pacemaker-cli-utils" in called("pacemaker", "packages", DEBIAN)
    assert called("pacemaker", "repositories", DEBIAN) == []
    assert called("pacemaker", "shells", DEBIAN) == ["pcs", "crmsh"]


def test_ubuntu_differs_from_debian_in_the_packages_of_the_resource_agents():
    debian, ubuntu = (called("pacemaker", "packages", platform) for platform in (DEBIAN, UBUNTU))

    assert [name.replace("resource-agents", "resource-agents-base") for name in debian] == ubuntu
    assert "resource-agents-extra" in called("pacemaker", "agent_packages", UBUNTU)


@pytest.mark.parametrize("platform", ENTERPRISE)
def test_enterprise_linux_has_its_own_package_and_service_names(platform):
    assert called("node", "base_packages", platform) == ["ca-certificates", "iproute", "openssl", "procps-ng"]
    assert called("node", "time_service", platform) == "chronyd.service"
    assert called("pacemaker", "shells", platform) == ["pcs"]
    assert called("pacemaker", "packages", platform) == ["corosync", "pacemaker", "resource-agents"]


@pytest.mark.parametrize("major", ["8", "9", "10"])
def test_the_repository_of_the_cluster_packages_is_enabled(major):
    def repositories(distribution):
        return called("pacemaker", "repositories", ("RedHat", distribution, major))

    assert repositories("OracleLinux") == [f"ol{major}_addons"]
    assert repositories("AlmaLinux") == repositories("Rocky") == ["ha" if major == "8" else "highavailability"]
    # On RHEL, the repository needs a subscription, which the user has to enable.
    assert repositories("RedHat") == []


@pytest.mark.parametrize("platform", [DEBIAN, *ENTERPRISE])
def test_the_agent_runs_with_the_python_of_the_platform(platform):
    expected = "/usr/libexec/platform-python" if platform[2] == "8" else "/usr/bin/python3"

    assert called("vip_agent", "python", platform) == expected
