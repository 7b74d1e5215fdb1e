# SPDX-License-Identifier: GPL-3.0-or-later
"""The agent's service for the engine `external`, which serves the VIP groups on the node that Patroni has elected."""

from __future__ import annotations

import contextlib
import json
import re
import socket
import ssl
import subprocess
import threading
import time
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import pytest
from cloudvip.base.state import State
from cloudvip.engines.external.elector import ElectorService
from cloudvip.engines.registry import engine_status
from cloudvip.engines.worker import GroupWorker
from cloudvip.report.doctor import doctor
from cloudvip.report.trial import configuration

from tests.integration.agent.clouds.test_l2 import RUNNING
from tests.integration.agent.network import network
from tests.unit.agent.conftest import Bench
from tests.unit.agent.fakes import OTHER_VNIC, POD1, REGROUPED, TRANSIT, FakeClock, until
from tests.unit.agent.tapped import Fault

MEMBERS = [{"name": "n1", "role": "leader"}, {"name": "n2", "role": "replica"}]
PAUSED = b'{"role": "primary", "pause": true}'


class Elector(ThreadingHTTPServer):
    """A fake Patroni API. It sends no response while `leads` is None, and blocks until `awake` is set."""

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), ElectorHandler)
        self.url = f"http://127.0.0.1:{self.server_port}/primary"
        self.leads: bool | None = None
        self.body = b""
        self.settings, self.lag = {"ttl": 30}, 0
        self.awake = threading.Event()
        self.awake.set()
        self.tls: ssl.SSLContext | None = None

    def finish_request(self, request, address) -> None:
        if self.tls is None:
            super().finish_request(request, address)
            return
        with self.tls.wrap_socket(request, server_side=True, do_handshake_on_connect=False) as connection:
            try:
                connection.do_handshake()
            except OSError:
                # Keep reading until the client closes: closing with unread data would reset the connection before the
                # client has read the TLS alert.
                with contextlib.suppress(OSError):
                    while socket.socket.recv(connection, 4096):
                        pass
                return
            super().finish_request(connection, address)


class ElectorHandler(BaseHTTPRequestHandler):
    server: Elector

    def do_GET(self) -> None:
        self.server.awake.wait()
        if self.server.leads is not None:
            path, _, limit = self.path.partition("?lag=")
            passes = {"/primary": self.server.leads, "/replica": self.server.lag <= int(limit or 0)}
            passes["/sync"] = b'"version": "2.1.7"' in self.server.body
            self.send_response(200 if path in ("/health", "/config") or passes.get(path) else 503)
            self.end_headers()
            self.wfile.write(json.dumps(self.server.settings).encode() if path == "/config" else self.server.body)

    def log_message(self, *_: object) -> None:
        pass


class SteppedWorker(GroupWorker):
    """A GroupWorker without a thread, which runs only when the test calls `work`."""

    def start(self) -> None:
        pass

    def work(self, clock: FakeClock) -> None:
        """Run the scheduled steps that are due."""
        while (due := self.schedule.next()) and due[0] <= clock.monotonic():
            self.step()


class ElectorNode:
    """A node with an elector service, and a fake Patroni whose answers the test sets."""

    def __init__(self, bench: Bench, elector: Elector) -> None:
        self.bench = bench
        self.elector = elector
        self.workers: list[SteppedWorker] = []
        self.name(elector.url)
        self.guard = self.start()

    def name(self, url: str | None, **tls: str) -> None:
        self.bench.amend(elector=url, elector_tls=tls)

    def refusals(self, url: str, **tls: str) -> list[str]:
        """Return the objections of a configuration trial to a change to this elector."""
        before = self.bench.config_file.with_name("in-force.json")
        before.write_text(self.bench.config_file.read_text())
        self.name(url, **tls)
        found = configuration(self.bench.mover, str(before))
        self.bench.config_file.write_text(before.read_text())
        return [finding.text for finding in found if finding.subject == "elector"]

    def start(self) -> ElectorService:
        def make(*arguments: object) -> SteppedWorker:
            self.workers.append(SteppedWorker(*arguments))
            return self.workers[-1]

        return ElectorService(self.bench.mover, make_worker=make)

    def hear(self, answer: bool | None, body: bytes = b"") -> bool:
        """Poll the elector once with this answer, run the due work, and return whether the node serves the group."""
        self.elector.leads, self.elector.body = answer, body
        assert self.guard.step()
        for worker in self.workers:
            worker.work(self.bench.clock)
        return self.bench.has(POD1["address"])


@pytest.fixture
def scene(bench: Bench, monkeypatch: pytest.MonkeyPatch) -> Iterator[ElectorNode]:
    # Let each poll wait for its answer, however busy this machine is.
    monkeypatch.setattr("cloudvip.engines.external.elector._WAIT", 10.0, raising=False)
    with Elector() as elector:
        threading.Thread(target=elector.serve_forever, args=(0.01,), daemon=True).start()
        yield ElectorNode(bench, elector)
        elector.awake.set()
        elector.shutdown()


def test_a_new_leader_with_one_link_down_serves_the_other_vips_and_then_that_one(scene):
    bench = scene.bench
    bench.ip.no_carrier.add("ens5")

    scene.hear(True)
    assert (bench.cloud.vnic_of(TRANSIT), list(bench.pending())) == (TRANSIT["vnic_id"], [POD1["address"]])

    bench.ip.no_carrier.clear()
    bench.clock.sleep(5)
    scene.hear(True)
    assert (bench.cloud.vnic_of(POD1), bench.pending()) == (POD1["vnic_id"], {})


def test_a_leader_keeps_the_vip_group_for_30_seconds_after_its_elector_falls_silent(scene: ElectorNode) -> None:
    scene.hear(True)
    assert scene.hear(None)
    scene.bench.clock.sleep(29)
    assert scene.hear(None)
    scene.bench.clock.sleep(2)
    assert not scene.hear(None)
    assert scene.hear(True)


def test_a_restarted_agent_keeps_the_vips_until_patroni_has_been_silent_for_30_seconds(scene: ElectorNode) -> None:
    scene.hear(True)
    scene.guard = scene.start()

    assert scene.hear(None)
    scene.bench.clock.sleep(31)
    assert not scene.hear(None)


def test_a_node_keeps_its_vip_group_until_the_elector_answers_for_the_first_time(scene: ElectorNode) -> None:
    scene.bench.mover.claim("main", 20)

    scene.hear(None)
    scene.bench.clock.sleep(60)
    assert scene.hear(None)
    assert not scene.hear(False)


def test_while_the_elector_is_silent_nothing_is_taken_back_from_another_node(scene: ElectorNode) -> None:
    scene.hear(True)
    scene.bench.clock.sleep(15)
    scene.hear(None)
    scene.bench.lose(TRANSIT, POD1)
    scene.bench.clock.sleep(20)
    scene.hear(None)

    assert scene.bench.cloud.vnic_of(POD1) == OTHER_VNIC


@pytest.mark.parametrize("change", REGROUPED)
def test_a_vip_that_is_put_into_another_vip_group_stays_on_the_patroni_leader(scene: ElectorNode, change: str) -> None:
    scene.hear(True)
    scene.bench.ip.batches.clear()
    scene.bench.regroup(REGROUPED[change])

    scene.hear(True)
    scene.hear(True)

    assert (scene.bench.state.claimed_groups(), scene.bench.ip.batches) == (sorted(REGROUPED[change]), [])


def test_a_manual_claim_on_a_node_that_is_not_the_leader_is_released(scene: ElectorNode) -> None:
    scene.hear(False)
    scene.bench.mover.claim("main", 20)

    assert not scene.hear(False)


def test_a_node_promoted_during_a_cloud_api_outage_gets_the_vips_when_the_api_is_back(scene: ElectorNode) -> None:
    scene.bench.cloud.faults.append(Fault("PUT", "", 400, None, count=2))

    scene.hear(True)
    assert scene.bench.cloud.vnic_of(POD1) == OTHER_VNIC
    scene.bench.clock.sleep(5)
    scene.hear(True)
    assert scene.bench.cloud.vnic_of(POD1) == POD1["vnic_id"]


def test_the_elector_service_exits_and_keeps_the_vip_group_when_the_engine_is_switched(scene: ElectorNode) -> None:
    scene.hear(True)
    scene.name(None)

    assert not scene.guard.step()
    assert scene.bench.has(POD1["address"])


def test_a_node_with_a_silent_elector_releases_the_vip_group_when_the_cloud_has_moved_it(scene: ElectorNode) -> None:
    scene.hear(True)
    scene.hear(None)
    scene.bench.lose(TRANSIT, POD1)
    scene.bench.clock.sleep(10)

    assert not scene.hear(None)


def test_neither_a_cloud_error_nor_one_moved_vip_counts_as_a_new_leader(scene: ElectorNode) -> None:
    scene.hear(True)
    scene.bench.lose(TRANSIT)
    assert scene.hear(None)

    scene.bench.lose(POD1)
    scene.bench.cloud.faults.append(Fault("GET", "", 400, None, count=100))
    scene.bench.clock.sleep(10)
    assert scene.hear(None)


def test_the_leader_keeps_the_vips_after_a_paused_patroni_stops_until_another_node_has_them(scene: ElectorNode) -> None:
    scene.hear(True, PAUSED)
    scene.hear(None)
    scene.bench.clock.sleep(3600)
    assert scene.hear(None)

    scene.guard = scene.start()
    scene.hear(None)
    scene.bench.clock.sleep(3600)
    assert scene.hear(None)

    scene.bench.lose(TRANSIT, POD1)
    scene.bench.clock.sleep(10)
    assert not scene.hear(None)


@pytest.mark.parametrize("body", [b'{"role": "primary"}', b'{"pause": "no"}', b"[]", b"\xff pause"])
def test_only_patronis_latest_answer_decides_whether_it_is_paused(scene: ElectorNode, body: bytes) -> None:
    scene.hear(True, PAUSED)
    scene.hear(True, body)
    scene.hear(None)
    scene.bench.clock.sleep(31)

    assert not scene.hear(None)


@pytest.mark.parametrize("leads", [True, False])
def test_a_restarted_paused_patroni_gets_a_grace_period_for_its_first_cycle(scene: ElectorNode, leads: bool) -> None:
    scene.hear(True, PAUSED)
    scene.hear(None)

    assert scene.hear(False)
    scene.bench.clock.sleep(5)
    assert scene.hear(False)
    scene.bench.clock.sleep(11)
    assert scene.hear(leads, PAUSED) is leads


def test_a_switchover_during_a_pause_is_followed_at_once(scene: ElectorNode) -> None:
    scene.hear(True, PAUSED)

    assert not scene.hear(False, PAUSED)


def test_services_keep_running_if_the_elector_falls_silent_during_a_monitor(
    scene: ElectorNode, monkeypatch: pytest.MonkeyPatch
) -> None:
    scene.hear(True)
    (worker,) = scene.workers
    wanted: list[bool] = []
    monkeypatch.setattr(worker.services, "want", wanted.append)
    monkeypatch.setattr(worker.services, "failed", lambda: scene.hear(None) and "")
    scene.bench.clock.sleep(5)

    worker.work(scene.bench.clock)

    assert False not in wanted


def test_a_hanging_patroni_costs_the_leader_no_vip_and_does_not_block_the_polling(
    scene: ElectorNode, monkeypatch: pytest.MonkeyPatch
) -> None:
    scene.hear(True)
    monkeypatch.setattr("cloudvip.engines.external.elector._WAIT", 0.1, raising=False)
    scene.elector.awake.clear()
    steps, end = 0, time.monotonic() + 5.2

    while time.monotonic() < end:
        assert scene.hear(True)
        scene.bench.clock.sleep(31)
        steps += 1

    assert steps > 3


def test_the_engine_status_reports_an_elector_that_does_not_answer(
    scene: ElectorNode, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("cloudvip.base.process.run", lambda *_, **__: b"active")
    scene.hear(None)

    found = engine_status(scene.bench.mover, scene.bench.mover.config())

    assert found.name == "external"
    assert [obstacle.text for obstacle in found.obstacles] == [f"the elector does not answer at {scene.elector.url}"]


@pytest.mark.parametrize(
    ("leads", "status", "expected"),
    [
        (False, {}, ""),
        (False, {"state": "start failed"}, "failure .*'start failed'"),
        (True, {"state": "restarting"}, "failure .*'restarting'"),
        (False, {"tags": {"nofailover": True}}, "failure .*nofailover"),
        (False, {"tags": {"failover_priority": 0}}, "failure .*nofailover"),
        (True, {"tags": {"nofailover": True}}, ""),
        (False, {"watchdog_failed": True}, "failure .*watchdog"),
        (False, {"sync_standby": False}, "failure .*synchronous"),
        (False, {"sync_standby": None, "patroni": {"version": "2.1.7"}}, ""),
        (True, {"members": MEMBERS}, "defect n2 does not stream"),
        (True, {"members": MEMBERS, "replication": [{"application_name": "backup"}]}, "defect n2 does not stream"),
        (True, {"members": MEMBERS, "replication": [{"application_name": "n2"}]}, ""),
        (False, {"xlog": {"received_location": 5, "replayed_location": 5}}, "failure .*lags"),
        (True, {"cluster_unlocked": True, "dcs_last_seen": 1}, "failure .*DCS"),
        (True, {"members": [{"name": "n1"}]}, "defect .*missing among"),
        (False, {"cluster_unlocked": True}, "defect .*no leader"),
        *((leads, {"pause": True}, "defect .*paused") for leads in (True, False)),
        (False, {"tags": {"noloadbalance": True}}, "untested"),
        (True, None, "untested"),
    ],
)
def test_doctor_reports_patronis_state_and_the_leader_serves_regardless(scene, monkeypatch, leads, status, expected):
    monkeypatch.setattr("cloudvip.engines.external.engine.stopped_units", lambda _: {})
    monkeypatch.setattr("cloudvip.report.doctor.engine_status", engine_status)
    scene.elector.settings, scene.elector.lag = {"synchronous_mode": True, "maximum_lag_on_failover": 100}, 150
    scene.bench.amend(site={"addresses": {"n1": "192.0.2.11", "n2": "192.0.2.12"}})
    wal = {"received_location": 55, "replayed_location": 5}
    healthy = {"patroni": {}, "state": "running", "role": "replica", "sync_standby": True, "xlog": wal}

    assert scene.hear(leads, b"OK" if status is None else json.dumps(healthy | status).encode()) is leads

    found = [f for f in doctor(scene.bench.mover) if f.subject in ("cluster", "elector", "program") and f.remedy]
    assert re.match(expected or "$", "\n".join(f"{f.kind or f.level.value} {f.text}" for f in found))


@pytest.mark.parametrize(("shown", "count"), [(b"\ndisabled\n", 1), (b"enabled", 0), (b"db.target\ndisabled", 0)])
def test_doctor_reports_an_elector_whose_unit_would_not_start_at_boot(scene, monkeypatch, shown, count):
    answers = {"ss": b'users:(("patroni",pid=7,fd=5))', "systemctl": shown}
    monkeypatch.setattr("cloudvip.base.process.run", lambda argv, *_, **__: answers.get(argv[0], b""))
    monkeypatch.setattr("cloudvip.report.doctor.boot.unit_of_process", {"7": "patroni"}.get)

    assert [finding.remedy for finding in doctor(scene.bench.mover)].count("systemctl enable patroni") == count


def test_doctor_reports_that_no_node_leads_until_one_has_the_vip(tmp_path: Path) -> None:
    with network(tmp_path) as net:
        file = net.directory / "n1/config.json"
        file.write_text(json.dumps({**json.loads(file.read_text()), "elector": "http://127.0.0.1:8008/primary"}))
        State(str(net.directory / "n1/run")).write("elector", {"word": "not this node", "heard": True})
        assert "no node leads" in net.cloudvip("n1", "doctor").stdout

        assert net.agent("n2", "start") == RUNNING

        assert "no node leads" not in net.cloudvip("n1", "doctor").stdout
        net.silence()


def test_in_a_cloud_the_former_leader_reports_no_leader_until_another_node_has_the_vips(scene: ElectorNode) -> None:
    def is_said() -> bool:
        return any("no node leads" in finding.text for finding in doctor(scene.bench.mover))

    scene.hear(True)
    assert not is_said()
    scene.hear(False)
    assert is_said()
    scene.bench.lose(TRANSIT, POD1)
    assert not is_said()


def test_the_status_of_the_engine_external_reports_no_problem_if_no_elector_url_is_configured(
    scene: ElectorNode,
) -> None:
    scene.name("")

    assert engine_status(scene.bench.mover, scene.bench.mover.config())[:3] == ("external", (), "")


@pytest.mark.parametrize("heard", [True, False])
@pytest.mark.parametrize(("old", "new"), [("n1", "n2"), ("n2", "n1")])
def test_in_a_plain_network_a_node_with_a_silent_elector_releases_a_vip_that_its_peer_has(
    tmp_path: Path, old: str, new: str, heard: bool
) -> None:
    with network(tmp_path) as net:
        file = net.directory / old / "config.json"
        # Nothing listens there, in the node's own network namespace.
        file.write_text(json.dumps({**json.loads(file.read_text()), "elector": "http://127.0.0.1:8008/primary"}))
        assert net.agent(old, "start") == RUNNING
        (net.directory / old / "run/elector.json").write_text(json.dumps({"word": "this node", "heard": heard}))
        with net.service(old, "elector"):
            until(lambda: "silent" in net.log(old))
            assert net.has(old)

            assert net.agent(new, "start") == RUNNING

            until(lambda: not net.has(old))
        assert net.has(new)
        net.silence()


@pytest.mark.parametrize(
    ("leads", "path", "expected"),
    [
        (True, "/primary?fresh", "its answer is 'not this node' at the new URL"),
        (False, "/health", "answers 200 here, although"),
        (False, None, "its answer is 'silent' at the new URL"),
        (True, "/health", None),
        (None, None, None),
    ],
)
def test_a_new_elector_url_is_refused_unless_it_agrees_about_the_leader(
    scene: ElectorNode, leads: bool | None, path: str, expected: str
) -> None:
    scene.elector.leads = leads
    url = scene.elector.url.replace("/primary", path) if path else scene.elector.url.replace("127.0.0.1", "127.0.0.2")

    assert [expected in text for text in scene.refusals(url)] == ([True] if expected else [])


@pytest.fixture
def tls(scene: ElectorNode, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> dict[str, str]:
    """The TLS settings for an elector that has a certificate for the name db1, and requires a client certificate."""
    for name in ("db1", "client", "other"):
        request = f"req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 -keyout {name}.key -out {name}.pem"
        names = f"-subj /CN={name} -addext subjectAltName=DNS:{name}"
        subprocess.run(["openssl", *request.split(), *names.split()], cwd=tmp_path, check=True, capture_output=True)
    context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=tmp_path / "client.pem")
    context.verify_mode = ssl.CERT_REQUIRED
    context.load_cert_chain(tmp_path / "db1.pem", tmp_path / "db1.key")
    scene.elector.tls = context
    scene.elector.url = scene.elector.url.replace("http:", "https:")
    monkeypatch.setattr("cloudvip.engines.external.engine.stopped_units", lambda _: {})
    monkeypatch.chdir(tmp_path)
    return {"cafile": "db1.pem", "certfile": "client.pem", "keyfile": "client.key", "server_name": "db1"}


def test_the_vip_groups_follow_an_elector_that_wants_a_client_certificate(
    scene: ElectorNode, tls: dict[str, str]
) -> None:
    scene.name(scene.elector.url, **tls)

    assert [scene.hear(answer) for answer in (True, False)] == [True, False]


@pytest.mark.parametrize(
    ("wrong", "expected"),
    [
        ({"cafile": "other.pem"}, "CERTIFICATE_VERIFY_FAILED"),
        ({"server_name": "db2"}, "not valid for 'db2'"),
        ({"keyfile": "other.key"}, "client.pem and other.key cannot be read"),
        ({"certfile": "", "keyfile": ""}, "certificate required"),
    ],
)
def test_a_wrong_tls_setting_for_patroni_is_refused_before_installation_and_reported_by_status(
    scene: ElectorNode, tls: dict[str, str], wrong: dict[str, str], expected: str
) -> None:
    scene.name(scene.elector.url, **tls)
    assert scene.hear(True)

    (refusal,) = scene.refusals(scene.elector.url, **{**tls, **wrong})
    scene.name(scene.elector.url, **{**tls, **wrong})

    assert scene.hear(True)
    (obstacle,) = engine_status(scene.bench.mover, scene.bench.mover.config()).obstacles
    assert (expected in refusal, expected in obstacle.text) == (True, True)
