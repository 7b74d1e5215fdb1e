# SPDX-License-Identifier: GPL-3.0-or-later
import pytest
from ansible.errors import AnsibleFilterError
from ansible_collections.cloudvip.ha.plugins.filter import cluster, compat

pytestmark = pytest.mark.ansible
TABLE = {"default": "any", "RedHat": "family", "RedHat 8": "family 8", "Rocky": "Rocky", "Rocky 8": "Rocky 8"}


def test_a_deprecated_filter_still_returns_its_result_and_raises_filter_errors():
    filters = compat.FilterModule().filters()

    assert filters["corosync_ids"](["n1", "n2"], files={}, running={}) == {"n1": 1, "n2": 2}
    with pytest.raises(AnsibleFilterError, match="nothing was touched"):
        filters["vip_model"]("no list", cluster="web", nodes=["n1", "n2"])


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
