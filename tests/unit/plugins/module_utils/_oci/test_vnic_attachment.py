# SPDX-License-Identifier: GPL-3.0-or-later
"""The plan for the VNICs of instances."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._oci.errors import PlanError
from ansible_collections.cloudvip.ha.plugins.module_utils._oci.vnic_attachment import (
    AttachedVnic,
    VnicAttachmentRequest,
    cidr_of,
    find,
    parse,
)

WANTED = VnicAttachmentRequest("instance-a", "subnet", "pod1", "192.0.2.5", (), True, "present", "a pod1")
UNWANTED = replace(WANTED, state="absent")
OURS = AttachedVnic(
    "vnic-1", "subnet", "pod1", False, "c", "mac", "192.0.2.5", False, {}, (), None, "att", "instance-a"
)
OTHER = replace(OURS, id="vnic-2", display_name="someone's")


@pytest.mark.parametrize(
    ("request_", "vnics", "meant"),
    [
        pytest.param(WANTED, [OTHER], OTHER, id="another name will do"),
        pytest.param(WANTED, [OTHER, OURS], OURS, id="that of the name comes first"),
        pytest.param(WANTED, [replace(OURS, subnet_id="x")], None, id="in another subnet"),
        pytest.param(WANTED, [replace(OURS, instance_id="x")], None, id="of another instance"),
        pytest.param(UNWANTED, [OTHER, OURS], OURS, id="detach by name"),
        pytest.param(UNWANTED, [OTHER], None, id="another name stays"),
    ],
)
def test_a_requested_attachment_matches_an_existing_vnic_by_instance_and_subnet_and_then_by_name(
    request_: VnicAttachmentRequest, vnics: list[AttachedVnic], meant: AttachedVnic | None
) -> None:
    assert find(request_, vnics) == meant


def param(**changes: Any) -> dict[str, Any]:
    given = {"instance_id": "i", "subnet_id": "s", "display_name": "pod1", "private_ip": None, "nsg_ids": None}
    return {**given, "skip_source_dest_check": False, "state": "present", "label": None, "vip": None, **changes}


@pytest.mark.parametrize(
    ("params", "problem"),
    [
        ([param(private_ip="192.0.2.5/24")], "attachments[0].private_ip = '192.0.2.5/24': expected an IPv4 address"),
        (
            [param(), param(label="x")],
            "x.subnet_id = 's': expected at most one VNIC of an instance in each subnet, but attachments[0] already "
            "gives this instance one there. Remove one of the two entries, or choose another subnet",
        ),
        (
            [param(label="x"), param(label="x", subnet_id="t")],
            "attachments[1].label = 'x': expected a label of its own",
        ),
    ],
)
def test_unusable_options_are_refused(params: list[dict[str, Any]], problem: str) -> None:
    with pytest.raises(PlanError) as caught:
        parse(params)

    assert caught.value.problems == [problem]


def test_cidr_of_returns_the_block_that_contains_the_address_or_else_the_first() -> None:
    cidrs = ["192.0.2.0/28", "198.51.100.0/28"]

    assert [cidr_of(a, cidrs) for a in ("198.51.100.3", "192.0.2.3", None)] == [cidrs[1], cidrs[0], cidrs[0]]
