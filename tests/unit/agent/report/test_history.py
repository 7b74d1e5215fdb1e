# SPDX-License-Identifier: GPL-3.0-or-later
"""The node's history of events, such as moves and lost nodes, with their reasons."""

from __future__ import annotations

import json
import os
import pwd
import subprocess
from collections.abc import Sequence
from pathlib import Path
from typing import Any

import pytest
from cloudvip.base.model import Outcome
from cloudvip.base.process import ProcessError
from cloudvip.base.state import State
from cloudvip.engines.pacemaker.ocf import main
from cloudvip.report.history import history as stored
from cloudvip.report.history import sentence, store_new, table

from tests.unit.agent.conftest import Bench
from tests.unit.agent.fakes import POD1, TRANSIT


class NodeHistory:
    """A node's history writer, with its alerts and its spool for hooks in a temporary directory."""

    def __init__(self, bench: Bench, directory: Path, monkeypatch: pytest.MonkeyPatch) -> None:
        self.bench = bench
        self.spool = directory / "spool"
        self.alerts = directory / "alerts"
        self.alerts.mkdir()
        self.notify = directory / "notify.json"
        self.state = State(str(directory / "history"))
        self.members = ""
        self.expected_down = False
        user = pwd.getpwuid(os.getuid()).pw_name
        for name, value in {
            "report.history.DURABLE_DIRECTORY": str(directory / "history"),
            "report.history.NOTIFY_FILE": str(self.notify),
            "report.history.SPOOL": str(self.spool),
            "report.history.USER": user,
            "engines.pacemaker.alerts.DIRECTORY": str(self.alerts),
            "engines.pacemaker.alerts.run_command": self._ask,
        }.items():
            monkeypatch.setattr("cloudvip." + name, value)

    def _ask(self, argv: Sequence[str]) -> bytes:
        if argv[0] == "systemctl":
            return b"LoadState=loaded\nActiveState=failed\n"
        if argv[0] == "cibadmin":
            if not self.expected_down:
                raise ProcessError("cibadmin failed with status 105")
            return b"<node_state/>"
        assert list(argv) == ["crm_node", "--list"]
        if not self.members:
            raise ProcessError("crm_node cannot be run")
        return self.members.encode()

    def events(self) -> list[dict[str, Any]]:
        store_new(self.bench.mover)
        return stored()

    def alert(self, kind: str, description: str, node: str = "vr3", rc: str = "0") -> None:
        """Run the alert as Pacemaker does."""
        template = (Path(__file__).parents[4] / "templates/vip_agent/alert.j2").read_text()
        script = template.partition("\n")[2].partition("\n")[2].replace("/run/crm/cloudvip", str(self.alerts))
        given = {"kind": kind, "desc": description, "node": node, "rc": rc}
        environment = {**os.environ, **{f"CRM_alert_{name}": value for name, value in given.items()}}
        subprocess.run(["sh", "-c", script], env=environment, check=True)

    def told(self) -> list[str]:
        """Return the kinds of the events in the spool for hooks."""
        return [json.loads(file.read_text())["event"] for file in sorted(self.spool.glob("*.json"))]


@pytest.fixture
def history(bench: Bench, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> NodeHistory:
    return NodeHistory(bench, tmp_path, monkeypatch)


def test_a_takeover_is_recorded_with_the_lost_node_and_the_outage(bench: Bench, history: NodeHistory) -> None:
    history.members = "1 vr1 lost\n2 vr2 member\n"
    bench.mover.claim("main", 50)

    (event,) = history.events()

    assert (event["event"], event["group"], event["vips"]) == ("moved", "main", 2)
    assert event["reason"] == "the cluster started it here, and has lost vr1"
    assert event["outage_seconds"] >= 0
    assert event["claim_seconds"] == event["outage_seconds"]
    assert "main moved to" in table([event])
    assert "the claim alone took" in table([event])


def test_a_node_that_was_shut_down_is_not_called_lost(bench, history):
    history.members, history.expected_down = "1 vr1 lost\n2 vr2 member\n", True
    bench.mover.claim("main", 50)

    assert history.events()[0]["reason"] == "the cluster started it here, without vr1"


def test_a_release_records_the_service_that_has_failed(bench: Bench, history: NodeHistory) -> None:
    bench.amend(services={"main": [{"unit": "web", "essential": True}]})
    history.members = "1 vr1 member\n2 vr2 member\n"
    bench.mover.claim("main", 50)
    bench.mover.release("main")

    assert history.events()[-1]["reason"] == "the cluster stopped it here; web has failed"


def test_claiming_a_held_vip_group_or_releasing_an_unheld_one_records_no_event(
    bench: Bench, history: NodeHistory
) -> None:
    bench.mover.release("main")
    bench.mover.claim("main", 50)
    bench.mover.claim("main", 50)

    assert [event["event"] for event in history.events()] == ["moved"]


def test_a_failed_claim_is_no_event(bench: Bench, history: NodeHistory) -> None:
    bench.meet_a_better_peer()
    bench.ip.missing.add("ens5")

    assert bench.mover.claim("main", 50).outcome is Outcome.FAILED
    assert history.events() == []


def test_a_release_records_the_monitor_failure_that_caused_it(bench: Bench, history: NodeHistory) -> None:
    history.members = "1 vr1 member\n2 vr2 member\n"
    bench.mover.claim("main", 50)
    bench.meet_a_better_peer()
    bench.ip.no_carrier.add("ens5")
    assert bench.mover.monitor("main", True).outcome is Outcome.FAILED
    bench.mover.release("main")
    bench.ip.no_carrier.clear()
    bench.clock.sleep(1)
    bench.mover.claim("main", 50)
    bench.mover.release("main")

    reasons = [event["reason"] for event in history.events() if event["event"] == "released"]

    assert "ens5 has no carrier" in reasons[0]
    assert reasons[1] == "the cluster stopped it here"


def test_a_release_records_which_check_has_failed(bench: Bench, history: NodeHistory) -> None:
    times = {"interval": 1, "timeout": 9, "fall": 1, "rise": 1}
    check = {"name": "web", "type": "script", "command": "/bin/false", **times}
    bench.mover.claim("main", 50)
    bench.checks_file.write_text(json.dumps({"user": "root", "checks": [check]}))
    environment = {"OCF_RESKEY_group": "main", "OCF_RESKEY_CRM_meta_interval": "5000"}
    with open(os.devnull, "w", encoding="ascii") as out:
        assert main(["vips", "monitor"], environment, out, out, lambda: bench.mover) == 1
    bench.mover.release("main")

    assert history.events()[-1]["reason"].startswith("check web, failure 1 in a row")


def test_a_release_after_the_cloud_delivers_the_vip_group_elsewhere_is_recorded(
    bench: Bench, history: NodeHistory
) -> None:
    bench.mover.claim("main", 50)
    bench.lose(TRANSIT, POD1)
    bench.audits(1)

    reasons = {event["event"]: event["reason"] for event in history.events()}

    assert "the cloud delivers elsewhere" in reasons["let_go"]
    assert "the cloud delivers 10.0.0.4 to" in reasons["taken"]


def test_every_node_records_a_lost_node_but_only_the_first_cluster_member_sends_the_notification(
    history: NodeHistory,
) -> None:
    history.notify.write_text(json.dumps({"hooks": [{"kind": "command", "target": "/bin/true", "on": ["lost"]}]}))
    node = os.uname().nodename
    for first, told in (("a", []), (node, ["lost"])):
        history.members = f"1 {first} member\n2 {node} member\n3 vr3 lost\n"
        (history.alerts / f"{len(first)}-vr3").touch()

        assert history.events()[-1]["lost"] == "vr3"
        assert history.told() == told
    assert list(history.alerts.iterdir()) == []


LOST, MEMBER, FENCED = ("node", "lost"), ("node", "member"), ("fencing", "Operation off of vr3 by vr1: OK")


@pytest.mark.parametrize(
    ("alerts", "expected_down", "said"),
    [
        ([MEMBER, ("resource", "lost"), LOST], False, ["is lost"]),
        ([LOST, MEMBER, MEMBER], True, ["has left the cluster", "is back"]),
        ([LOST, FENCED, FENCED, MEMBER], True, ["is lost", "was fenced", "is back"]),
        ([FENCED, LOST], True, ["was fenced", "is lost"]),
        ([LOST, ("fencing", "Timer expired", "vr3", "-62")], False, ["is lost"]),
    ],
    ids=["a power cut", "a planned reboot", "a fencing", "a fencing of a member", "a fencing that fails"],
)
def test_hooks_are_notified_when_a_node_is_lost_leaves_is_fenced_or_returns(
    history: NodeHistory, alerts: list[tuple[str, ...]], expected_down: bool, said: list[str]
) -> None:
    hook = {"kind": "command", "target": "/bin/true", "on": ["lost", "left", "fenced", "returned"]}
    history.notify.write_text(json.dumps({"hooks": [hook]}))
    history.expected_down = expected_down
    for alert in alerts:
        history.alert(*alert)

    events = history.events()

    assert [sentence(event).partition(":")[0] for event in events] == [f"vr3 {text}" for text in said]
    assert history.told() == [event["event"] for event in events]
    assert [event.get("lost") for event in events] == ["vr3" if text == "is lost" else None for text in said]


def test_a_node_s_return_is_notified_even_if_it_is_the_first_member_which_normally_sends_notifications(
    history: NodeHistory,
) -> None:
    history.notify.write_text(json.dumps({"hooks": [{"kind": "command", "target": "/bin/true", "on": ["returned"]}]}))
    history.state.write("history", {"events": [{"id": "x", "at": 1, "event": "lost", "lost": "0first"}]})
    history.members = f"1 0first member\n2 {os.uname().nodename} member\n"
    history.alert(*MEMBER, "0first")
    history.events()

    assert history.told() == ["returned"]


def test_other_files_in_the_alerts_directory_are_not_deleted(history: NodeHistory) -> None:
    (history.alerts / "notes").touch()
    history.alert(*LOST)
    history.events()

    assert [file.name for file in history.alerts.iterdir()] == ["notes"]


def test_a_symlink_in_place_of_the_alerts_directory_is_not_followed(history: NodeHistory, tmp_path: Path) -> None:
    other = history.alerts.rename(tmp_path / "other")
    (other / "90-mine.conf").touch()
    history.alerts.symlink_to(other)

    assert history.events() == []
    assert (other / "90-mine.conf").exists()


def test_only_events_that_a_hook_subscribes_to_are_spooled(bench: Bench, history: NodeHistory) -> None:
    history.notify.write_text(json.dumps({"hooks": [{"kind": "command", "target": "/bin/true", "on": ["moved"]}]}))
    bench.mover.claim("main", 50)
    bench.mover.release("main")

    assert [event["event"] for event in history.events()] == ["moved", "released"]
    assert history.told() == ["moved"]


def test_the_history_keeps_the_last_1000_events(bench: Bench, history: NodeHistory) -> None:
    history.state.write("history", {"events": [{"id": str(number), "at": number} for number in range(1000)]})
    bench.mover.claim("main", 50)

    events = history.events()

    assert len(events) == 1000
    assert (events[0]["id"], events[-1]["event"]) == ("1", "moved")


def test_an_event_is_recorded_once_even_if_its_queue_file_was_not_deleted(bench: Bench, history: NodeHistory) -> None:
    bench.mover.claim("main", 50)
    (file,) = (bench.run / "events").iterdir()
    content = file.read_text()
    history.events()
    file.write_text(content)

    assert len(history.events()) == 1
    assert list((bench.run / "events").iterdir()) == []


def test_a_full_disk_or_a_missing_directory_fails_no_takeover(bench: Bench) -> None:
    bench.run.mkdir()
    (bench.run / "events").write_text("a file where the directory should be")

    assert bench.mover.claim("main", 50).outcome is Outcome.SUCCESS
    assert bench.mover.release("main").outcome is Outcome.SUCCESS
