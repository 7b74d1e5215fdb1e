# SPDX-License-Identifier: GPL-3.0-or-later
"""The module `oci_vnic`."""

from __future__ import annotations

import pytest
from ansible_collections.cloudvip.ha.plugins.modules.oci_vnic import main

from tests.unit.plugins.modules.conftest import Run
from tests.unit.plugins.world import World

pytestmark = pytest.mark.ansible


@pytest.fixture
def vnic_ids(world: World) -> list[str]:
    return [world.vnic("vr1", "ens5"), world.vnic("vr2", "ens5")]


def test_skip_source_dest_check_is_updated_only_on_vnics_where_it_differs(
    world: World, run: Run, vnic_ids: list[str]
) -> None:
    world.forward(vnic_ids[0])
    predicted = run(main, world.connect, vnic_ids=vnic_ids, skip_source_dest_check=True, check=True)
    world.calls()

    first = run(main, world.connect, vnic_ids=[*vnic_ids, *vnic_ids], skip_source_dest_check=True)

    assert predicted["changed"] is first["changed"] is True
    assert predicted["diff"]["before"][vnic_ids[1]] == {"skip_source_dest_check": False}
    assert predicted["diff"]["after"][vnic_ids[1]] == {"skip_source_dest_check": True}
    subnet_id = world.topology.subnet("pod1").id
    assert first["vnics"] == {v: {"subnet_id": subnet_id, "skip_source_dest_check": True} for v in vnic_ids}
    assert world.calls().count(("PUT", "vnics")) == 1
    assert run(main, world.connect, vnic_ids=vnic_ids, skip_source_dest_check=True)["changed"] is False


def test_an_unknown_vnic_is_reported_with_the_permission_that_may_be_missing(world: World, run: Run) -> None:
    answer = run(main, world.connect, vnic_ids=["ocid1.vnic.nowhere"], skip_source_dest_check=True)

    assert answer["msg"].startswith("GetVnic failed: 404")
    assert "VNIC_READ" in answer["msg"]
