# SPDX-License-Identifier: GPL-3.0-or-later
"""The role stops Pacemaker on the nodes in an order that moves no group."""

from __future__ import annotations

from pathlib import Path

import pytest

from tests.integration.roles.fake_nodes import Nodes

pytestmark = [pytest.mark.root, pytest.mark.ansible]
NAMES = ("vr1", "vr2")
OURS = '<primitive id="cloudvip-main" class="ocf" provider="cloudvip" type="vips"/>'
THEIRS = '<primitive id="database" class="systemd" type="postgresql"/>'
PAUSED = """<crm_config><cluster_property_set id="cib-bootstrap-options">
<nvpair id="cloudvip-paused" name="maintenance-mode" value="YES"/></cluster_property_set></crm_config>"""


@pytest.fixture
def nodes(tmp_path: Path) -> Nodes:
    nodes = Nodes(tmp_path, NAMES)
    nodes.run("pacemaker.service", "corosync.service")
    return nodes


def configure(nodes: Nodes, *primitives: str) -> None:
    for name in NAMES:
        path = nodes.root / name / "var/lib/pacemaker/cib/cib.xml"
        path.parent.mkdir(parents=True)
        path.write_text(f"<cib><configuration><resources>{''.join(primitives)}</resources></configuration></cib>")


def retire(nodes: Nodes) -> tuple[bool, int, str]:
    return nodes.play("pacemaker", "retire", cloudvip_model={"engine": "keepalived", "nodes": list(NAMES)})


def test_retire_sets_maintenance_mode_before_it_stops_pacemaker_and_then_corosync(nodes: Nodes) -> None:
    configure(nodes, OURS)

    good, _, output = retire(nodes)

    assert good, output
    calls = nodes.calls()
    told = calls.index("vr1 crm_attribute --name maintenance-mode --id cloudvip-paused --update YES")
    armed = [calls.index(f"{name} systemd-run cloudvip-resume-pacemaker.service") for name in NAMES]
    stopped = [calls.index(f"{name} systemctl stop pacemaker.service") for name in NAMES]
    left = [calls.index(f"{name} systemctl stop corosync.service") for name in NAMES]
    assert max(armed) < told < min(stopped)
    assert max(stopped) < min(left)
    assert not list(nodes.root.glob("vr?/enabled/*"))
    good, changed, output = retire(nodes)
    assert (good, changed, nodes.calls()) == (True, 0, []), output


@pytest.mark.parametrize(("mode", "watched"), [("", "vr1"), (PAUSED, "vr1 vr2")], ids=["an operator", "an earlier run"])
def test_the_watchdog_ignores_a_node_whose_pacemaker_was_stopped_unless_a_run_did_that(
    nodes: Nodes, mode: str, watched: str
) -> None:
    configure(nodes, OURS)
    (nodes.root / "vr2/running/pacemaker.service").unlink()
    cib = nodes.root / "vr2/var/lib/pacemaker/cib/cib.xml"
    cib.write_text(cib.read_text().replace("<resources>", mode + "<resources>"))

    good, _, output = retire(nodes)

    assert good, output
    assert (nodes.root / "vr1/watched").read_text() == watched


def test_retire_does_not_touch_a_maintenance_mode_that_the_operator_has_set(nodes: Nodes) -> None:
    configure(nodes, OURS)
    (nodes.root / "maintenance").touch()

    good, _, output = retire(nodes)

    assert good, output
    assert {call.split()[1] for call in nodes.calls()} == {"systemctl", "systemd-run"}


def test_a_cluster_with_other_resources_is_refused(nodes: Nodes) -> None:
    configure(nodes, OURS, THEIRS)

    good, _, output = retire(nodes)

    assert not good
    assert "cloudvip_engine = 'keepalived': expected 'pacemaker', as Pacemaker has resources of yours" in output
    assert "database. Delete them first." in output
    assert nodes.calls() == []


def test_retire_leaves_a_pacemaker_without_cloudvip_resources_alone(nodes: Nodes) -> None:
    configure(nodes, THEIRS)

    good, changed, output = retire(nodes)

    assert (good, changed, nodes.calls()) == (True, 0, []), output
