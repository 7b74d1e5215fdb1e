# SPDX-License-Identifier: GPL-3.0-or-later
import pytest
from ansible_collections.cloudvip.ha.plugins.filter import cluster

pytestmark = pytest.mark.ansible
TABLE = {"default": "any", "RedHat": "family", "RedHat 8": "family 8", "Rocky": "Rocky", "Rocky 8": "Rocky 8"}


@pytest.mark.parametrize(
    ("distribution", "family", "version", "entry"),
    [
        ("Rocky", "RedHat", "8", "Rocky 8"),
        ("Rocky", "RedHat", "9", "Rocky"),
        ("AlmaLinux", "RedHat", "8", "family 8"),
        ("AlmaLinux", "RedHat", "9", "family"),
        ("Debian", "Debian", "12", "any"),
    ],
)
def test_for_platform_picks_the_most_specific_entry(distribution, family, version, entry):
    facts = {"distribution": distribution, "os_family": family, "distribution_major_version": version}

    assert cluster.for_platform(TABLE, facts) == entry


def test_the_cloud_record_filter_ignores_case_and_spaces_in_the_cloud_name_and_defaults_to_oci():
    assert cluster.cloud_record(" OpenStack ")["role"] == "openstack"
    assert cluster.cloud_record("")["role"] == "oci"
    assert cluster.cloud_record("none")["role"] == ""
