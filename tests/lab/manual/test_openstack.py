# SPDX-License-Identifier: GPL-3.0-or-later
"""The rehearsal of docs/openstack.md: from bare servers to a power cut."""

from tests.lab.manual.story import commands


def test_the_rehearsal_builds_a_pair_whose_vip_survives_a_power_cut(lab):
    lab.down()

    output = lab.shell(commands("openstack.md", "Build a cluster in OpenStack"))

    assert "All is well" in output
    assert "n1 → n2" in output
