# SPDX-License-Identifier: GPL-3.0-or-later
"""The role adds and removes a running cluster's quorum device in an order that keeps the quorum."""

from __future__ import annotations

from pathlib import Path

import pytest

from tests.integration.roles.fake_nodes import Nodes

pytestmark = [pytest.mark.root, pytest.mark.ansible]
NAMES = ("n1", "n2")
RELOAD = "n1 corosync-cfgtool -R"
MODEL = {
    "engine": "pacemaker",
    "cluster": "web",
    "nodes": list(NAMES),
    "addresses": {name: f"192.0.2.1{name[-1]}" for name in NAMES},
    "groups": [{"name": "main"}],
}


def play(nodes: Nodes, **device: str) -> tuple[int, list[str]]:
    """Configure the cluster with or without a device, and return the number of changes and the calls in order."""
    good, changed, output = nodes.play(
        *("pacemaker", "plan", "key", "configure", "quorum_daemon"),
        cloudvip_model={**MODEL, **device},
        cloudvip_nodes=list(NAMES),
        pacemaker_quorum_address="192.0.2.99",
    )
    assert good, output
    return changed, nodes.calls()


@pytest.mark.slow
def test_corosync_qdevice_starts_and_stops_with_the_device_after_corosync_is_reloaded(tmp_path: Path) -> None:
    nodes = Nodes(tmp_path, NAMES)
    play(nodes)
    nodes.run("corosync.service")

    _, calls = play(nodes, quorum_device="localhost")
    assert calls[0] == RELOAD
    assert {f"{name} systemctl start corosync-qdevice.service" for name in NAMES} <= set(calls)

    # Imitate an older version's file. Only comments differ, so nothing is reloaded or restarted.
    for conf in tmp_path.glob("n?/etc/corosync/corosync.conf"):
        conf.write_text(conf.read_text().replace("# managed-by: cloudvip.ha.pacemaker\n", ""))
    assert play(nodes, quorum_device="localhost") == (len(NAMES), [])

    _, calls = play(nodes)
    assert calls[0] == RELOAD
    assert {f"{name} systemctl stop corosync-qdevice.service" for name in NAMES} <= set(calls)


def test_a_qnetd_server_that_already_serves_another_cluster_of_the_same_name_is_refused(tmp_path: Path) -> None:
    nodes = Nodes(tmp_path, NAMES)
    nodes.run("corosync.service")
    certificate = tmp_path / "n1/etc/corosync/qnetd/nssdb/qnetd-cacert.crt"
    certificate.parent.mkdir(parents=True)
    certificate.write_text("certificate")
    tool = tmp_path / "bin/corosync-qnetd-tool"
    tool.write_text('#!/bin/sh\necho "Cluster $3:"\necho "    Node ID 1:"\n')
    tool.chmod(0o755)

    good, _, output = nodes.play(
        *("pacemaker", "plan", "key", "quorum"),
        cloudvip_model={**MODEL, "quorum_device": "localhost"},
        cloudvip_nodes=list(NAMES),
    )

    assert not good
    assert "expected a host that no other cluster named 'web' uses" in output
