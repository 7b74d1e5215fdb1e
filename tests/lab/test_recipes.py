# SPDX-License-Identifier: GPL-3.0-or-later
"""The manual's alternatives to the defaults, on the cluster of the demo, and the teardown of that cluster."""

import pytest

from tests.lab.conftest import wait_until
from tests.lab.inventories import extra
from tests.lab.turns import turn

pytestmark = [pytest.mark.thorough, turn("recipes")]
INVENTORY, ALONE = "inventory/lab", extra(pacemaker_properties={"no-quorum-policy": "ignore"})


def test_the_last_of_three_routers_goes_on_alone_the_group_fails_back_and_teardown_removes_the_vips(lab):
    lab.cluster("vrouters", INVENTORY)
    lab.standing = ""
    lab.converge(INVENTORY, *ALONE)
    lab.sh("vr1", "pcs constraint location cloudvip-main prefers vr1=1000")

    for action, holder in (("cut", "vr3"), ("on", "vr1")):
        lab.run("power", action, "vr1", "vr2")
        wait_until(f"{holder} to serve", lambda node=holder: set(lab.holders().values()) == {node}, 90)

    assert set(lab.converge(INVENTORY, *ALONE).changed.values()) == {0}

    lab.converge(INVENTORY, *extra(cloudvip_teardown="vrouters"), playbook="playbooks/teardown.yml")
    assert lab.holders() == {}
