# SPDX-License-Identifier: GPL-3.0-or-later
"""The stored files, JSON keys, metrics and alerts of the released versions, which `released.yml` lists."""

from __future__ import annotations

import json
import os
import re
import shlex
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from cloudvip.base.state import State
from cloudvip.core import checks
from cloudvip.core.config_file import load
from cloudvip.report import history

from lab.cloud.testing import running
from lab.topology import Topology
from tests.json_keys import paths
from tests.unit.agent.emulated import Node, allow, reserve
from tests.unit.sources import parse_yaml

ROOT = Path(__file__).parents[2]
RELEASED: dict[str, Any] = parse_yaml((Path(__file__).parent / "released.yml").read_text(encoding="utf-8"))


@pytest.fixture(scope="module")
def holder(topology: Topology, keys: Path, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    """A node that holds the VIPs of an emulated cloud, with a fence device and a failing check, which add keys."""
    with running(topology, keys, tls=True) as cloud:
        reserve(cloud)
        allow(cloud)
        node = Node(cloud, "vr1", tmp_path_factory.mktemp("holder"))
        node.mover.durable = node.mover.state
        node.mover.claim("main", 20)
        file = node.checks_file.with_name("vr1.json")
        file.write_text(json.dumps({**json.loads(file.read_text()), "fence_agents": {"vr2": "fence_ipmilan"}}))
        failing = {"name": "no", "type": "script", "command": "/bin/false", "interval": 2, "timeout": 1}
        node.checks_file.write_text(json.dumps({"checks": [{**failing, "fall": 1, "rise": 1}]}))
        yield node


@pytest.mark.parametrize("line", RELEASED["answers"])
def test_the_json_output_still_has_the_released_keys(holder: Node, line: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(os, "geteuid", lambda: 0)
    monkeypatch.setattr(history, "DURABLE_DIRECTORY", str(holder.checks_file.parent))

    _, output, _ = holder.run(*shlex.split(line.format(checks=holder.checks_file))[1:])

    today = set(paths(json.loads(output)))
    assert [f"{key} was released and is gone" for key in RELEASED["answers"][line] if key not in today] == []


def test_the_config_and_state_files_of_a_released_node_can_be_read(tmp_path: Path) -> None:
    for path, content in RELEASED["files"].items():
        (tmp_path / Path(path).name).write_text(json.dumps(content), encoding="utf-8")

    group = load(str(tmp_path / "config.json")).groups["main"]
    claim = State(str(tmp_path)).claim("main")

    assert claim is not None, "the claim of a released node cannot be read"
    assert (claim.complete, claim.revision, claim.vips) == (True, group.revision, group.vips)
    assert [check.name for check in checks.load(str(tmp_path / "checks.json"))] == ["ssh"]


def test_the_released_metrics_still_exist_and_are_documented():
    documented = (ROOT / "docs/notifications.md").read_text(encoding="utf-8")
    source = (ROOT / "agent/cloudvip/report/metrics.py").read_text(encoding="utf-8")

    assert [name for name in RELEASED["metrics"] if f'"{name}"' not in source or name not in documented] == []


def test_the_released_token_metrics_still_exist(holder, monkeypatch):
    monkeypatch.setattr(os, "geteuid", lambda: 0)

    _, output, _ = holder.run("metrics")

    assert [name for name in RELEASED["token_metrics"] if f"# TYPE {name} " not in output] == []


def test_the_released_alerts_still_exist():
    groups = parse_yaml((ROOT / "docs/monitoring/alerts.yml").read_text(encoding="utf-8"))["groups"]

    assert set(RELEASED["alerts"]) - {rule.get("alert") for group in groups for rule in group["rules"]} == set()


@pytest.mark.parametrize("block", RELEASED["terraform"])
def test_terraform_has_the_released_variables_and_outputs(block):
    source = "\n".join(file.read_text(encoding="utf-8") for file in ROOT.glob("terraform/oci/*.tf"))

    assert set(RELEASED["terraform"][block]) - set(re.findall(rf'^{block} "(\w+)"', source, re.MULTILINE)) == set()


def test_the_history_file_of_a_released_node_is_read_without_loss(tmp_path, monkeypatch):
    monkeypatch.setattr(history, "DURABLE_DIRECTORY", str(tmp_path))
    (tmp_path / "history.json").write_text(json.dumps(RELEASED["history"]), encoding="utf-8")

    events = history.history()

    assert events == RELEASED["history"]["events"]
    assert len(history.table(events).splitlines()) == 2
