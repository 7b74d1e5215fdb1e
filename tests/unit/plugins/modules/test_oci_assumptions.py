# SPDX-License-Identifier: GPL-3.0-or-later
"""The module `oci_assumptions`: our assumptions about OCI hold in the emulator, and the check cleans up."""

from __future__ import annotations

import pytest
from ansible_collections.cloudvip.ha.plugins.modules.oci_assumptions import main

from lab.cloud.names import COMPARTMENT_ID
from tests.unit.plugins.modules.conftest import Run
from tests.unit.plugins.world import World

ADDRESS = "10.0.0.8"


def test_our_assumptions_about_the_oci_api_hold_in_the_emulator_and_the_test_objects_are_deleted(
    world: World, run: Run
) -> None:
    vnics = [world.vnic(node, "ens5") for node in ("vr1", "vr2")]
    before = world.cloud.network.private_ips(world.topology.subnet("pod1").id)

    answer = run(main, world.connect, vnic_ids=vnics, address=ADDRESS)

    assert len(answer["facts"]) == 4
    assert all(answer["facts"].values()), answer
    assert len(answer["move_ms"]) == 6
    assert world.cloud.network.private_ips(world.topology.subnet("pod1").id) == before
    assert world.cloud.network.public_ips(COMPARTMENT_ID) == []


def test_the_module_fails_without_touching_its_test_address_if_that_is_already_in_use(world: World, run: Run) -> None:
    vnics = [world.vnic(node, "ens5") for node in ("vr1", "vr2")]
    taken = world.add(ADDRESS, vnics[0])

    answer = run(main, world.connect, vnic_ids=vnics, address=ADDRESS)

    assert answer["failed"]
    assert [
        (p.id, p.vnic_id) for p in world.cloud.network.private_ips_at(world.topology.subnet("pod1").id, ADDRESS)
    ] == [(taken, vnics[0])]


@pytest.mark.parametrize("count", [1, 3])
def test_the_module_requires_exactly_two_vnics(world: World, run: Run, count: int) -> None:
    vnics = [world.vnic(node, "ens5") for node in ("vr1", "vr2", "vr3")][:count]

    assert "expected two VNICs" in run(main, world.connect, vnic_ids=vnics, address=ADDRESS)["msg"]
