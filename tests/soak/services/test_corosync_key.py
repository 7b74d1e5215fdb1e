# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster with fencing gets a new corosync key."""

import base64
import time

from tests.lab.services.story import FENCED
from tests.lab.support.interruptions import KILLED, interrupting
from tests.lab.support.lab import wait_until
from tests.lab.support.recipe import on
from tests.lab.support.stopping import fencing_requests

KEY = "/etc/corosync/authkey"
RESTART = "systemctl stop pacemaker corosync && systemctl start pacemaker"


def request_key(cluster):
    """Run the manual's command on a standby, and return the new key in base64."""
    cluster.sh(cluster.standby, f"corosync-keygen -k {KEY}.new")
    return cluster.sh(cluster.standby, f"base64 --wrap=0 {KEY}.new")


def assert_has_changed_unnoticed(cluster, traffic, key, since):
    cluster.wait_until_well()
    assert set(cluster.everywhere(f"cat {KEY}* | base64 --wrap=0")) == {key}
    assert (traffic.lost(), cluster.moves(), fencing_requests(cluster, since)) == ({}, [], [])


@on(FENCED)
def test_a_new_corosync_authkey_loses_no_packet_and_is_in_no_log(cluster, traffic):
    since, key = time.time(), request_key(cluster)

    output = cluster.run("site.yml", "--diff", "-vvv").output

    logs = output + "".join(cluster.everywhere("journalctl --all | tr -cd '[:print:]\\n'"))
    assert [form for form in (key[:40], base64.b64decode(key).hex()[:40]) if form in logs] == []
    # A restarted node reads the file, so it rejoins only if the other one uses the new key.
    cluster.sh(cluster.standby, RESTART)
    assert_has_changed_unnoticed(cluster, traffic, key, since)


@on(FENCED)
def test_an_interrupted_authkey_rotation_is_finished_by_the_next_run_although_a_node_has_restarted(cluster, traffic):
    since, key, standby = time.time(), request_key(cluster), cluster.standby
    with interrupting(lambda step, **_: step.endswith("Replace the authkey")):
        assert cluster.play("site.yml").returncode == KILLED
    assert "its change is not finished" in cluster.sh(cluster.holder, "cloudvip doctor", check=False)
    cluster.sh(standby, RESTART)
    wait_until("a node without quorum", lambda: "no quorum" in cluster.sh(standby, "cloudvip status", check=False), 90)

    cluster.run("site.yml")

    assert_has_changed_unnoticed(cluster, traffic, key, since)
