# SPDX-License-Identifier: GPL-3.0-or-later
"""VNIC attachments and detachments that fail or are delayed in OCI."""

from __future__ import annotations

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._oci.errors import ModuleError, OciError
from ansible_collections.cloudvip.ha.plugins.module_utils._oci.vnic_attachment import (
    VnicAttachment,
    VnicAttachmentRequest,
)

from tests.unit.plugins.world import World


def begin(world: World) -> VnicAttachment:
    topology = world.topology
    place = topology.instance("vr1").id, topology.subnet("isv").id
    return world.cloud.compute.attach_vnic(VnicAttachmentRequest(*place, "isv", None, (), False, "present", "isv"))


def test_a_vnic_attachment_that_starts_detaching_while_it_is_awaited_is_an_error(world: World) -> None:
    begun = begin(world)
    cloud = world.lab.cloud
    world.lab.call(cloud.settle, [cloud.attachments[begun.id]])
    world.lab.do(cloud.detach_vnic(begun.id))

    with pytest.raises(ModuleError, match=f"{begun.id} failed: it became DETACHING"):
        world.cloud.compute.attached(begun)


def test_a_detachment_is_retried_while_oci_answers_incorrect_state(world: World) -> None:
    compute = world.cloud.compute
    vnic = compute.attached(begin(world))
    world.lab.fault(effect="status", status=409, code="IncorrectState", method="DELETE", count=2)

    compute.detach_vnic(vnic)

    assert vnic.id not in world.lab.cloud.vnics


def test_a_detachment_that_is_not_allowed_is_an_error(world: World) -> None:
    compute = world.cloud.compute
    vnic = compute.attached(begin(world))
    world.lab.fault(effect="status", status=404, method="DELETE")

    with pytest.raises(OciError, match="INSTANCE_DETACH_SECONDARY_VNIC"):
        compute.detach_vnic(vnic)
