# SPDX-License-Identifier: GPL-3.0-or-later
"""A node in maintenance stays out of service until `cloudvip maintenance off`."""

import contextlib
import json
import shlex
import signal
import subprocess

import pytest

from tests.lab.pair.story import BOTH, KEEPALIVED, PACEMAKER
from tests.lab.support.inventories import extra
from tests.lab.support.lab import wait_until
from tests.lab.support.last_node import force_the_last_node
from tests.lab.support.recipe import on, soak
from tests.lab.support.traffic import without_a_gap

OFF = "cloudvip maintenance off"
REASON = """-disk "2" of $HOME, <b> {{ 7 * 7 }} \\ 'ü'"""


def states(cluster, node):
    """Return the set of systemd's states of the engine's units."""
    return set(cluster.sh(node, f"systemctl show --value -p ActiveState,UnitFileState {cluster.units}").split())


def playbook(cluster, node, state, *options):
    return cluster.run("playbooks/maintenance.yml", *extra(maintenance_node=node, maintenance_state=state), *options)


def press_ctrl_c(run):
    """Interrupt Ansible, twice if necessary: Python ignores a KeyboardInterrupt that is raised in a fork handler."""
    run.send_signal(signal.SIGINT)
    with contextlib.suppress(subprocess.TimeoutExpired):
        run.wait(1)
    # Ansible has restored the default action by now, so this signal cannot be lost.
    run.send_signal(signal.SIGINT)


@on(*BOTH)
def test_doctor_reports_a_disabled_engine_and_site_yml_does_not_enable_it(cluster):
    node, unit = cluster.standby, cluster.units.split()[-1]
    cluster.sh(node, f"systemctl disable {unit}")
    status, output = cluster.command(node, "cloudvip doctor")
    assert (status, f"{unit}.service: would not start at the next boot" in output) == (1, True), output
    if cluster.engine == "pacemaker":
        cluster.sh(node, f"crm_standby --node {node} --update on")
    cluster.sh(node, f"systemctl disable --now {cluster.units}")

    play = cluster.run("site.yml")

    assert states(cluster, node) == {"inactive", "disabled"}
    assert set(play.changed.values()) == {0}
    assert f"{node}: would not take over" in play.output
    assert OFF in play.output
    cluster.sh(node, OFF)
    assert states(cluster, node) == {"active", "enabled"}
    assert cluster.status(node)["would_take_over"]


@pytest.mark.parametrize(("recipe", "remedy"), [soak(PACEMAKER, "one command"), soak(KEEPALIVED, "the next update")])
def test_a_node_returns_to_service_after_ctrl_c_in_its_update(cluster, remedy):
    node = cluster.standby
    cluster.sh(node, "touch /run/reboot-required")
    with cluster.start("playbooks/update.yml") as run:
        try:
            wait_until("a stopped engine", lambda: run.poll() or states(cluster, node) == {"inactive", "disabled"}, 200)
            assert run.poll() is None
        finally:
            press_ctrl_c(run)
    assert OFF in cluster.command(node, "cloudvip doctor")[1]
    assert OFF in cluster.command(node, "cloudvip status")[1]

    if remedy == "one command":
        cluster.sh(node, f"rm /run/reboot-required && {OFF}")
    else:
        cluster.run("playbooks/update.yml")
        cluster.sh(node, "test ! -e /run/reboot-required")

    status = cluster.status(node)
    assert (states(cluster, node), status["would_take_over"], status["maintenance"]) == (
        {"active", "enabled"},
        True,
        None,
    )


@on(*BOTH)
def test_maintenance_off_with_force_makes_the_last_living_node_of_a_pair_serve(cluster):
    force_the_last_node(cluster)


@on(PACEMAKER)
def test_the_last_node_leaves_maintenance_without_quorum_only_with_force(cluster):
    cluster.spoil()
    old, last = cluster.holder, cluster.standby
    cluster.sh(last, f"cloudvip maintenance on && systemctl stop {cluster.units}")
    cluster.control.nemesis("kill", old)

    status, output = cluster.command(last, OFF)

    assert (status, "the cluster has no quorum" in output, "--force" in output) == (1, True, True), output
    cluster.sh(last, f"{OFF} --force")
    assert cluster.wait_for_move(old) == last


@on(soak(PACEMAKER), KEEPALIVED)
@pytest.mark.timed
def test_maintenance_of_the_holder_with_a_reboot_and_a_playbook_run_loses_no_packet(cluster, tmp_path):
    node, successor = cluster.holder, cluster.standby
    reason = tmp_path / "reason.yml"
    reason.write_text(f"maintenance_reason: !unsafe {json.dumps(REASON)}")
    with without_a_gap(cluster):
        assert playbook(cluster, node, "on", "--check").changed[node] == 1
        assert (cluster.holder, cluster.status(node)["maintenance"]) == (node, None)
        playbook(cluster, node, "on", "-e", f"@{reason}")
        period = cluster.status(node)["maintenance"]
        assert (cluster.holder, period["reason"]) == (successor, REASON)
        assert "Nothing was changed" in cluster.sh(node, f"cloudvip maintenance on --reason={shlex.quote(REASON)}")

        cluster.reboot(node)
        cluster.sh(node, "systemctl start keepalived", check=False)
        assert cluster.status(node)["maintenance"] == period
        assert "in maintenance" in cluster.command(node, "cloudvip claim main")[1]

        cluster.sh(node, f"systemctl stop {cluster.units}; rm /etc/systemd/system/cloudvip-farewell.service")
        play = cluster.run("site.yml")
        assert play.changed[node]
        assert "active" not in states(cluster, node)
        assert REASON in play.output

        playbook(cluster, node, "off")
        assert cluster.status(node)["would_take_over"]
        assert "Nothing was changed" in cluster.sh(node, OFF)
        assert cluster.holder == successor
        assert "has left maintenance" in cluster.sh(node, "cloudvip history")
