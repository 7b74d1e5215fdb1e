# SPDX-License-Identifier: GPL-3.0-or-later
"""How `cloudvip doctor` and `cloudvip notify --test` report on hooks."""

from __future__ import annotations

import io
import json
import os
import pwd
from pathlib import Path

import pytest
from cloudvip.base.findings import Level
from cloudvip.base.state import State
from cloudvip.report import history, notify
from cloudvip.report.doctor import doctor

from tests.unit.agent.conftest import Bench
from tests.unit.agent.fakes import FakeLog


class Hooks:
    """A node whose notifier runs whenever the agent sleeps."""

    def __init__(self, bench: Bench) -> None:
        self.bench = bench
        self.running = True

    def write(self, *commands: str) -> None:
        hooks = [{"kind": "command", "target": command, "on": ["moved"]} for command in commands]
        Path(history.NOTIFY_FILE).write_text(json.dumps({"hooks": hooks}))

    def serve(self) -> None:
        if self.running and State(history.SPOOL).names():
            notify.notify(io.StringIO(Path(history.NOTIFY_FILE).read_text()), history.SPOOL, FakeLog())

    def test(self) -> tuple[int, str]:
        status, output, errors = self.bench.cloudvip("notify", "--test")
        return status, output + errors

    def warnings(self) -> str:
        found = [finding for finding in doctor(self.bench.mover) if finding.subject.startswith(("hook", "notif"))]
        assert Level.FAILURE not in [finding.level for finding in found]
        return "\n".join(f"{finding.subject}: {finding.text}" for finding in found if finding.level is Level.WARNING)


@pytest.fixture
def hooks(bench: Bench, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Hooks:
    for module, name in (
        (history, "NOTIFY_FILE"),
        (history, "SPOOL"),
        (notify, "RUN_DIRECTORY"),
    ):
        monkeypatch.setattr(module, name, str(tmp_path / name))
    monkeypatch.setattr(history, "USER", pwd.getpwuid(os.getuid()).pw_name)
    monkeypatch.setattr(os, "geteuid", lambda: 0)
    made, sleep = Hooks(bench), bench.clock.sleep
    monkeypatch.setattr(bench.clock, "sleep", lambda seconds: (made.serve(), sleep(seconds)))
    return made


def test_a_test_message_reaches_each_hook(hooks: Hooks, tmp_path: Path) -> None:
    hooks.write(f"/usr/bin/tee {tmp_path}/got", "/bin/true")

    assert hooks.test() == (0, "/usr/bin/tee: sent\n/bin/true: sent\n")
    assert json.loads((tmp_path / "got").read_text())["event"] == "test"
    assert hooks.warnings() == ""


def test_a_hook_that_fails_is_a_warning_until_it_works(hooks: Hooks, tmp_path: Path) -> None:
    hooks.write(f"/bin/cat {tmp_path}/c4n4ry")

    status, said = hooks.test()
    assert status == 1
    assert "/bin/cat: FAILED: /bin/cat failed with status 1" in said
    assert "hook /bin/cat: the last message did not arrive" in hooks.warnings()
    assert "c4n4ry" not in said + hooks.warnings()

    (tmp_path / "c4n4ry").touch()
    assert hooks.test()[0] == 0
    assert hooks.warnings() == ""


def test_a_missing_hook_program_is_a_warning(hooks: Hooks) -> None:
    hooks.write("/usr/local/bin/not-installed --key c4n4ry")

    assert hooks.warnings() == "hook /usr/local/bin/not-installed: there is no such program"


def test_a_program_that_its_user_may_not_run_is_a_warning_before_the_first_message(hooks, tmp_path):
    (tmp_path / "page").touch(0o644)
    hooks.write(f"{tmp_path}/page --key c4n4ry")

    assert hooks.warnings() == f"hook {tmp_path}/page: the user {history.USER} may not run it"


def test_events_stuck_in_the_spool_are_a_warning(hooks: Hooks) -> None:
    hooks.write("/bin/true")
    hooks.running = False
    spool = State(history.SPOOL)
    spool.write("vr1-1", {"event": "moved"})
    os.utime(spool.path("vr1-1"), (0, hooks.bench.clock.now() - 120))

    assert hooks.warnings() == "notifications: 1 event waits to be sent"


def test_notify_test_reports_that_the_notifier_is_not_running(hooks: Hooks) -> None:
    hooks.write("/bin/true")
    hooks.running = False

    status, said = hooks.test()

    assert status == 1
    assert "systemctl status cloudvip-notify.path" in said
    assert State(history.SPOOL).names() == []


def test_notify_test_fails_if_no_hook_is_configured(hooks: Hooks) -> None:
    assert hooks.test() == (1, "This node has no hooks. Set cloudvip_notify, and run the playbook again.\n")
