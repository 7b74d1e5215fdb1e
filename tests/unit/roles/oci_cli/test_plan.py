# SPDX-License-Identifier: GPL-3.0-or-later
"""Where the role `oci_cli` gets the CLI from."""

from __future__ import annotations

from typing import Any

import pytest
import yaml
from ansible_collections.cloudvip.ha.plugins.filter.cluster import for_platform
from ansible_collections.cloudvip.ha.plugins.plugin_utils._roles.oci_cli import installation

from tests.unit.interpreter import ROOT

PACKAGES = yaml.safe_load((ROOT / "roles/oci_cli/vars/main.yml").read_text())["__oci_cli_package_by_platform"]
WHEELS = ("wheels", "/usr/local/bin/oci")


def source(distribution: str, major: str, **given: Any) -> tuple[str, str]:
    facts = {"os_family": "RedHat", "distribution": distribution, "distribution_major_version": major}
    defaults = {
        **dict.fromkeys(("wheel_dir", "metadata_url", "federation_endpoint"), ""),
        "has_index": False,
        "python": "/usr/bin/python3",
        "package": for_platform(PACKAGES, facts)["name"],
        "wheels": (ROOT / "roles/oci_cli/files/requirements.txt").read_text(),
        "home": "/opt/cli",
        "link": WHEELS[1],
    }
    plan = installation({**defaults, **given})
    return plan["provider"], plan["program"]


@pytest.mark.parametrize("major", ["8", "9"])
def test_oracle_linux_installs_the_oci_cli_rpm_unless_wheels_or_a_python_are_configured(major: str) -> None:
    assert source("OracleLinux", major) == ("package", "/usr/bin/oci")
    for given in ({"wheel_dir": "/tmp"}, {"has_index": True}, {"python": "/usr/bin/python3.11"}):
        assert source("OracleLinux", major, **given) == WHEELS


def test_platforms_other_than_oracle_linux_install_the_oci_cli_from_wheels() -> None:
    assert source("OracleLinux", "10") == source("Rocky", "9") == WHEELS
