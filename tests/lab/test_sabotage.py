# SPDX-License-Identifier: GPL-3.0-or-later
"""On a healthy pair, one input after the other is wrong. No run costs a packet, and the pair still fails over."""

import pytest

from tests.lab.conftest import ENGINES, ROOT, wait_until
from tests.lab.inventories import copy_of_checkout, extra
from tests.lab.scene import Scene
from tests.lab.wrong_inputs import WRONG

pytestmark = pytest.mark.thorough
INVENTORY = "inventory/lab-pair"


def sabotage(lab, engine, *arguments, checkout=ROOT, cut_the_power=False):
    """Run the playbook on the pair, and assert that no client notices, and that a changed pair still fails over."""
    lab.cluster("pair", INVENTORY, engine)
    standing, lab.standing = lab.standing, ""
    with Scene(lab) as scene:
        play = lab.play(INVENTORY, *ENGINES[engine], *arguments, checkout=checkout)
        assert (scene.lost(), scene.moves()) == ({}, []), play.story
        if cut_the_power or any(play.changed.values()):
            holder = scene.holder
            scene.hit("kill", holder)
            scene.wait_for_takeover(holder)
            wait_until("an answer from every target", scene.answers)
        else:
            lab.standing = standing
    return play


@pytest.mark.rotate("name", "value", "said", keep=2)
@pytest.mark.parametrize(("name", "value", "said"), WRONG, ids=[name for name, _, _ in WRONG])
def test_a_wrong_input_does_no_harm(lab, name, value, said):
    # The role vip_agent does the same with either engine.
    engine = "keepalived" if name.startswith("keepalived") else "pacemaker"

    play = sabotage(lab, engine, *extra(**{"vip_agent_prove_timeout": 0, name: value}))

    if said is not None:
        assert play.returncode != 0
        assert said in " ".join(play.output.split()), play.story


def test_a_program_that_does_not_load_is_not_installed(lab, tmp_path):
    checkout = copy_of_checkout(tmp_path)
    with (checkout / "roles/vip_agent/files/lib/cloudvip/base/netdev.py").open("a") as source:
        source.write("import only_in_newer_pythons\n")

    play = sabotage(lab, "pacemaker", checkout=checkout, cut_the_power=True)

    assert play.returncode != 0
    assert "only_in_newer_pythons" in play.output, play.story
