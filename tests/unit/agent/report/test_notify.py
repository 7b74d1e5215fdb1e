# SPDX-License-Identifier: GPL-3.0-or-later
"""Notifications: every hook receives its events once and in order."""

from __future__ import annotations

import io
import json
import re
import threading
from collections.abc import Iterator, Mapping
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from typing import Any

import pytest
from cloudvip.base.errors import CloudError, ErrorKind
from cloudvip.base.process import ProcessError
from cloudvip.base.state import State
from cloudvip.report.notify import Hook, HookSender, Notifier, notify

from tests.unit.agent.fakes import FakeClock, FakeLog
from tests.unit.agent.tapped import TappedCloud

URL = Hook("url", "https://hooks.example/secret", ("moved", "lost"))
COMMAND = Hook("command", "/usr/local/bin/after-move", ("moved",))


def event(number: int, kind: str = "moved") -> dict[str, Any]:
    return {"id": f"vr1-{number}", "event": kind, "at": number, "group": "main", "node": "vr1", "reason": "vr2 is lost"}


class FakeHooks:
    """A notifier with fake hooks. down: until when each hook fails. got: the events delivered so far."""

    def __init__(self, directory: Path) -> None:
        self.spool = State(str(directory / "spool"))
        self.results = State(str(directory / "results"))
        self.clock = FakeClock()
        self.log = FakeLog()
        self.down: dict[Hook, float] = {}
        self.got: list[tuple[str, str]] = []

    def send(self, hook: Hook, told: Mapping[str, Any]) -> None:
        if self.clock.monotonic() < self.down.get(hook, 0):
            raise CloudError(ErrorKind.RETRYABLE, "hooks.example: connection refused")
        self.got.append((hook.kind, told["id"]))

    def run(self, *hooks: Hook) -> None:
        Notifier(list(hooks), self.spool, self.clock, self.log, self.send, self.results).run()


@pytest.fixture
def fake_hooks(tmp_path: Path) -> FakeHooks:
    made = FakeHooks(tmp_path)
    for number, kind in enumerate(("moved", "lost", "moved")):
        made.spool.write(f"vr1-{number}", event(number, kind))
    return made


def test_each_hook_gets_its_subscribed_events_once_and_in_order(fake_hooks: FakeHooks) -> None:
    fake_hooks.run(URL, COMMAND)

    assert fake_hooks.got == [
        ("url", "vr1-0"), ("url", "vr1-1"), ("url", "vr1-2"), ("command", "vr1-0"), ("command", "vr1-2"),
    ]  # fmt: skip
    assert fake_hooks.spool.names() == []


def test_a_hook_that_is_down_for_a_minute_gets_its_events_later_and_delays_no_other_hook(fake_hooks: FakeHooks) -> None:
    fake_hooks.down[URL] = 60

    fake_hooks.run(URL, COMMAND)

    assert [kind for kind, _ in fake_hooks.got] == ["command"] * 2 + ["url"] * 3
    assert 60 <= fake_hooks.clock.monotonic() < 90
    assert len(fake_hooks.log.lines) == 1
    assert "secret" not in "".join(fake_hooks.log.lines)


def test_a_hook_that_never_answers_is_given_up(fake_hooks: FakeHooks) -> None:
    fake_hooks.down[URL] = 1e9

    fake_hooks.run(URL)

    assert fake_hooks.got == []
    assert fake_hooks.spool.names() == []
    assert "given up" in fake_hooks.log.lines[-1]


def test_no_event_is_delivered_twice_after_the_notifier_is_interrupted(
    fake_hooks: FakeHooks, monkeypatch: pytest.MonkeyPatch
) -> None:
    fake_hooks.down[URL] = 1e9

    def interrupted(*_: object) -> None:
        raise KeyboardInterrupt

    with monkeypatch.context() as patch:
        patch.setattr(fake_hooks.clock, "sleep", interrupted)
        with pytest.raises(KeyboardInterrupt):
            fake_hooks.run(COMMAND, URL)
    fake_hooks.down.clear()
    fake_hooks.run(COMMAND, URL)

    assert sorted(fake_hooks.got) == sorted(set(fake_hooks.got))
    assert len(fake_hooks.got) == 5


def test_events_without_a_subscribed_hook_are_dropped(fake_hooks: FakeHooks) -> None:
    fake_hooks.run()

    assert fake_hooks.spool.names() == []


def test_a_command_gets_the_event_in_its_environment_and_its_input(tmp_path: Path) -> None:
    script = tmp_path / "hook"
    script.write_text('#!/bin/sh\necho "$1 $CLOUDVIP_GROUP $CLOUDVIP_REASON" >"$2"; cat >>"$2"\n')
    script.chmod(0o755)
    sender = HookSender({}, State(str(tmp_path)), FakeClock())

    sender.send(Hook("command", f"{script} now {tmp_path}/out", ()), event(1))
    line, data = (tmp_path / "out").read_text().splitlines()

    assert line == "now main vr2 is lost"
    assert json.loads(data) == event(1)
    with pytest.raises(ProcessError, match="status 1"):
        sender.send(Hook("command", "/bin/false", ()), event(1))


@pytest.fixture
def server() -> Iterator[tuple[str, list[tuple[str, Any]]]]:
    got: list[tuple[str, Any]] = []

    class Handler(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            got.append((self.path, json.loads(self.rfile.read(int(self.headers["content-length"])))))
            self.send_response(200 if len(got) > 1 else 503)
            self.send_header("content-length", "0")
            self.end_headers()

        def log_message(self, *_: object) -> None:
            pass

    listening = HTTPServer(("127.0.0.1", 0), Handler)
    threading.Thread(target=listening.serve_forever, kwargs={"poll_interval": 0.01}, daemon=True).start()
    yield f"http://127.0.0.1:{listening.server_port}", got
    listening.shutdown()
    listening.server_close()


def test_a_web_hook_gets_a_text_and_the_event(server: tuple[str, list[tuple[str, Any]]], tmp_path: Path) -> None:
    url, got = server
    sender = HookSender({}, State(str(tmp_path)), FakeClock())
    hook = Hook("url", url + "/a/b/?c=d", ())

    with pytest.raises(CloudError, match="503"):
        sender.send(hook, event(1))
    sender.send(hook, event(1))

    assert got[1] == ("/a/b/?c=d", {**event(1), "text": "main moved to vr1: vr2 is lost"})


def test_an_oci_notification_topic_gets_a_signed_message(cloud: TappedCloud, tmp_path: Path) -> None:
    settings = {"oci": {**cloud.settings(), "notification_endpoint": cloud.url}}
    sender = HookSender(settings, State(str(tmp_path / "run")), cloud.clock)

    with pytest.raises(CloudError):
        # The emulated cloud has no topics, and returns an error.
        sender.send(Hook("topic", "ocid1.onstopic.oc1..x", ()), event(1))
    (call,) = cloud.of("POST", "/20181201/topics/ocid1.onstopic.oc1..x/messages")

    assert cloud.lab.authenticator.authenticate(call.request).name == "vr1"
    assert call.body["title"] == "main moved to vr1"
    assert "vr2 is lost" in call.body["body"]


def test_a_web_hook_url_may_have_a_secret_query_without_a_path(
    server: tuple[str, list[tuple[str, Any]]], tmp_path: Path
) -> None:
    url, got = server
    hook = Hook("url", url + "?key=secret", ())

    with pytest.raises(CloudError, match="503"):
        HookSender({}, State(str(tmp_path)), FakeClock()).send(hook, event(1))

    assert got[0][0] == "/?key=secret"
    assert "secret" not in hook.label


@pytest.mark.parametrize(
    "hook",
    [
        Hook("url", "https://hooks.example/T0/c4n4ry", ("moved",)),
        Hook("url", "https://hooks.example?key=c4n4ry", ("moved",)),
        Hook("command", "/usr/bin/curl --user me:c4n4ry https://hooks.example", ("moved",)),
        Hook("command", "/usr/local/bin/page --key=c4n4ry", ("moved",)),
    ],
)
def test_the_journal_has_no_secret_although_the_error_repeats_it(fake_hooks: FakeHooks, hook: Hook) -> None:
    def refuse(*_: object) -> None:
        raise ProcessError(f"{hook.target}: c4n4ry is not valid")

    fake_hooks.send = refuse
    fake_hooks.run(hook)

    assert "is not valid" in fake_hooks.log.lines[0]
    assert "c4n4ry" not in "".join(fake_hooks.log.lines)


def test_the_notifier_unit_allows_setuid_mail_programs() -> None:
    unit = Path(__file__).parents[4] / "templates/vip_agent/cloudvip-notify.service.j2"
    settings = dict(line.split("=", 1) for line in unit.read_text().splitlines() if re.match(r"\w+=", line))
    # For a user other than root, systemd sets NoNewPrivileges with each of these.
    disarming = r"NoNewPriv|DynamicUser|SystemCall|Restrict|PrivateDevices|Protect(Kernel|Clock|Host)|MemoryDeny|LockP"

    assert [name for name in settings if re.match(disarming, name)] == []
    assert settings["KillMode"] == "process"


def test_the_notifier_delivers_the_spooled_events_and_cleans_the_spool(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("cloudvip.report.notify.RUN_DIRECTORY", str(tmp_path / "run"))
    spool = State(str(tmp_path / "spool"))
    spool.write("vr1-1", event(1))
    (tmp_path / "spool" / "vr1-0.json.17.4").write_text("{")
    (tmp_path / "spool" / "Mail").mkdir()
    (tmp_path / "spool" / ".ssh").mkdir()
    hooks = {"hooks": [{"kind": "command", "target": f"/usr/bin/tee {tmp_path}/out", "on": ["moved"]}]}

    assert notify(io.StringIO(json.dumps(hooks)), str(tmp_path / "spool"), FakeLog()) == 0
    assert json.loads((tmp_path / "out").read_text())["id"] == "vr1-1"
    assert [left.name for left in (tmp_path / "spool").iterdir()] == [".ssh"]
