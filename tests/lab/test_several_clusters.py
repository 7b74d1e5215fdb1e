# SPDX-License-Identifier: GPL-3.0-or-later
"""Two clusters in one inventory, which share a quorum device and are updated at once."""

import contextlib
import functools
import json

import pytest

from lab.probe import Probe, plan_targets
from tests.lab.conftest import wait_until
from tests.lab.test_quorum_device import DEVICE, HOSTS, INVENTORY, PAIR, TOPOLOGY, cut, has_stopped, scene_of
from tests.lab.turns import turn

pytestmark = [pytest.mark.thorough, turn("several clusters")]
MAIL = {"n3": {"ansible_host": "10.10.1.13"}, "n4": {"ansible_host": "10.10.1.14"}}
PAIR_VIP, MAIL_VIP = "10.10.1.50", "10.10.1.60"
REASON = "/run/reboot-required"


@pytest.fixture(scope="module")
def options(lab, tmp_path_factory):
    """Build both clusters, and return the options that add the second one and the witness to the inventory."""
    variables = {"cloudvip_profile": "fast", "cloudvip_vips": [{"name": "mail", "address": MAIL_VIP, "prefix": 24}]}
    file = tmp_path_factory.mktemp("inventory") / "hosts.json"
    file.write_text(json.dumps({**HOSTS, "cloudvip": {"children": {"mail": {"hosts": MAIL, "vars": variables}}}}))
    options = ("-i", str(file), *DEVICE)
    lab.down()
    lab.up(TOPOLOGY)
    lab.converge(INVENTORY, *options)
    return options


@pytest.mark.usefixtures("options")
def test_one_quorum_device_decides_the_splits_of_both(lab):
    with contextlib.ExitStack() as stack:
        scenes = [stack.enter_context(scene_of(nodes)) for nodes in (PAIR, MAIL)]
        holders = [scene.holder for scene in scenes]
        stopping = [node for scene in scenes for node in scene.others]
        for scene, holder in zip(scenes, holders, strict=True):
            cut(scene, holder)
        for node in stopping:
            wait_until(f"{node} to stop", functools.partial(has_stopped, lab, node))
        assert [scene.lost() for scene in scenes] == [{}, {}]
        assert [scene.holder for scene in scenes] == holders


def test_a_cluster_whose_node_cannot_be_updated_stops_and_the_other_one_moves_its_vip_once(lab, options):
    before, nodes = lab.holders(), (*PAIR, *MAIL)
    (broken,) = set(MAIL) - {before[MAIL_VIP]}
    # After an interrupted dpkg, apt still simulates an upgrade. So the node fails only when it is out of service.
    lab.sh(broken, "touch /var/lib/dpkg/updates/0000")
    for node in nodes:
        lab.sh(node, f"touch {REASON}")

    with Probe(targets := plan_targets(lab.control.status())) as probe:
        play = lab.play(INVENTORY, *options, playbook="playbooks/update.yml")

    outages = {target.address: len(probe.measure(target).outages) for target in targets}
    assert play.returncode != 0
    assert f"{broken} is out of service, and the other nodes of cluster mail were left" in play.output, play.story
    assert {node for node in nodes if lab.sh(node, f"ls {REASON}", check=False)} == set(MAIL)
    assert (lab.holders()[MAIL_VIP], outages[MAIL_VIP]) == (before[MAIL_VIP], 0)
    assert lab.holders()[PAIR_VIP] not in (None, before[PAIR_VIP])
    assert outages[PAIR_VIP] <= 1
