# SPDX-License-Identifier: GPL-3.0-or-later
"""The trial of health checks on a node, before they take effect."""

from __future__ import annotations

import json
import os
import socket
from collections.abc import Sequence
from pathlib import Path

import pytest
from cloudvip.base.config import Reader
from cloudvip.base.state import State
from cloudvip.core.checks import parse
from cloudvip_check_trial import dependencies
from cloudvip_check_trial.trial import CheckTrial, compare_checks

from tests.unit.agent.fakes import POD1
from tests.unit.agent.health_checks import exists, http, script, tcp

PAGE = http("page", "http://127.0.0.1/health")


@pytest.mark.parametrize("bound", ["127.0.0.1", "127.0.0.2"])
def test_a_tcp_or_http_check_is_mapped_to_the_systemd_unit_that_listens_on_its_port(
    monkeypatch: pytest.MonkeyPatch, bound: str
) -> None:
    monkeypatch.setattr(
        "cloudvip_check_trial.dependencies.unit_of_process", lambda pid: "web" if int(pid) == os.getpid() else ""
    )
    with socket.create_server((bound, 0)) as listener:
        port = listener.getsockname()[1]
        for check in (tcp("line", port), http("page", f"http://localhost:{port}/")):
            assert dependencies.units(parse(Reader(check, "check"))) == ["web"] * (bound == "127.0.0.1")


@pytest.mark.parametrize("needs_service", [True, False])
def test_a_standby_stops_a_newly_managed_service_to_find_health_checks_that_depend_on_it(
    tmp_path: Path, *, needs_service: bool
) -> None:
    running = tmp_path / "running"
    running.touch()

    def systemctl(arguments: Sequence[str], _seconds: float) -> bytes:
        if arguments[0] == "stop":
            running.unlink()
        return b"active"

    checks = [exists("ready", running if needs_service else tmp_path), script("sick", "/bin/false")]
    trial = CheckTrial("root", checks, [{"unit": "web", "group": "main"}], State(str(tmp_path)), systemctl)

    report = trial.without_services()

    assert (report["stopped"], list(report["broken"])) == (["web"], ["ready"] * needs_service)


def test_a_node_reports_the_vips_of_its_claims_because_the_run_may_regroup_them(bench) -> None:
    bench.configure(POD1)
    bench.mover.claim("main", 20)

    assert CheckTrial("root", [], [], bench.state).before()["claims"] == {"main": [POD1["address"]]}


@pytest.mark.parametrize(
    ("installed", "wanted", "user", "is_new"),
    [
        pytest.param(PAGE, PAGE, "root", False, id="the same"),
        pytest.param({**PAGE, "status": 204}, PAGE, "root", True, id="another definition"),
        pytest.param(script("db", "/bin/db -pold"), script("db", "/bin/db -pnew"), "root", True, id="another password"),
        pytest.param(PAGE, PAGE, "nobody", True, id="another user"),
        pytest.param(PAGE, {**PAGE, "group": "api"}, "root", False, id="limited to a group"),
        pytest.param({**PAGE, "group": "api"}, PAGE, "root", True, id="widened"),
        pytest.param({**PAGE, "group": "mail"}, {**PAGE, "group": "api"}, "root", True, id="another group"),
    ],
)
def test_a_changed_health_check_is_new_unless_it_is_only_limited_to_a_group(tmp_path, installed, wanted, user, is_new):
    (tmp_path / "checks.json").write_text(json.dumps({"user": "root", "checks": [installed]}))

    assert compare_checks(user, [wanted], str(tmp_path / "checks.json")) == {
        "new_checks": [wanted["name"]] * is_new,
        "installed_groups": {installed["name"]: installed.get("group")},
    }


def test_all_health_checks_are_new_on_a_node_without_any(tmp_path: Path) -> None:
    assert compare_checks("root", [PAGE], str(tmp_path / "none")) == {"new_checks": ["page"], "installed_groups": {}}
