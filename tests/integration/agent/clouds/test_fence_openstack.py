# SPDX-License-Identifier: GPL-3.0-or-later
"""The fence agent in OpenStack, with a real Keystone and an emulated Nova."""

from __future__ import annotations

import io
import json
import re
import time
from pathlib import Path
from typing import Any

import pytest
from cloudvip.base.clock import Deadline
from cloudvip.base.findings import Finding, Level
from cloudvip.base.state import State
from cloudvip.clouds.fencing import examine_fencing
from cloudvip.clouds.openstack.nova import Nova
from cloudvip.core.fencing import Fencing
from cloudvip.core.mover import Mover
from cloudvip.engines.pacemaker import fence
from cloudvip.report.doctor.node import ExaminedNode

from tests.unit.agent.fakes import FakeClock, FakeLog, break_resolver
from tests.unit.agent.nova import config, fencing
from tests.unit.hypervisor import SERVERS, Hypervisor

# The time on the API's clock at which n1's time slot for fencing begins.
FIRST = 1_800_000_000


class HypervisorClock(FakeClock):
    """A fake clock that also advances the hypervisor and the API's clock."""

    def __init__(self, hypervisor: Hypervisor) -> None:
        super().__init__()
        self._hypervisor = hypervisor
        self.start = FIRST
        self.sleep(0)

    def uptime(self) -> float:
        return self.monotonic() + self.frozen

    def sleep(self, seconds: float) -> None:
        super().sleep(seconds)
        self._hypervisor.advance(seconds)
        self._hypervisor.faults.ahead = self.start + self.monotonic() - time.time() + 0.5


class Agent:
    """The fence agent on n1, with n2 as its target."""

    def __init__(self, hypervisor: Hypervisor, directory: Path, cloud: str = "power") -> None:
        self.hypervisor = hypervisor
        self.clock = HypervisorClock(hypervisor)
        self.log = FakeLog()
        self.state = State(str(directory / "run"))
        self._file = directory / "config.json"
        self.credential = directory / "fencing.json"
        self._file.write_text(json.dumps(config("n1")))
        self.credential.write_text(json.dumps(hypervisor.credential(cloud)))

    def run(self, action: str, **parameters: str) -> tuple[int, str]:
        given = {"nodename": "n2", "plug": SERVERS["n2"], **parameters, "action": action}
        data = io.StringIO("".join(f"{name}={value}\n" for name, value in given.items()))
        errors = io.StringIO()
        code = fence.main(["fence_cloudvip"], data, io.StringIO(), errors, self.connect)
        return code, errors.getvalue()

    def connect(self) -> Fencing:
        mover = Mover(str(self._file), self.state, log=self.log, clock=self.clock)
        return fencing(mover, self.credential)


@pytest.fixture
def agent(hypervisor: Hypervisor, tmp_path: Path) -> Agent:
    hypervisor.seconds = 5
    return Agent(hypervisor, tmp_path)


def test_the_off_action_succeeds_only_after_nova_reports_the_server_as_shut_off(agent: Agent) -> None:
    assert agent.run("off") == (0, "")

    assert agent.hypervisor.state("n2") == ("SHUTOFF", None)
    assert agent.hypervisor.actions == [("n2", "STOP")]
    assert agent.clock.monotonic() >= 5


def test_a_reboot_stops_the_server_and_then_starts_it(agent: Agent) -> None:
    assert agent.run("reboot") == (0, "")

    assert agent.hypervisor.actions == [("n2", "STOP"), ("n2", "START")]
    assert agent.hypervisor.state("n2") == ("SHUTOFF", "powering-on")


def test_the_off_action_fails_in_time_if_the_server_never_stops(agent: Agent) -> None:
    agent.hypervisor.seconds = None

    code, errors = agent.run("off")

    assert code == 1
    assert "not known to be off: it is powering-off" in errors
    assert "its hypervisor may be down" in errors
    # The cluster's own limit is 180 s.
    assert agent.clock.monotonic() <= 150


@pytest.mark.parametrize(
    "fault",
    [*({"effect": "status", "status": status} for status in (200, 401, 404, 409, 429, 503)), {"effect": "drop"}],
)
def test_the_off_and_status_actions_fail_when_the_api_returns_an_error_or_no_state(
    agent: Agent, monkeypatch: pytest.MonkeyPatch, fault: dict[str, Any]
) -> None:
    monkeypatch.setattr("cloudvip.core.fencing._POWER_SECONDS", 8)
    agent.hypervisor.fault(**fault, service="api")

    assert [agent.run(action)[0] for action in ("off", "status")] == [1, 1]

    assert agent.hypervisor.actions == []


@pytest.mark.parametrize(
    ("secret", "call"), [("power", "GET /servers/none: 40[14]"), ("old", "POST /auth/tokens: 401")]
)
def test_the_journal_has_the_request_id_of_a_failed_call(
    agent: Agent, monkeypatch: pytest.MonkeyPatch, secret: str, call: str
) -> None:
    monkeypatch.setattr("cloudvip.core.fencing._POWER_SECONDS", 1)
    agent.credential.write_text(json.dumps({**json.loads(agent.credential.read_text()), "secret": secret}))

    assert agent.run("off", plug="none")[0] == 1

    assert re.search(call + r" .*\(request-id req-[0-9a-f-]{36}\)", agent.log.lines[-1])


def test_a_stop_is_sent_again_while_another_task_is_under_way(agent: Agent) -> None:
    agent.hypervisor.set_state("n2", "STARTING")
    agent.hypervisor.after(5, "n2", "RUNNING")

    assert agent.run("off") == (0, "")
    assert agent.hypervisor.actions == [("n2", "STOP")]


@pytest.mark.parametrize(("state", "code"), [("RUNNING", 0), ("STOPPING", 0), ("STARTING", 0), ("STOPPED", 2)])
def test_status_reports_off_only_for_a_stopped_server(agent: Agent, state: Any, code: int) -> None:
    agent.hypervisor.set_state("n2", state)

    assert agent.run("status")[0] == code


def test_a_node_that_is_powering_off_itself_does_not_fence_its_peer(agent: Agent) -> None:
    agent.hypervisor.set_state("n1", "STOPPING")

    code, errors = agent.run("off")

    assert code == 1
    assert "this node is powering-off itself" in errors
    assert agent.hypervisor.actions == []


def test_the_monitor_action_fails_and_names_access_rules_that_do_not_permit_the_call(
    hypervisor: Hypervisor, tmp_path: Path
) -> None:
    code, errors = Agent(hypervisor, tmp_path, "limited").run("monitor")

    assert code == 1
    assert "its access rules do not permit this call" in errors
    assert "service_type" in errors


def test_the_monitor_action_fails_and_names_a_credential_that_keystone_rejects(
    hypervisor: Hypervisor, tmp_path: Path
) -> None:
    agent = Agent(hypervisor, tmp_path)
    (tmp_path / "fencing.json").write_text(json.dumps({**hypervisor.credential("power"), "secret": "old"}))

    code, errors = agent.run("monitor")

    assert code == 1
    assert "Keystone does not accept the credential" in errors


def findings(agent: Agent) -> list[Finding]:
    """Return the findings of `cloudvip doctor` about fencing on n1."""
    nova = Nova(agent.state, agent.clock, str(agent.credential))
    return list(examine_fencing(nova, SERVERS, Deadline(agent.clock, 30)))


def test_doctor_checks_the_fencing_of_each_node_without_stopping_any(agent: Agent) -> None:
    agent.hypervisor.set_state("n2", "STOPPED")

    assert [finding.level for finding in findings(agent)] == [Level.OK, Level.WARNING]
    assert agent.hypervisor.actions == []


@pytest.mark.parametrize(
    ("status", "message", "said"),
    [
        (401, "", "its access rules do not permit this call"),
        (403, "Policy doesn't allow it", "Policy doesn't allow it"),
        (409, "Instance is locked", "only an administrator can stop it: openstack server unlock"),
    ],
)
def test_doctor_explains_why_nova_would_refuse_a_fencing(agent: Agent, status: int, message: str, said: str) -> None:
    agent.hypervisor.fault(effect="status", method="POST", service="api", status=status, code="x", message=message)

    found = findings(agent)

    assert [finding.level for finding in found] == [Level.FAILURE] * 2
    assert said in found[0].text
    assert not found[0].temporary


def test_doctor_warns_of_a_broken_resolver(agent: Agent, monkeypatch: pytest.MonkeyPatch) -> None:
    def trouble() -> list[tuple[Level, str]]:
        found = mover.cloud(mover.config()).examine(ExaminedNode(mover, mover.config(), Deadline(agent.clock, 30)))
        return [(finding.level, finding.subject) for finding in found if finding.level is not Level.OK]

    mover = Mover(str(agent.credential.with_name("config.json")), agent.state, log=agent.log, clock=agent.clock)
    agent.credential.write_text(agent.credential.read_text().replace("127.0.0.1", "localhost"))
    assert trouble() == []
    break_resolver(monkeypatch)

    assert trouble() == [(Level.WARNING, "DNS")]


@pytest.mark.parametrize("status", ["SHELVED", "SHELVED_OFFLOADED"])
def test_fencing_a_shelved_server_succeeds_at_once(agent: Agent, status: str) -> None:
    agent.hypervisor.compute.set_status("n2", status)

    assert agent.run("reboot") == (0, "")

    assert agent.clock.monotonic() < 5


@pytest.mark.parametrize(
    ("status", "command"),
    [("PAUSED", "unpause"), ("SUSPENDED", "resume"), ("RESCUE", "unrescue"), ("VERIFY_RESIZE", "resize confirm")],
)
def test_a_server_that_nova_cannot_stop_is_named_at_once_with_the_command(
    agent: Agent, status: str, command: str
) -> None:
    agent.hypervisor.compute.set_status("n2", status)

    code, errors = agent.run("off")

    assert (code, agent.clock.monotonic() < 5) == (1, True)
    assert f"openstack server {command} {SERVERS['n2']}" in errors
    found = findings(agent)[-1]
    assert found.level is Level.WARNING
    assert f"openstack server {command} {SERVERS['n2']}" in found.remedy


def test_doctor_says_that_a_server_stays_on_while_its_hypervisor_is_down(agent: Agent) -> None:
    agent.hypervisor.set_state("n2", "STOPPING")

    found = findings(agent)[-1]

    assert found.level is Level.WARNING
    assert "its hypervisor may be down" in found.remedy
