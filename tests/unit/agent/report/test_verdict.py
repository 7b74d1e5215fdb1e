# SPDX-License-Identifier: GPL-3.0-or-later
"""`status`, `doctor`, their exit statuses and the metrics agree, and make few calls to the cloud."""

from __future__ import annotations

import json
from collections.abc import Callable
from pathlib import Path

import pytest
from cloudvip.core.services import Service
from cloudvip.engines.engine import EngineStatus, Obstacle

from tests.unit.agent.emulated import Node
from tests.unit.agent.health_checks import exists, write

pytestmark = pytest.mark.usefixtures("root")


def ready(node: Node) -> bool:
    lines = node.run("metrics")[1].splitlines()
    return next(line for line in lines if line.startswith("cloudvip_takeover_ready")).endswith(" 1")


def answers(node: Node) -> set[bool]:
    """Return the set of answers that the metrics, `status` and `doctor` give to whether the node would take over."""
    metric = ready(node)
    code, output, _ = node.run("status", "--json")
    assert code == 0
    said = json.loads(output)["would_take_over"]
    return {metric, said is True, node.run("status")[0] == 0, node.run("doctor")[0] == 0}


def refuse_moves(node: Node) -> None:
    node.lab.fault(effect="status", status=404, service="api", method="PUT")


BREAKS: dict[str, Callable[[Node], object]] = {
    "the API is not trusted": lambda node: node.configure(ca_bundle=None),
    "the API refuses a move": refuse_moves,
    "an interface has no carrier": lambda node: node.ip.no_carrier.add("ens5"),
    "ip does not run": lambda node: setattr(node.ip, "broken", "ip cannot be run"),
    "a check fails": lambda node: write(node.checks_file, exists("web", Path("/nonexistent"))),
    "the runtime directory is none": lambda node: Path(node.state.path("any")).parent.touch(),
}


@pytest.mark.parametrize("fault", BREAKS)
def test_status_doctor_and_metrics_say_not_ready_after_a_fault_that_would_fail_a_claim(node: Node, fault: str) -> None:
    BREAKS[fault](node)

    assert answers(node) == {False}


@pytest.mark.parametrize(
    "engine",
    [EngineStatus("pacemaker", (Obstacle("this node is in standby", "end it"),)), EngineStatus("pacemaker", (), "?")],
)
def test_status_doctor_and_metrics_say_not_ready_if_the_cluster_manager_would_not_choose_the_node(
    node: Node, monkeypatch: pytest.MonkeyPatch, engine: EngineStatus
) -> None:
    monkeypatch.setattr("cloudvip.report.doctor.engine_status", lambda *_: engine)

    assert answers(node) == {False}


def test_status_doctor_and_metrics_say_not_ready_while_a_process_holds_the_vip_group_s_lock(node: Node) -> None:
    with node.state.lock("main"):
        assert answers(node) == {False}
    assert answers(node) == {True}


def test_doctor_fails_if_the_interface_of_an_ipv6_vip_has_ipv6_disabled(
    node: Node, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    node.vips[1] = {**node.vips[1], "address": "2001:db8::4", "prefix": 64}
    node.configure()
    (tmp_path / "ens5").write_text("1\n")
    monkeypatch.setattr("cloudvip.report.doctor.prerequisites._IPV6", f"{tmp_path}/{{}}")

    assert "failure ens5: IPv6 is disabled" in node.run("doctor")[1]


def test_a_start_that_hangs_on_the_holder_is_not_well_and_names_its_timeout(node: Node, monkeypatch) -> None:
    monkeypatch.setattr("cloudvip.report.doctor.services.all_services", lambda *_: [Service("db", True, "ocf:a:b")])
    monkeypatch.setattr("cloudvip.report.doctor.services.service_states", lambda *_: {"db": "activating"})
    node.mover.claim("main", 20)

    defects = json.loads(node.run("status", "--json")[1])["defects"]

    assert ["TimeoutStartSec" in each["text"] for each in defects] == [True]


@pytest.mark.parametrize(("state", "temporary"), [("deactivating", True), ("not-found", False)])
def test_status_reports_a_stopping_service_as_a_temporary_problem_and_a_missing_one_as_permanent(
    node: Node, monkeypatch: pytest.MonkeyPatch, state: str, temporary: bool
) -> None:
    monkeypatch.setattr("cloudvip.report.doctor.services.all_services", lambda *_: [Service("nginx", True)])
    monkeypatch.setattr("cloudvip.report.doctor.services.service_states", lambda *_: {"nginx": state})

    (reason,) = json.loads(node.run("status", "--json")[1])["reasons"]

    assert reason["temporary"] is temporary


def test_status_and_doctor_show_a_wrong_setting_and_its_repair_at_once(node: Node) -> None:
    assert answers(node) == {True}
    assert ready(node)

    node.configure(ca_bundle=None)
    assert answers(node) == {False}

    node.configure()
    assert answers(node) == {True}


def test_monitoring_asks_the_cloud_once_in_ten_minutes(node: Node) -> None:
    assert ready(node)
    refuse_moves(node)
    node.lab.events.clear()

    for _ in range(9):
        node.clock.sleep(60)
        assert ready(node)
    assert node.lab.events == []

    node.clock.sleep(61)
    assert not ready(node)


@pytest.mark.parametrize(("command", "refused"), [("doctor", "PUT"), ("status", "GET")])
def test_the_metrics_reflect_a_cloud_failure_as_soon_as_a_command_has_seen_it(
    node: Node, command: str, refused: str
) -> None:
    assert ready(node)
    node.lab.fault(effect="status", status=404, service="api", method=refused)

    assert node.run(command)[0] == 1
    assert not ready(node)


def test_doctor_creates_no_state_file_besides_the_token(node: Node) -> None:
    node.run("token", "refresh")
    directory = Path(node.state.path("any")).parent
    before = sorted(directory.iterdir())

    node.run("doctor")

    assert sorted(directory.iterdir()) == before
