# SPDX-License-Identifier: GPL-3.0-or-later
"""The module `oci_preview`."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.cloudvip.ha.plugins.modules import (
    oci_dynamic_group,
    oci_network_security_group,
    oci_preview,
    oci_private_ip,
    oci_vnic,
)

from lab.cloud.names import COMPARTMENT_ID
from tests.unit.plugins.modules.conftest import Run
from tests.unit.plugins.world import World

MODULES = {
    "oci_dynamic_group": oci_dynamic_group,
    "oci_vnic": oci_vnic,
    "oci_private_ip": oci_private_ip,
    "oci_network_security_group": oci_network_security_group,
}


@pytest.fixture
def options(world: World) -> dict[str, dict[str, Any]]:
    """The options for a typical cluster, by module name."""
    vnic_ids = [world.vnic("vr1", "ens5"), world.vnic("vr2", "ens5")]
    return {
        "oci_dynamic_group": {"name": "web", "instance_ids": ["ocid1.instance.one"]},
        "oci_vnic": {"vnic_ids": vnic_ids, "skip_source_dest_check": True},
        "oci_private_ip": {"cluster": "web", "private_ips": [{"address": "10.0.0.9", "vnic_ids": vnic_ids}]},
        "oci_network_security_group": {"name": "web", "compartment_id": COMPARTMENT_ID, "vnic_ids": vnic_ids},
    }


def test_the_preview_returns_each_modules_check_mode_result_and_changes_nothing(
    world: World, run: Run, options: dict[str, dict[str, Any]]
) -> None:
    answer = run(oci_preview.main, world.connect, modules=options)

    assert answer["changed"] is False
    assert {method for method, _ in world.calls()} == {"GET"}
    for name, module in MODULES.items():
        alone = run(module.main, world.connect, check=True, **options[name])
        assert answer["previews"][name] == {key: alone[key] for key in answer["previews"][name]}
        assert answer["previews"][name]["changed"]


def test_every_wrong_option_of_every_module_is_named(world: World, run: Run) -> None:
    answer = run(
        oci_preview.main,
        world.connect,
        modules={"oci_policy": {}, "oci_vnic": {"vnic_ids": []}, "oci_dynamic_group": {"name": "a", "colour": "red"}},
    )

    assert "modules.oci_policy: expected one of oci_dynamic_group, oci_vnic," in answer["msg"]
    assert "modules.oci_vnic: missing required arguments: skip_source_dest_check" in answer["msg"]
    assert "modules.oci_dynamic_group: colour." in answer["msg"]
    assert world.calls() == []
