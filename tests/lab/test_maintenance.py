# SPDX-License-Identifier: GPL-3.0-or-later
"""A node that a person has taken out of service stays out, and one command brings it back."""

import contextlib
import json
import shlex
import signal
import subprocess

import pytest

from tests.lab.conftest import BIN, ENVIRONMENT, ROOT, wait_until
from tests.lab.inventories import extra
from tests.lab.last_node import force_the_last_node
from tests.lab.moves import without_a_gap
from tests.lab.scene import Scene
from tests.lab.turns import turn

pytestmark = [pytest.mark.thorough, pytest.mark.rotate("engine")]

OFF = "cloudvip maintenance off"
REASON = """-disk "2" of $HOME, <b> {{ 7 * 7 }} \\ 'ü'"""


def states(two, node):
    """The different words that systemd has for the units of the engine."""
    return set(two.lab.sh(node, f"systemctl show --value -p ActiveState,UnitFileState {two.units}").split())


def playbook(two, node, state, *options):
    return two.run("playbooks/maintenance.yml", *extra(maintenance_node=node, maintenance_state=state), *options)


def press_ctrl_c(run):
    """Interrupt Ansible, twice if necessary: Python ignores a KeyboardInterrupt that is raised in a fork handler."""
    run.send_signal(signal.SIGINT)
    with contextlib.suppress(subprocess.TimeoutExpired):
        run.wait(1)
    # Ansible has restored the default action by now, so this signal cannot be lost.
    run.send_signal(signal.SIGINT)


@pytest.mark.rotate(pool="returns")
def test_a_disabled_engine_is_not_well_and_the_site_playbook_leaves_its_node_out_of_service(two):
    node, unit = two.standby, two.units.split()[-1]
    two.lab.sh(node, f"systemctl disable {unit}")
    status, output = two.command(node, "cloudvip doctor")
    assert (status, f"{unit}.service: would not start at the next boot" in output) == (1, True), output
    if two.engine == "pacemaker":
        two.lab.sh(node, f"crm_standby --node {node} --update on")
    two.lab.sh(node, f"systemctl disable --now {two.units}")

    play = two.run("site.yml")

    assert states(two, node) == {"inactive", "disabled"}
    assert set(play.changed.values()) == {0}
    assert f"{node}: would not take over" in play.output
    assert OFF in play.output
    two.lab.sh(node, OFF)
    assert states(two, node) == {"active", "enabled"}
    assert two.status(node)["would_take_over"]


@pytest.mark.rotate(pool="returns")
@pytest.mark.rotate("remedy")
@pytest.mark.parametrize("remedy", ["one command", "the next update"])
def test_a_node_returns_to_service_after_ctrl_c_in_its_update(two, remedy):
    node = two.standby
    two.lab.sh(node, "touch /run/reboot-required")
    argv = [BIN / "ansible-playbook", "playbooks/update.yml", "-i", two.inventory]
    with subprocess.Popen(argv, cwd=ROOT, env=ENVIRONMENT) as run:
        try:
            wait_until("a stopped engine", lambda: run.poll() or states(two, node) == {"inactive", "disabled"}, 200)
            assert run.poll() is None
        finally:
            press_ctrl_c(run)
    assert OFF in two.command(node, "cloudvip doctor")[1]
    assert OFF in two.command(node, "cloudvip status")[1]

    if remedy == "one command":
        two.lab.sh(node, f"rm /run/reboot-required && {OFF}")
    else:
        two.run("playbooks/update.yml")
        two.lab.sh(node, "test ! -e /run/reboot-required")

    status = two.status(node)
    assert (states(two, node), status["would_take_over"], status["maintenance"]) == ({"active", "enabled"}, True, None)


def test_force_makes_the_last_node_of_a_pair_serve(two):
    with Scene(two.lab) as scene:
        force_the_last_node(scene, two.units)


@pytest.mark.parametrize("engine", ["pacemaker"])
def test_without_force_the_last_node_is_refused_for_its_quorum_and_force_then_serves(two):
    two.spoil()
    old, last = two.holder, two.standby
    two.lab.sh(last, f"cloudvip maintenance on && systemctl stop {two.units}")
    two.lab.control.nemesis("kill", old)

    status, output = two.command(last, OFF)

    assert (status, "the cluster has no quorum" in output, "--force" in output) == (1, True, True), output
    two.lab.sh(last, f"{OFF} --force")
    assert two.wait_for_move(old) == last


@pytest.mark.rotate(pool="returns")
def test_force_makes_the_last_node_of_three_serve(lab, engine):
    lab.cluster("vrouters", "inventory/lab", engine)
    lab.standing = ""
    with Scene(lab) as scene:
        force_the_last_node(scene, "keepalived" if engine == "keepalived" else "pacemaker corosync")


@turn("holder's maintenance")
@pytest.mark.timed
def test_a_holder_enters_reboots_gets_a_run_and_leaves_without_a_lost_packet(two, tmp_path):
    lab, node, successor = two.lab, two.holder, two.standby
    reason = tmp_path / "reason.yml"
    reason.write_text(f"maintenance_reason: !unsafe {json.dumps(REASON)}")
    with without_a_gap(lab):
        assert playbook(two, node, "on", "--check").changed[node] == 1
        assert (two.holder, two.status(node)["maintenance"]) == (node, None)
        playbook(two, node, "on", "-e", f"@{reason}")
        period = two.status(node)["maintenance"]
        assert (two.holder, period["reason"]) == (successor, REASON)
        assert "Nothing was changed" in lab.sh(node, f"cloudvip maintenance on --reason={shlex.quote(REASON)}")

        two.reboot(node)
        lab.sh(node, "systemctl start keepalived", check=False)
        assert two.status(node)["maintenance"] == period
        assert "in maintenance" in two.command(node, "cloudvip claim main")[1]

        lab.sh(node, f"systemctl stop {two.units}; rm /etc/systemd/system/cloudvip-farewell.service")
        play = two.run("site.yml")
        assert play.changed[node]
        assert "active" not in states(two, node)
        assert REASON in play.output

        playbook(two, node, "off")
        assert two.status(node)["would_take_over"]
        assert "Nothing was changed" in lab.sh(node, OFF)
        assert two.holder == successor
        assert "has left maintenance" in lab.sh(node, "cloudvip history")
