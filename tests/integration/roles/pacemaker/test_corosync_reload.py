# SPDX-License-Identifier: GPL-3.0-or-later
"""The role reloads corosync whenever its running configuration differs from the file."""

from pathlib import Path
from typing import Any

import pytest

from tests.integration.roles.fake_nodes import Nodes
from tests.unit.roles.pacemaker.test_corosync_conf import value

pytestmark = [pytest.mark.root, pytest.mark.ansible]


def test_one_running_member_reloads_whenever_corosync_has_not_read_the_file(tmp_path: Path) -> None:
    nodes, conf = Nodes(tmp_path, ("n1", "n2")), tmp_path / "n2/etc/corosync/corosync.conf"
    addresses = {"n1": "192.0.2.11", "n2": "192.0.2.12"}
    model = {"engine": "pacemaker", "cluster": "web", "nodes": nodes.names, "addresses": addresses, "groups": []}

    def configure(*entries: str, **variables: Any) -> tuple[int, list[str]]:
        """Return the number of changes, and the nodes that have reloaded corosync."""
        inputs = {"cloudvip_model": model, "cloudvip_nodes": nodes.names, **variables}
        good, changed, output = nodes.play("pacemaker", "plan", *entries, "configure", **inputs)
        assert good, output
        return changed, [call.split()[0] for call in nodes.calls() if call.endswith("corosync-cfgtool -R")]

    assert configure("key")[1] == []
    text, timers = conf.read_text(), ("token", "consensus", "knet_ping_interval", "knet_ping_timeout")
    assert [value(text, timer) for timer in timers] == [2000, 600, 500, 4000]

    nodes.run("corosync.service")
    conf.write_text(text.replace("token: 2000", "token: 1000"))
    assert configure() == (2, ["n2"])

    # An interrupted run has written the file, and has not reloaded corosync.
    (tmp_path / "n2/corosync.conf.read").write_text(text.replace("token: 2000", "token: 1000"))
    assert configure() == (2, ["n2"])

    assert configure(pacemaker_token=1500) == (3, ["n1"])
    assert configure(pacemaker_token=1500) == (0, [])

    (tmp_path / "n1/running/corosync.service").unlink()
    assert configure() == (3, ["n2"])
