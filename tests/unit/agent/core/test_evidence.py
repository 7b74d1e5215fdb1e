# SPDX-License-Identifier: GPL-3.0-or-later
"""The verdict reports only what was tested, and keeps a failure until a later success replaces it."""

import io
import shutil
import subprocess
from unittest.mock import Mock

import pytest
from cloudvip.base import process
from cloudvip.base.model import Outcome
from cloudvip.cli.handlers import Invocation, run_reset_damping
from cloudvip.core.audit import audit
from cloudvip.engines.engine import EngineStatus
from cloudvip.engines.pacemaker import unit as unit_agent
from cloudvip.report.doctor import doctor
from cloudvip.report.history import store_new
from cloudvip.report.metrics import metrics
from cloudvip.report.verdict import NodeVerdict

from tests.unit.agent.fakes import POD1, TRANSIT, ask_about_failed_claim
from tests.unit.agent.scripted import ScriptedNode
from tests.unit.interpreter import ROOT

READ_ONLY = "echo /var/log is read-only >&2; exit 1"
WELL = "this node would take over"


def verdict(mover):
    return NodeVerdict([each for each in doctor(mover) if each.subject != "installation"])


def said(mover):
    """Return the untested items with their remedies, or the verdict's summary if there are none."""
    found = verdict(mover)
    return "; ".join(f"{each.text}: {each.remedy}" for each in found.untested) or found.summary()


def reboot(mover, tmp_path):
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr("cloudvip.report.history.DURABLE_DIRECTORY", str(tmp_path / "history"))
        patch.setattr("cloudvip.engines.pacemaker.alerts.DIRECTORY", str(tmp_path / "alerts"))
        patch.setattr("cloudvip.engines.pacemaker.alerts.run_command", lambda _: b"")
        store_new(mover)
    shutil.rmtree(mover.state.path("").rpartition("/")[0], ignore_errors=True)


@pytest.fixture
def scripted(tmp_path):
    return ScriptedNode(tmp_path / "n1", tmp_path, 2)


@pytest.fixture
def bench(bench, monkeypatch):
    monkeypatch.setattr("cloudvip.report.doctor.cloud._check_cloud", lambda _: [])
    return bench


@pytest.fixture
def web(bench, monkeypatch):
    """The properties that systemd shows for a service of this standby. A start changes nothing."""
    shown, run = {"LoadState": "loaded", "ActiveState": "inactive"}, process.run

    def systemctl(argv, *arguments, **options):
        if argv[0] != "systemctl":
            return run(argv, *arguments, **options)
        return (shown["ActiveState"] if "--value" in argv else "\n".join(map("=".join, shown.items()))).encode()

    monkeypatch.setattr(process, "run", systemctl)
    bench.amend(services={"main": [{"unit": "web", "essential": True}]})
    return shown


def start(web, state):
    web["ActiveState"] = state
    environment = {"OCF_RESKEY_unit": "web", "OCF_RESKEY_CRM_meta_interval": "10000"}
    for action in ("start", "monitor"):
        unit_agent.main(["unit", action], environment, io.StringIO(), io.StringIO())
    web["ActiveState"] = "inactive"


def test_a_failed_claim_is_logged_at_once_and_reported_until_a_claim_succeeds(scripted, tmp_path):
    mover = scripted.mover
    scripted.install(claim=READ_ONLY)
    mover.claim("main", 5)
    reboot(mover, tmp_path)

    assert (verdict(mover).exit_status, verdict(mover).would_take_over) == (1, True)
    assert "/var/log is read-only" in verdict(mover).defects[0].text
    assert scripted.everything_written().count("an attempt to claim has failed") == 1
    assert [line[-1] for line in metrics(mover).splitlines() if line.startswith("cloudvip_takeover_ready")] == ["0"]

    scripted.install()
    assert mover.claim("main", 60).outcome is Outcome.SUCCESS
    mover.release("main")
    reboot(mover, tmp_path)
    assert said(mover) == WELL


def test_after_a_failed_claim_is_reset_a_cancelled_claim_leaves_the_vip_group_reported_as_untested(scripted, tmp_path):
    mover = scripted.mover
    scripted.install(claim=READ_ONLY)
    mover.claim("main", 5)
    reboot(mover, tmp_path)

    run_reset_damping(Invocation(mover, None, io.StringIO(), io.StringIO()))
    mover.claim("main", 5, superseded=lambda: "the election has changed")

    assert said(mover) == "group main has never been claimed: run a drill"
    assert verdict(mover).exit_status == 0


@pytest.mark.parametrize("was_unreachable", [True, False])
def test_a_recorded_claim_failure_is_cleared_when_the_api_returns_only_if_an_api_outage_caused_it(
    scripted, was_unreachable
):
    mover = scripted.mover
    scripted.install(claim=READ_ONLY, **({"locate": "exit 1"} if was_unreachable else {}))
    scripted.meet_a_better_peer()
    mover.claim("main", 5)
    ask_about_failed_claim(mover)

    scripted.install()
    scripted.clock.sleep(60)

    assert verdict(mover).has_failed_before is not was_unreachable
    ask_about_failed_claim(mover)
    assert (not mover.record("main").read().last_claim.date) is was_unreachable


def test_a_claim_cancelled_because_the_vrrp_master_came_back_is_not_reported_as_a_failure(scripted):
    end = scripted.clock.monotonic() + 8
    scripted.install(claim="exit 1")

    scripted.mover.claim("main", 60, superseded=lambda: "the master is back" * (scripted.clock.monotonic() > end))

    assert scripted.mover.record("main").read().last_claim.problem
    assert verdict(scripted.mover).exit_status == 0


def test_a_vip_lost_to_another_machine_is_reported_until_it_is_reclaimed(scripted):
    mover = scripted.mover
    mover.claim("main", 60)
    (scripted.provider / "vip2").write_text("other\n")
    scripted.install(claim=READ_ONLY)
    audit(mover, "main", 3, repair=True)
    assert ["203.0.113.2 is pending" in each.text for each in verdict(mover).defects] == [True]

    scripted.install()
    scripted.clock.sleep(60)
    audit(mover, "main", 20, repair=True)
    assert verdict(mover).exit_status == 0


@pytest.mark.parametrize(
    ("shown", "test", "status", "summary"),
    [
        ({}, "", 0, "web has never started: give it a `test`, or run a drill"),
        ({}, "true", 0, WELL),
        ({}, "cat /etc/missing.pem", 1, "this node would not take over"),
        ({"LoadState": "not-found"}, "true", 1, "this node would not take over"),
        ({"ActiveState": "failed", "ExecMainStatus": "143"}, "true", 0, WELL),
        ({"NRestarts": "9"}, "true", 0, WELL),
        ({"User": "missing"}, "true", 1, "this node would not take over"),
        ({"User": "missing", "DynamicUser": "yes"}, "true", 0, WELL),
        ({"ActiveState": "failed"}, "true", 1, "this node would try to take over, but its last attempt has failed"),
    ],
)
def test_a_standby_reports_each_service_as_passed_failed_or_untested_from_its_unit_and_test_command(
    bench, web, shown, test, status, summary
):
    web.update(shown)
    bench.amend(site={"tests": {"web": test} if test else {}})

    assert (verdict(bench.mover).exit_status, said(bench.mover)) == (status, summary)


@pytest.mark.parametrize(("uptime", "defects"), [(9, ["has not yet stayed up for 10 s"]), (10, [])])
def test_doctor_reports_a_service_on_the_active_node_until_it_has_stayed_up_long_enough_after_its_start(
    bench, web, tmp_path, monkeypatch, uptime, defects
):
    monkeypatch.setattr("cloudvip.base.systemd.PERMITS", str(tmp_path / "permits"))
    monkeypatch.setattr(unit_agent, "Clock", lambda: Mock(now=lambda: 1e9, monotonic=lambda: uptime))
    bench.mover.claim("main", 10)

    start(web, "active")

    web["ActiveState"] = "active"
    assert [each.text for each in doctor(bench.mover) if each.subject == "service web" and each.kind] == defects


def test_a_service_that_started_successfully_counts_as_tested_until_its_unit_file_changes(
    bench, web, tmp_path, monkeypatch
):
    monkeypatch.setattr("cloudvip.base.systemd.PERMITS", str(tmp_path / "permits"))
    monkeypatch.setattr(unit_agent, "Clock", lambda: Mock(now=lambda: 1e9, monotonic=lambda: 10))
    start(web, "failed")
    reboot(bench.mover, tmp_path)
    assert verdict(bench.mover).exit_status == 1

    start(web, "active")
    assert said(bench.mover) == WELL

    web["DropInPaths"] = shutil.copy(ROOT / "LICENSE", tmp_path)
    assert "web has not started with the present" in said(bench.mover)


@pytest.mark.parametrize(
    ("operation", "summary"),
    [
        ("start 0 0 0", WELL),
        ("start 0 2 1", "failed"),
        ("monitor 0 0 7", "drill"),
        ("monitor 20000 1 0", "drill"),
        ("monitor 20000 0 1", "drill"),
    ],
)
def test_a_pacemaker_alert_records_whether_the_start_of_an_ocf_resource_succeeded(
    bench, tmp_path, monkeypatch, operation, summary
):
    monkeypatch.setattr("cloudvip.report.doctor.services._AGENT", "/bin/sh")
    disk = {"name": "data", "essential": True, "agent": "ocf:heartbeat:Filesystem"}
    bench.amend(site={"agents": ["data"]}, ocf_services={"main": [disk]})
    script = (ROOT / "templates/vip_agent/alert.j2").read_text().partition("}}")[2]
    names = (f"CRM_alert_{name}" for name in ("task", "interval", "status", "rc", "kind", "rsc"))
    alert = dict(zip(names, [*operation.split(), "resource", "cloudvip.service.data"], strict=True))
    assert verdict(bench.mover).untested

    subprocess.run(["sh", "-c", script.replace("/run/crm/cloudvip", f"{tmp_path}/alerts")], env=alert, check=True)
    reboot(bench.mover, tmp_path)

    assert said(bench.mover).endswith(summary)


@pytest.mark.parametrize(
    ("engine", "is_reported"),
    [
        (EngineStatus("pacemaker", unreachable=("vr2",)), True),
        (EngineStatus("keepalived", master_of=("main",)), True),
        (EngineStatus("pacemaker"), False),
    ],
)
def test_doctor_reports_that_claims_are_suspended_while_a_split_brain_lasts(bench, monkeypatch, engine, is_reported):
    monkeypatch.setattr("cloudvip.report.doctor.engine_status", lambda *_: engine)
    bench.mover.claim("main", 20)
    bench.lose(TRANSIT, POD1)
    audit(bench.mover, "main", 25, True, lambda: dict.fromkeys(engine.unreachable, 1))

    remedies = [each.remedy for each in verdict(bench.mover).findings if "in a split" in each.text]

    assert remedies == ["repair the network; or if the other node is off: cloudvip claim main"] * is_reported


def test_a_configuration_section_that_doctor_has_no_check_for_is_reported_as_untested(bench):
    bench.amend(tunnels=["gre0"])

    assert "nothing tests the setting tunnels" in said(bench.mover)


def test_doctor_reports_a_failed_service_on_the_node_that_holds_its_vips(bench, web):
    bench.mover.claim("main", 20)
    web["ActiveState"] = "failed"

    assert [each.text for each in verdict(bench.mover).defects] == ["failed, although this node serves main"]


@pytest.mark.usefixtures("web")
def test_a_node_with_an_incomplete_claim_is_not_reported_as_serving(bench):
    bench.mover.claim("main", 20)
    bench.state.write_claim(bench.state.claim("main")._replace(complete=False))

    assert not [each for each in verdict(bench.mover).findings if "serves main" in each.text]


@pytest.mark.usefixtures("web")
def test_a_service_test_that_times_out_counts_as_untested_and_not_as_failed(bench, monkeypatch):
    monkeypatch.setattr("cloudvip.report.doctor.services.TEST_SECONDS", 0.1)
    bench.amend(site={"tests": {"web": "sleep 60"}})

    assert said(bench.mover).startswith("the test of web gives no result")
