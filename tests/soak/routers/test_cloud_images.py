# SPDX-License-Identifier: GPL-3.0-or-later
"""Routers on nodes like those of a cloud: with cloud-init, and with as little CPU as the smallest shape."""

from dataclasses import replace

import pytest
import yaml

from tests.lab.routers.story import ALLOWED_PATHS, KEEPALIVED, UNFENCED, reachable
from tests.lab.support.lab import ROOT, wait_until
from tests.lab.support.recipe import on, on_bare

ROUTER = "cloudvip-router.service"
ORDER = ["systemd-tmpfiles-setup.service", ROUTER, "networking.service", "cloud-init.service"]
# The journal of a node does not survive a reboot.
NOTE_STOP = '[Service]\nExecStopPost=+/bin/sh -c "echo %n >>/var/stopped"'
STARTED = "journalctl --output=cat --output-fields=UNIT JOB_TYPE=start JOB_RESULT=done"


def drop_in(unit, text):
    directory = f"/etc/systemd/system/{unit}.d"
    return f"mkdir -p {directory} && echo '{text}' >{directory}/test.conf && systemctl daemon-reload"


@on(KEEPALIVED)
def test_a_router_boots_before_cloud_init_and_a_systemd_ordering_cycle_is_reported_or_refused(cluster):
    def cycles():
        return " ".join(found["text"] for found in cluster.status(node)["defects"] if "cycle" in found["text"])

    node = cluster.standby
    cluster.spoil()
    # cloud-init waits for the network only if a network manager configures it.
    cluster.sh(node, "apt-get install --yes --no-install-recommends ifupdown && systemctl daemon-reload")
    assert "firewalld.service" in cycles()
    cluster.sh(node, "systemctl disable --now firewalld && systemctl start networking")
    assert cycles() == ""

    for unit in ORDER[:3]:
        cluster.sh(node, drop_in(unit, NOTE_STOP))
    cluster.sh(node, "rm /var/lib/cloud/instance/boot-finished")
    cluster.reboot(node)

    assert cluster.sh(node, "cat /var/stopped").split() == ORDER[2::-1]
    assert [unit for unit in cluster.sh(node, STARTED).split() if unit in ORDER] == ORDER
    wait_until("the router to be ready", lambda: cluster.status(node).get("would_take_over"), 120)
    assert "expected a node that can boot with firewalld" in " ".join(cluster.play("site.yml").output.split())
    cluster.sh(node, drop_in(ROUTER, "[Unit]\nAfter=basic.target"))
    assert ROUTER in cycles()


@on_bare(*(replace(recipe, parent=None) for recipe in (KEEPALIVED, UNFENCED)))
@pytest.mark.long
@pytest.mark.timeout(3600)
def test_a_router_pair_with_an_eighth_of_a_core_each_is_stable_and_fails_over(cluster, lab, tmp_path):
    shape = yaml.safe_load((ROOT / "lab/topologies/customers.yml").read_text())
    shape["nodes"] = {node: {**shape["nodes"][node], "cpus": 0.125} for node in ("vr1", "vr2")}
    (tmp_path / "small.yml").write_text(yaml.safe_dump(shape, sort_keys=False))
    lab.up("--topology", str(tmp_path / "small.yml"), "--preinstalled")
    del cluster.hosts[cluster.nodes.pop()]
    cluster.settings["cloudvip_profile"] = "tolerant"

    assert "All is well" in cluster.run("site.yml").output
    old = wait_until("one holder", lambda: cluster.holder)
    assert cluster.stays(600)

    cluster.control.nemesis("kill", old)
    new = cluster.wait_for_move(old, 120)
    wait_until("the customers to be served", lambda: reachable() == ALLOWED_PATHS, 60)
    cluster.control.nemesis("start", old)
    wait_until(f"{old} to return", lambda: cluster.status(old).get("would_take_over"), 300)
    assert cluster.holder == new
