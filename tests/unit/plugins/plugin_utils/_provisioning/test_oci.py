# SPDX-License-Identifier: GPL-3.0-or-later
"""The options that the OCI modules get for a model."""

from __future__ import annotations

import json
from typing import Any

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._provisioning.oci.pods import (
    oci_new_addresses,
    oci_new_vnics,
)


def facts(**cidrs: list[str]) -> dict[str, Any]:
    """Return the facts of nodes that each have one VNIC in each of their given subnets."""
    return {
        node: {
            "instance_id": f"instance-{node}",
            "vnics": [
                {
                    "vnic_id": f"vnic-{node}-{cidr}",
                    "mac": "02:00:17:00:00:01",
                    "private_ip": cidr.replace("0/", "5/").split("/")[0],
                    "subnet_cidr": cidr,
                    "virtual_router_ip": "10.0.0.1",
                    "interface": "ens5",
                }
                for cidr in cidrs_of
            ],
        }
        for node, cidrs_of in cidrs.items()
    }


POD = {"name": "pod3", "address": "10.0.0.68", "prefix": 28, "subnet_id": "ocid1.subnet.pod3"}


def test_a_vnic_is_attached_only_to_nodes_that_have_none_in_a_customer_subnet() -> None:
    found = oci_new_vnics([POD], "vrouters", facts(vr1=["10.0.0.0/28", "10.0.0.64/28"], vr2=["10.0.0.0/28"]))

    assert found == [
        {
            "instance_id": "instance-vr2",
            "subnet_id": "ocid1.subnet.pod3",
            "display_name": "vrouters-net.pod3",
            "state": "present",
            "label": "cloudvip_pods (pod3) on vr2",
            "vip": "10.0.0.68",
        }
    ]


@pytest.mark.parametrize(
    "written",
    [
        {"pod3": {"address": "10.0.0.68", "subnet_id": POD["subnet_id"]}},
        json.dumps([POD]),
        [{**POD, "name": "Pod3", "address": " 10.0.0.68/28", "state": "Present"}, {**POD, "state": "Absent"}],
    ],
    ids=["by name", "JSON in an INI inventory", "upper case and blanks"],
)
def test_every_spelling_of_a_cloudvip_pods_entry_gives_the_same_vnics_and_address(written: object) -> None:
    inputs = ("vrouters", facts(vr1=["10.0.0.0/28"]))

    assert oci_new_vnics(written, *inputs) == oci_new_vnics([POD], *inputs)
    assert oci_new_addresses(written, *inputs) == oci_new_addresses([POD], *inputs)


def test_the_vip_of_a_new_customer_subnet_is_reserved_before_a_new_vnic_can_get_that_address() -> None:
    settled = {**POD, "name": "pod1", "address": "10.0.0.4", "subnet_id": "ocid1.subnet.pod1"}

    found = oci_new_addresses(
        [settled, POD], "vrouters", facts(vr1=["10.0.0.0/28", "10.0.0.64/28"], vr2=["10.0.0.0/28"])
    )

    assert found == [
        {
            "address": "10.0.0.68",
            "subnet_id": "ocid1.subnet.pod3",
            "vnic_ids": ["vnic-vr1-10.0.0.64/28"],
            "display_name": "vrouters-pod3",
            "tags": {},
            "label": "cloudvip_pods (pod3).address",
        }
    ]


def test_two_cloudvip_pods_entries_in_one_subnet_share_a_vnic_and_one_with_state_absent_gets_none() -> None:
    again = {**POD, "name": "pod4", "address": "10.0.0.69"}
    pods = [POD, again, {**POD, "subnet_id": "ocid1.subnet.other", "state": "absent"}]

    assert [a["label"] for a in oci_new_vnics(pods, "vrouters", facts(vr1=[]))] == ["cloudvip_pods (pod3) on vr1"]
