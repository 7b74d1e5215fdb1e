# SPDX-License-Identifier: GPL-3.0-or-later
"""A node gets another name in the inventory, by the manual's procedure."""

import pytest

from lab.probe import Probe, plan_targets
from tests.lab.moves import without_a_gap
from tests.lab.turns import turn

pytestmark = [pytest.mark.thorough, turn("node's new address")]


@pytest.mark.rotate("engine")
@pytest.mark.release(engine="pacemaker")
def test_the_holder_is_renamed_without_a_lost_packet_and_takes_over_afterwards(two):
    two.spoil()
    lab, node, successor, hosts = two.lab, two.holder, two.standby, two.inventory / "hosts.yml"
    hosts.write_text(hosts.read_text().replace(f"{node}:", "renamed:"))

    with without_a_gap(lab) as clients:
        lab.sh(node, "cloudvip maintenance on")
        clients.wait_for(successor)
    with Probe(plan_targets(lab.control.status())) as probe:
        if two.engine == "pacemaker":
            refused = two.play("site.yml")
            assert "'Rename a node'" in " ".join(refused.output.split()), refused.story
            lab.sh(node, f"systemctl stop {two.units}")
        run = two.run("site.yml")
        lab.sh(node, "cloudvip maintenance off")
        two.wait_until_well()

    assert {probe.measure(target).lost for target in probe.targets} == {0}
    assert f"node {node} renamed to renamed" in " ".join(run.output.split())
    assert set(two.run("site.yml").changed.values()) == {0}
    two.cut_the_power()
    assert two.holder == node
