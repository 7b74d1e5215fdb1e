# SPDX-License-Identifier: GPL-3.0-or-later
"""IDs in messages become descriptions, except where the ID itself is needed."""

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._cloud.names import described, with_names

NAMES = {"ocid1.vnic.a": "n1's interface 10.0.0.5", "rtb-1": described("route table", "rtb-1", "private")}


@pytest.mark.parametrize(
    ("text", "said"),
    [
        ("remove the VNIC ocid1.vnic.a", "remove n1's interface 10.0.0.5"),
        ("It serves ocid1.vnic.a, rtb-1.", "It serves n1's interface 10.0.0.5, the route table 'private' (rtb-1)."),
        ("remove the VNIC ocid1.vnic.ab in rtb-12", None),
        ("route table 'private' (rtb-1)", None),
        ("run `aws ec2 delete-route --route-table-id rtb-1`", None),
    ],
)
def test_cloud_ids_in_error_messages_become_readable_names_except_in_commands_or_longer_ids(text, said):
    assert with_names(text, NAMES) == (said or text)


def test_a_cloud_object_is_described_by_its_id_plus_its_name_and_ip_address_if_they_are_known():
    assert [described("port", "p", *parts) for parts in (("a", "10.0.0.5"), ("", "10.0.0.5"), (None, None))] == [
        "the port 'a' with 10.0.0.5 (p)",
        "the port 10.0.0.5 (p)",
        "the port p",
    ]
