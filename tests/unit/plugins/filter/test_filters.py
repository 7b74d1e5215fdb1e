# SPDX-License-Identifier: GPL-3.0-or-later
import pytest
from ansible.errors import AnsibleFilterError
from ansible_collections.cloudvip.ha.plugins.filter import cluster, compat

pytestmark = pytest.mark.ansible
TABLE = {"default": "any", "RedHat": "family", "RedHat 8": "family 8", "Rocky": "Rocky", "Rocky 8": "Rocky 8"}


def test_a_released_filter_answers_and_refuses_as_a_filter():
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
def test_the_most_specific_entry_counts(distribution, family, version, entry):
    facts = {"distribution": distribution, "os_family": family, "distribution_major_version": version}

    assert cluster.for_platform(TABLE, facts) == entry


def test_a_record_is_found_as_people_write_its_name():
    assert cluster.cloud_record(" OpenStack ")["role"] == "openstack"
    assert cluster.cloud_record("")["role"] == "oci"
    assert cluster.cloud_record("none")["role"] == ""
