# SPDX-License-Identifier: GPL-3.0-or-later
"""The resource agent ocf:cloudvip:unit, which runs a systemd service on a VIP group's holder."""

from __future__ import annotations

import io
import xml.etree.ElementTree as ET
from collections.abc import Sequence
from pathlib import Path

import pytest
from cloudvip.base.process import ProcessError
from cloudvip.engines.pacemaker.unit import main

from tests.unit.agent.fakes import shown_state

UNORDERED = ["stop --no-block", "stop --job-mode=ignore-dependencies"]


class Systemd:
    """A fake systemctl with one unit. Successive calls of `show` return `state`, and then the `later` states."""

    def __init__(self, state: str, *later: str, broken: bool = False) -> None:
        self.states = [state, *later]
        self.broken = broken
        self.jobs = ""
        self.asked: list[str] = []

    def __call__(self, arguments: Sequence[str], seconds: float) -> bytes:
        assert seconds > 0
        if arguments[0] in ("list-jobs", "reset-failed"):
            return self.jobs.encode() if arguments[-1] in self.jobs.split() else b""
        assert arguments[-1] == "web.service"
        self.asked.append(" ".join(arguments[:-1]).partition(" --property")[0])
        if arguments[0] == "show":
            state = self.states[0]
            self.states = self.states[1:] or self.states
            return shown_state(arguments, state)
        if self.broken:
            raise ProcessError("systemctl failed with status 1: Job for web.service failed")
        self.states = ["active" if arguments[0] == "start" else "inactive"]
        return b""


def run(action: str, systemd: Systemd, interval: str = "10000", unit: str = "web") -> tuple[int, str]:
    errors = io.StringIO()
    environment = {
        "OCF_RESKEY_unit": unit,
        "OCF_RESOURCE_INSTANCE": "cloudvip.service.site",
        "OCF_RESKEY_CRM_meta_timeout": "3000",
        "OCF_RESKEY_CRM_meta_interval": interval,
    }
    return main(["unit", action], environment, io.StringIO(), errors, systemd), errors.getvalue()


@pytest.fixture(autouse=True)
def permits(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """The directory of the permits: a unit's drop-in lets systemd start the unit only if its file is there."""
    monkeypatch.setattr("cloudvip.base.systemd.PERMITS", str(tmp_path / "units"))
    return tmp_path / "units"


def test_systemd_is_permitted_to_start_the_unit_after_a_start_or_monitor_but_not_after_a_probe_or_stop(
    permits: Path,
) -> None:
    run("monitor", Systemd("active"), "0")
    assert not permits.exists()
    for action in ("start", "monitor"):
        run(action, Systemd("active"))
        assert [file.name for file in permits.iterdir()] == ["web.service"]
        run("stop", Systemd("active"))
        assert list(permits.iterdir()) == []


@pytest.mark.parametrize(
    ("states", "interval", "code"),
    [
        (["active"], "10000", 0),
        (["reloading"], "10000", 0),
        (["inactive"], "10000", 7),
        (["failed"], "10000", 1),
        # A probe reports a failed unit as not running, because it need not be stopped.
        (["failed"], "0", 7),
        # The monitor waits while systemd restarts the unit.
        (["activating", "activating", "active"], "10000", 0),
    ],
)
def test_a_monitor_maps_the_units_state_to_an_ocf_exit_code(states: list[str], interval: str, code: int) -> None:
    assert run("monitor", Systemd(*states), interval)[0] == code


def test_a_start_and_a_stop_end_when_systemd_is_done() -> None:
    systemd = Systemd("inactive")

    assert run("start", systemd) == (0, "")
    assert run("stop", systemd) == (0, "")
    assert systemd.asked == ["start", "show", "stop", "show"]


@pytest.mark.parametrize(
    ("job", "stops"),
    [
        ("565 pacemaker.service stop running", UNORDERED),
        ("565 pacemaker.service restart running", UNORDERED),
        # During a shutdown, the groups move away before systemd stops Pacemaker.
        ("565 pacemaker.service stop waiting", UNORDERED),
        ("565 pacemaker.service start running", ["stop"]),
        ("566 cron.service stop running", ["stop"]),
    ],
)
def test_a_stop_ignores_systemds_ordering_while_pacemaker_is_stopping(job, stops, monkeypatch) -> None:
    monkeypatch.setattr("cloudvip.base.systemd.unit_of_process", {"self": "pacemaker"}.get)
    systemd = Systemd("active")
    systemd.jobs = job

    assert run("stop", systemd) == (0, "")
    assert systemd.asked == [*stops, "show"]


def test_stop_without_parameters_takes_the_systemd_unit_from_the_name_of_the_deleted_resource() -> None:
    systemd = Systemd("active")

    run("monitor", systemd)
    assert run("stop", systemd, unit="") == (0, "")
    assert systemd.asked == ["show", "stop", "show"]
    assert run("stop", systemd, unit="") == (0, "")
    assert len(systemd.asked) == 3


def test_the_exit_reason_of_a_failed_start_points_to_the_journal() -> None:
    code, reason = run("start", Systemd("failed", broken=True))

    assert code == 1
    assert reason == "ocf-exit-reason:web.service has failed; see journalctl -u web.service\n"


def test_the_exit_reason_of_a_failed_monitor_points_to_the_journal() -> None:
    code, reason = run("monitor", Systemd("failed"))

    assert code == 1
    assert reason == "ocf-exit-reason:web.service has failed; see journalctl -u web.service\n"


def test_an_error_of_systemctl_fails_a_stop_only_if_the_unit_is_still_active() -> None:
    assert run("stop", Systemd("inactive", broken=True)) == (0, "")
    assert run("stop", Systemd("active", broken=True))[0] == 1


def test_a_unit_name_that_looks_like_an_option_and_an_unknown_action_are_refused() -> None:
    assert run("start", Systemd("active"), unit="--now")[0] == 2
    assert run("promote", Systemd("active"))[0] == 3


def test_the_meta_data_is_xml_with_the_start_stop_and_monitor_actions() -> None:
    output = io.StringIO()

    assert main(["unit", "meta-data"], {}, output, io.StringIO()) == 0
    actions = {action.get("name") for action in ET.fromstring(output.getvalue()).iter("action")}
    assert {"start", "stop", "monitor"} <= actions
