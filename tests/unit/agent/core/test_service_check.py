# SPDX-License-Identifier: GPL-3.0-or-later
"""A service's health check, in Pacemaker's resource agent and in the other engines' ServiceRunner."""

from __future__ import annotations

import io
import json
import time
from collections.abc import Sequence
from pathlib import Path
from types import SimpleNamespace

import pytest
from cloudvip.base.config import Reader
from cloudvip.core.services import service_states
from cloudvip.engines.pacemaker import unit
from cloudvip.engines.services import ServiceRunner
from cloudvip_check_trial.trial import CheckTrial

from tests.unit.agent.conftest import Bench
from tests.unit.agent.fakes import shown_state
from tests.unit.agent.health_checks import exists


class Web:
    """A fake systemctl with one running service, whose check passes while the file `page` exists."""

    def __init__(self, bench: Bench, directory: Path) -> None:
        self.bench = bench
        self.page = directory / "page"
        self.page.touch()
        self.check = exists("web", self.page, start_period=3, timeout=10)
        self.file = directory / "check-web.service.json"
        self.file.write_text(json.dumps(self.check))
        self.state, self.starts = "active", 0
        self.done: list[str] = []
        # Seconds from the service's start until the file `page` exists.
        self.needs: float | None = None
        self._ready = float("inf")

    def __call__(self, arguments: Sequence[str], _seconds: float) -> bytes:
        if arguments[0] in ("list-jobs", "reset-failed"):
            return b""
        if arguments[0] == "show":
            return str(self.starts).encode() if "=ActiveEnter" in arguments[1] else shown_state(arguments, self.state)
        self.done.append(arguments[0])
        self.state = "active" if arguments[0] == "start" else "inactive"
        self.starts += 1
        if self.needs is not None:
            self._ready = self.bench.clock.monotonic() + self.needs
        return b""

    def pause(self, seconds: float) -> None:
        type(self.bench.clock).sleep(self.bench.clock, seconds)
        if self.bench.clock.monotonic() >= self._ready:
            self.page.touch()

    def agent(self, action: str, interval: str = "10000") -> tuple[int, str]:
        errors = io.StringIO()
        environment = {"OCF_RESKEY_unit": "web", "OCF_RESKEY_CRM_meta_interval": interval}
        return unit.main(["unit", action], environment, io.StringIO(), errors, self), errors.getvalue()

    def follower(self, *, essential: bool = True) -> ServiceRunner:
        self.bench.amend(services={"main": [{"unit": "web", "essential": essential}]})
        return ServiceRunner(self.bench.mover, "main", self)


@pytest.fixture
def web(bench: Bench, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Web:
    web = Web(bench, tmp_path)
    monkeypatch.setattr("cloudvip.base.systemd.PERMITS", str(tmp_path / "units"))
    monkeypatch.setattr("cloudvip.core.service_check.ACTIVE_CHECK_FILE", str(tmp_path / "check-{}.json"))
    monkeypatch.setattr("cloudvip.core.service_check.State", lambda: bench.state)
    monkeypatch.setattr("cloudvip.core.services.State", lambda: bench.state)
    monkeypatch.setattr("cloudvip.core.service_check.Clock", lambda: bench.clock)
    monkeypatch.setattr(
        "cloudvip.engines.pacemaker.unit.time", SimpleNamespace(monotonic=time.monotonic, sleep=web.pause)
    )
    monkeypatch.setattr(bench.clock, "sleep", web.pause)
    return web


def test_a_monitor_fails_when_the_check_has_failed_twice_in_a_row(web: Web) -> None:
    assert web.agent("monitor") == (0, "")
    web.page.unlink()
    assert web.agent("monitor") == (0, "")

    code, reason = web.agent("monitor")

    assert (code, "the check of web.service fails: /usr/bin/test" in reason) == (1, True)
    file = Reader({"services": {"main": [{"unit": "web"}]}}, "config.json")
    shown = service_states(file, "main", lambda *_: b"LoadState=loaded\nActiveState=active")
    assert shown["web"].startswith("active, but the check of web.service fails")
    # A probe (interval 0) reports only whether the service runs, and ignores the check.
    assert web.agent("monitor", "0") == (0, "")


def test_a_failing_check_is_ignored_on_a_node_where_the_service_is_stopped(web: Web) -> None:
    web.page.unlink()
    web.state = "inactive"

    assert web.agent("monitor", "0") == (7, "")
    assert web.agent("stop") == (0, "")


@pytest.mark.parametrize(("needs", "code"), [(2, 0), (5, 1)])
def test_a_start_fails_unless_the_check_passes_within_the_start_period(web: Web, needs: float, code: int) -> None:
    web.page.unlink()
    web.needs = needs

    assert web.agent("start")[0] == code


def test_a_systemd_restart_gives_a_service_a_new_grace_period_only_if_its_check_passed_since_the_last_one(
    web: Web,
) -> None:
    web.agent("monitor")
    web.page.unlink()
    codes = []
    for _ in range(5):
        web.starts += 1
        codes.append(web.agent("monitor")[0])
        web.pause(1)

    assert codes == [0, 0, 0, 1, 1]


def test_a_corrupt_check_file_does_not_fail_the_monitor(web: Web) -> None:
    web.file.write_text("{")

    assert web.agent("monitor") == (0, "")


def test_a_failing_service_check_first_asks_for_a_failover_and_restarts_the_service_if_none_happens(web: Web) -> None:
    follower = web.follower()
    follower.converge(True)
    web.page.unlink()
    web.pause(5)
    follower.converge(True)
    assert follower.failed() == ""
    web.pause(5)
    follower.converge(True)
    follower.converge(True)
    assert (follower.failed(), web.done) == ("web", [])

    web.needs = 2
    follower.converge(True)

    assert (follower.failed(), web.done) == ("", ["stop", "start"])


@pytest.mark.parametrize(("needs", "failed"), [(2, ""), (5, "web")])
def test_without_pacemaker_a_service_fails_unless_its_check_passes_within_the_startup_grace_period(
    web: Web, needs: float, failed: str
) -> None:
    web.page.unlink()
    web.state, web.needs = "inactive", needs
    follower = web.follower()

    follower.converge(True)

    assert (follower.failed(), web.done) == (failed, ["start"])


def test_a_failing_check_restarts_a_non_essential_service_without_a_failover(web: Web) -> None:
    follower = web.follower(essential=False)
    follower.converge(True)
    web.page.unlink()

    for _ in range(4):
        web.pause(5)
        follower.converge(True)

    assert (follower.failed(), web.done) == ("", ["stop", "start"])


@pytest.mark.parametrize("passes", [True, False])
def test_trying_out_a_new_service_check_reports_its_result_and_never_fails_the_pacemaker_monitor(
    web: Web, monkeypatch: pytest.MonkeyPatch, *, passes: bool
) -> None:
    web.file.unlink()
    if not passes:
        web.page.unlink()
    web.bench.mover.claim("main", 10)
    monitors = []
    clock = SimpleNamespace(monotonic=lambda: 100.0, sleep=lambda _: monitors.append(web.agent("monitor")))
    monkeypatch.setattr("cloudvip_check_trial.trial.time", clock)
    trial = CheckTrial("root", [], [{"unit": "web", "group": "main", "check": web.check}], web.bench.state, web)

    tried = trial.by_engine()["tried"]

    assert tried == {"web": "" if passes else "/usr/bin/test failed with status 1"}
    assert (monitors, web.done) == ([(0, "")], [])
    assert not [name for name in web.bench.state.names() if name.startswith("candidate")]


def test_a_new_check_that_already_passed_on_the_running_service_gets_no_startup_grace_period(web: Web) -> None:
    web.file.unlink()
    web.bench.state.write("candidate-web.service", web.check)
    web.agent("monitor")
    web.file.write_text(json.dumps(web.check))

    web.page.unlink()

    assert [web.agent("monitor")[0] for _ in range(2)] == [0, 1]
