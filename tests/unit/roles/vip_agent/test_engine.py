# SPDX-License-Identifier: GPL-3.0-or-later
"""What Pacemaker and keepalived say of a node that may have to take over."""

from __future__ import annotations

import json
from collections.abc import Sequence
from pathlib import Path
from xml.etree import ElementTree

import pytest
from cloudvip import engine
from cloudvip.engine import KEEPALIVED, PACEMAKER, Standing, read, standing
from cloudvip.process import ProcessError

from tests.unit.roles.vip_agent.conftest import Bench

# What `crm_mon --one-shot --include=all --output-as=xml` prints of a pair, less what nobody asks.
WELL = """<pacemaker-result>
  <summary>
    <current_dc present="true" name="n1" with_quorum="true"/>
    <cluster_options stonith-enabled="false" no-quorum-policy="stop" maintenance-mode="false"/>
  </summary>
  <nodes>
    <node name="n1" id="1" online="true" standby="false" maintenance="false" pending="false" unclean="false"/>
    <node name="n2" id="2" online="true" standby="false" maintenance="false" pending="false" unclean="false"/>
  </nodes>
  <resources>
    <resource id="cloudvip-main" resource_agent="ocf:cloudvip:vips" role="Started" managed="true">
      <node name="n1" id="1"/>
    </resource>
    <resource id="web" resource_agent="systemd:nginx" role="Started" managed="false"/>
  </resources>
  <node_history>
    <node name="n2"><resource_history id="cloudvip-main" migration-threshold="1" fail-count="0"/></node>
  </node_history>
  <bans><ban id="other" resource="web" node="n2" weight="-1000000"/></bans>
</pacemaker-result>"""


def obstacles(text: str, node: str = "n2") -> list[str]:
    return [obstacle.text for obstacle in read(ElementTree.fromstring(text), node)]


def test_a_standby_that_is_well() -> None:
    assert obstacles(WELL) == []


@pytest.mark.parametrize(
    ("well", "forgotten", "said"),
    [
        ('maintenance-mode="false"', 'maintenance-mode="true"', "the cluster is in maintenance mode"),
        ('id="2" online="true" standby="false"', 'id="2" online="true" standby="true"', "this node is in standby"),
        ('name="n2" id="2" online="true"', 'name="n2" id="2" online="false"', "this node is not a member"),
        ('with_quorum="true"', 'with_quorum="false"', "the cluster has no quorum"),
        ('role="Started" managed="true"', 'role="Started" managed="false"', "cloudvip-main is not managed"),
        ('managed="true"', 'managed="true" target_role="Stopped"', "cloudvip-main is to be stopped"),
        ('managed="true"', 'managed="true" target_role="stopped"', "cloudvip-main is to be stopped"),
        (
            'id="other" resource="web"',
            'id="cli-ban-cloudvip-main-on-n2" resource="cloudvip-main"',
            "cloudvip-main is banned from this node by the constraint cli-ban-cloudvip-main-on-n2",
        ),
        ('fail-count="0"', 'fail-count="INFINITY"', "cloudvip-main has failed on this node"),
    ],
)
def test_what_keeps_pacemaker_from_starting_the_vips_here(well: str, forgotten: str, said: str) -> None:
    assert well in WELL
    (found,) = obstacles(WELL.replace(well, forgotten))
    assert found.startswith(said)


@pytest.fixture
def systemd(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> dict[str, str]:
    """The state of each unit; all the cluster's are active at first."""
    units = {unit: "active" for units in engine.UNITS.values() for unit in units}

    def run(argv: Sequence[str], **_: float) -> bytes:
        if argv[0] == "systemctl":
            return "\n\n".join(units[unit] for unit in argv if unit in units).encode()
        if "active" not in units["pacemaker.service"]:
            raise ProcessError("crm_mon failed")
        return b"n2\n" if argv[0] == "crm_node" else WELL.encode()

    monkeypatch.setattr(engine, "run", run)
    for mark in ("_KEEPALIVED_MARK", "_PACEMAKER_MARK"):
        monkeypatch.setattr(engine, mark, str(tmp_path / mark))
    return units


def look(bench: Bench) -> Standing:
    return standing(bench.mover, bench.mover.config())


@pytest.mark.usefixtures("systemd")
def test_before_there_is_a_cluster_nothing_is_asked(bench: Bench) -> None:
    assert look(bench) == Standing("")


def test_a_node_whose_pacemaker_was_stopped(bench: Bench, systemd: dict[str, str], tmp_path: Path) -> None:
    (tmp_path / "_PACEMAKER_MARK").touch()
    assert look(bench) == Standing(PACEMAKER)

    systemd["pacemaker.service"] = "failed"

    (obstacle,) = look(bench).obstacles
    assert obstacle.text == "pacemaker.service does not run (failed)"


def test_a_node_that_keepalived_holds_for_faulty(bench: Bench, systemd: dict[str, str], tmp_path: Path) -> None:
    # What Pacemaker has left there before does not count.
    (tmp_path / "_PACEMAKER_MARK").touch()
    (tmp_path / "_KEEPALIVED_MARK").touch()
    config = json.loads(bench.config_file.read_text())
    bench.config_file.write_text(json.dumps({**config, "vrrp": {"main": 77}}))
    assert look(bench) == Standing(KEEPALIVED)

    bench.state.write("vrrp-main", {"word": "FAULT"})
    assert "FAULT for group main" in look(bench).obstacles[0].text

    systemd["cloudvip-vrrp.service"] = "inactive"
    assert [o.text for o in look(bench).obstacles] == ["cloudvip-vrrp.service does not run (inactive)"]
