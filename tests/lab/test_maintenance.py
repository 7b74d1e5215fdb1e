# SPDX-License-Identifier: GPL-3.0-or-later
"""A node that a person has taken out of service stays out, and one command brings it back."""

import contextlib
import json
import shlex
import signal
import subprocess
from concurrent.futures import ThreadPoolExecutor

import pytest

from tests.lab.conftest import BIN, ENVIRONMENT, wait_until
from tests.lab.moves import without_a_gap

pytestmark = pytest.mark.thorough

UNITS = {"keepalived": "keepalived", "pacemaker": "pacemaker corosync"}
OFF = "cloudvip maintenance off"
REASON = """-disk "2" of $HOME, <b> {{ 7 * 7 }} \\ 'ü'"""


def states(three, node):
    """The different words that systemd has for the units of the engine."""
    shown = three.lab.sh(
        node, f"systemctl show --value -p ActiveState,UnitFileState {UNITS[three.engine]}", check=False
    )
    return set(shown.split())


def command(three, node, line):
    """The exit status and the output."""
    output, _, status = three.lab.sh(node, f"{line} 2>&1; echo $?").rstrip().rpartition("\n")
    return int(status), output


def playbook(three, node, state, *options, **more):
    variables = {"maintenance_node": node, "maintenance_state": state, **more}
    return three.run("playbooks/maintenance.yml", "-e", json.dumps(variables), *options)


@contextlib.contextmanager
def all_back_afterwards(three):
    try:
        yield
    finally:
        for node in three.nodes:
            wait_until(f"{node} to be up", lambda n=node: three.lab.sh(n, "ls -d /run/cloudvip", check=False), 120)
            by_hand = f"systemctl enable --now {UNITS[three.engine]}"
            three.lab.sh(node, f"rm -f /run/reboot-required; {OFF} --force || {by_hand}", check=False)
        for node in three.nodes if three.engine == "pacemaker" else ():
            three.lab.sh(three.holder, f"crm_standby --node {node} --delete")
        three.wait_until_well()


def test_the_site_playbook_leaves_a_node_that_was_disabled_by_hand_out_of_service(three):
    node = three.standby
    with all_back_afterwards(three):
        if three.engine == "pacemaker":
            three.lab.sh(node, f"crm_standby --node {node} --update on")
        three.lab.sh(node, f"systemctl disable --now {UNITS[three.engine]}")

        play = three.run("site.yml")

        assert states(three, node) == {"inactive", "disabled"}
        assert set(play.changed.values()) == {0}
        assert f"{node}: would not take over" in play.output
        assert OFF in play.output
        three.lab.sh(node, OFF)
        assert states(three, node) == {"active", "enabled"}
        assert three.status(node)["would_take_over"]


def interrupt_an_update(three):
    """Press Ctrl-C when the first node's engine has stopped, and return that node."""
    for node in three.standbys[:1]:
        three.lab.sh(node, "touch /run/reboot-required")
    argv = [BIN / "ansible-playbook", "playbooks/update.yml", "-i", three.inventory]
    environment = {**ENVIRONMENT, "ANSIBLE_CONFIG": str(three.checkout / "ansible.cfg")}
    with subprocess.Popen(argv, cwd=three.checkout, env=environment) as run:
        try:
            wait_until(
                "a stopped engine",
                lambda: run.poll() is not None or states(three, node) == {"inactive", "disabled"},
                400,
            )
            assert run.poll() is None
        finally:
            run.send_signal(signal.SIGINT)
    return node


def test_one_command_brings_a_node_back_after_an_interrupted_update(three):
    with all_back_afterwards(three):
        node = interrupt_an_update(three)

        assert OFF in command(three, node, "cloudvip doctor")[1]
        assert OFF in command(three, node, "cloudvip status")[1]
        three.lab.sh(node, OFF)

        assert states(three, node) == {"active", "enabled"}
        assert three.status(node)["would_take_over"]


def test_the_next_update_finishes_an_interrupted_one(three):
    with all_back_afterwards(three):
        node = interrupt_an_update(three)

        three.run("playbooks/update.yml")

        assert three.lab.sh(node, "ls /run/reboot-required", check=False) == ""
        assert states(three, node) == {"active", "enabled"}
        assert three.status(node)["maintenance"] is None


def test_a_disabled_unit_of_the_engine_is_never_well(three):
    unit = UNITS[three.engine].split()[-1]
    with three.damaged(three.standby, f"systemctl disable {unit}", f"systemctl enable {unit}") as node:
        status, output = command(three, node, "cloudvip doctor")

        assert (status, f"{unit}.service: would not start at the next boot" in output) == (1, True)


def test_a_holder_enters_reboots_gets_a_run_and_leaves_without_a_lost_packet(three, tmp_path):
    node = three.holder
    reason = tmp_path / "reason.yml"
    reason.write_text(f"maintenance_reason: !unsafe {json.dumps(REASON)}")
    with all_back_afterwards(three), without_a_gap(three.lab):
        assert playbook(three, node, "on", "--check").changed[node] == 1
        assert (three.holder, three.status(node)["maintenance"]) == (node, None)
        playbook(three, node, "on", "-e", f"@{reason}")
        successor, period = three.holder, three.status(node)["maintenance"]
        assert successor != node
        assert period["reason"] == REASON
        assert "Nothing was changed" in three.lab.sh(node, f"cloudvip maintenance on --reason={shlex.quote(REASON)}")

        three.lab.sh(node, "touch /run/before; systemctl reboot", check=False)
        booted = "test ! -e /run/before && systemctl is-active --quiet multi-user.target && echo yes"
        wait_until("the boot", lambda: three.lab.sh(node, booted, check=False), 180)
        three.lab.sh(node, "systemctl start keepalived", check=False)
        assert three.status(node)["maintenance"] == period
        assert "in maintenance" in command(three, node, "cloudvip claim main")[1]

        three.lab.sh(node, f"systemctl stop {UNITS[three.engine]}; rm /etc/systemd/system/cloudvip-farewell.service")
        play = three.run("site.yml")
        assert play.changed[node]
        assert "active" not in states(three, node)
        assert REASON in play.output

        playbook(three, node, "off")
        assert three.status(node)["would_take_over"]
        assert "Nothing was changed" in three.lab.sh(node, OFF)
        assert three.holder == successor
        assert "has left maintenance" in three.lab.sh(node, "cloudvip history")


def test_nodes_that_all_enter_at_once_leave_one_that_serves(three):
    with all_back_afterwards(three), without_a_gap(three.lab):
        with ThreadPoolExecutor() as pool:
            list(pool.map(lambda node: command(three, node, "cloudvip maintenance on"), three.nodes))
        assert three.status(three.holder)["maintenance"] is None

        for node in three.standbys:
            command(three, node, "cloudvip maintenance on")
        # With Pacemaker, a second node in maintenance would put the quorum at risk.
        resting = [node for node in three.nodes if three.status(node)["maintenance"]]
        assert len(resting) == {"keepalived": 2, "pacemaker": 1}[three.engine]
        status, output = command(three, three.holder, "cloudvip maintenance on")
        assert (status, "Nothing was changed" in output) == (4, True), output


def test_a_node_in_maintenance_repairs_nothing_and_stays_there_if_its_proof_fails(three):
    node = three.standby
    with all_back_afterwards(three):
        three.lab.sh(node, "cloudvip maintenance on")
        three.lab.sh(node, "sysctl net.ipv4.ip_forward=0")
        drop = "nft 'table inet mine { chain closed { type filter hook forward priority 0; policy drop; }; }'"
        with three.damaged(node, drop, "nft delete table inet mine"):
            assert three.stays(8)
            assert three.lab.sh(node, "sysctl -n net.ipv4.ip_forward").strip() == "0"
            status, output = command(three, node, OFF)

        assert (status, "mine" in output, "stays in maintenance" in output) == (1, True, True), output
        assert three.status(node)["maintenance"]
        three.lab.sh(node, OFF)
