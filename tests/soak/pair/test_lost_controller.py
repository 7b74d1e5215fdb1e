# SPDX-License-Identifier: GPL-3.0-or-later
"""The controller dies while a run stops the engine. The cluster then fails over again, or has no engine anywhere."""

import os
import signal
import subprocess

import pytest

from tests.lab.pair.story import KEEPALIVED, PACEMAKER, VIP
from tests.lab.support.interruptions import KILLED, interrupting
from tests.lab.support.inventories import extra
from tests.lab.support.lab import wait_until
from tests.lab.support.traffic import ask

PAUSED, UNHEARD = "Put the cluster into maintenance mode", "Stop cloudvip-vrrp.service"
STOPPED = "Stop and disable Pacemaker"
ACTS = "crm_mon --one-shot --output-as=xml | grep 'maintenance-mode=\"false\"' || systemctl is-active cloudvip-vrrp"


def kill(cluster, step_name, *command):
    def should_kill(step, **_):
        if step_name in step:
            os.killpg(run.pid, signal.SIGKILL)
        return step_name in step

    with (
        interrupting(should_kill),
        cluster.start(*command, start_new_session=True, stdout=subprocess.DEVNULL) as run,
    ):
        assert run.wait() == KILLED


def fails_over(cluster):
    wait_until("the engine to act again", lambda: all(cluster.succeeds(n, f"({ACTS})") for n in cluster.nodes), 300)
    dead = cluster.cut_the_power()
    cluster.control.nemesis("start", dead)
    wait_until(f"{dead} to return", lambda: cluster.status(dead).get("would_take_over"), 120)


def has_stopped(cluster):
    def is_off(node):
        return not cluster.succeeds(node, "(systemctl is-active pacemaker || systemctl is-enabled pacemaker)")

    wait_until("Pacemaker to stop everywhere", lambda: all(map(is_off, cluster.nodes)), 300)
    assert (cluster.moves(), ask("client", VIP, 2)) == ([], cluster.holder)


def has_stopped_on_the_holder_first(cluster):
    cluster.sh(cluster.holder, "systemctl disable --now pacemaker")
    has_stopped(cluster)


@pytest.mark.parametrize(
    ("recipe", "engine", "step", "outcome"),
    [
        (PACEMAKER, None, PAUSED, fails_over),
        (PACEMAKER, None, STOPPED, has_stopped),
        (KEEPALIVED, None, UNHEARD, fails_over),
        (PACEMAKER, "keepalived", PAUSED, has_stopped_on_the_holder_first),
        (PACEMAKER, "keepalived", STOPPED, has_stopped),
        (KEEPALIVED, "pacemaker", UNHEARD, fails_over),
    ],
)
def test_a_killed_teardown_or_change_of_engine_ends_by_itself_and_a_second_run_finishes(cluster, engine, step, outcome):
    cluster.spoil()
    cluster.settings["cloudvip_engine"] = engine or cluster.engine
    command = ["site.yml"] if engine else ["playbooks/teardown.yml", *extra(cloudvip_teardown=cluster.name)]

    kill(cluster, step, *command)
    outcome(cluster)

    is_free = 'test "$(sed -n 2p /run/cloudvip-run.lock || echo 0)" -lt "$(cut -d. -f1 /proc/uptime)"'
    wait_until("the end of the lease", lambda: all(cluster.succeeds(node, is_free) for node in cluster.nodes), 90)
    output = cluster.run(*command).output
    assert ("All is well" if engine else "is removed") in output
