# SPDX-License-Identifier: GPL-3.0-or-later
"""`cloudvip maintenance` with a fake engine, and the effect of maintenance on claims and reports."""

import io
from pathlib import Path
from types import SimpleNamespace
from unittest.mock import Mock
from xml.etree import ElementTree

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._maintenance import MAINTENANCE_FILE
from cloudvip import cli
from cloudvip.base.findings import failure
from cloudvip.base.model import Outcome
from cloudvip.base.state import DURABLE_DIRECTORY, MOVING, State
from cloudvip.cli.maintenance import enter, leave, transition
from cloudvip.core.maintenance import LEAVE_COMMAND, Maintenance, MaintenancePeriod
from cloudvip.engines.engine import NO_SPARE, QuorumStatus
from cloudvip.engines.external.engine import ExternalEngine
from cloudvip.engines.pacemaker import withdrawal as pacemaker
from cloudvip.engines.steering import MoveError, MoveProgress
from cloudvip.engines.withdrawal import PendingHandover, Withdrawal
from cloudvip.report.metrics import metrics
from cloudvip.report.status import status_and_verdict
from cloudvip.report.status_text import table

from tests.unit.agent.fakes import OTHER_VNIC, POD1, TRANSIT, status
from tests.unit.interpreter import ROOT

PERIOD = MaintenancePeriod('disk "2" \\ ü', 1700000000)


class FakeWithdrawal(Withdrawal):
    out = False

    def is_running(self):
        return True

    def is_withdrawn(self):
        return self.out

    def withdraw(self):
        self.out = True

    def remaining(self):
        return PendingHandover()

    def is_restored(self):
        return True

    def resume(self, _force=False):
        self.out = False


class Operator:
    def __init__(self, bench, monkeypatch):
        bench.amend(node="vr1", nodes={OTHER_VNIC: "vr2"})
        self.bench, self.withdrawal, self.engine = bench, FakeWithdrawal(), Mock(chooses_target=False)
        self.engine.withdrawal.return_value = self.withdrawal
        self.engine.steering.return_value = self.steering = Mock(source="vr1", target="")
        self.eligible, self.doctor = Mock(return_value=["vr2"]), Mock(return_value=[])
        monkeypatch.setattr(transition, "active_engine", lambda _: self.engine)
        monkeypatch.setattr(enter, "MoveTargets", lambda *_: SimpleNamespace(eligible=self.eligible))
        monkeypatch.setattr(leave, "doctor", self.doctor)
        monkeypatch.setattr(leave, "InterfaceConfigurator", Mock())
        monkeypatch.setattr("cloudvip.cli.background.run", self._in_this_process)
        monkeypatch.setattr("os.geteuid", lambda: 0)

    @staticmethod
    def _in_this_process(work, _seconds, output, _errors):
        return work(SimpleNamespace(print_line=lambda text, _: output.write(text + "\n")))

    def runs(self, *words):
        output = io.StringIO()
        code = cli.main(["cloudvip", "maintenance", *words], output, output, lambda: self.bench.mover)
        self.saw = output.getvalue()
        return code

    @property
    def state(self):
        period = self.bench.mover.maintenance.read()
        return period and period.reason, self.withdrawal.out


@pytest.fixture
def operator(bench, monkeypatch):
    return Operator(bench, monkeypatch)


def test_maintenance_on_and_off_are_idempotent_and_a_new_reason_keeps_the_start_time(operator, bench):
    assert (operator.runs("on", "--check"), operator.state) == (0, (None, False))
    assert (operator.runs("on", "--reason", "disk"), operator.state) == (0, ("disk", True))
    assert "even if the holder fails" in operator.saw
    since = bench.mover.maintenance.read().since
    bench.clock.sleep(60)
    assert (operator.runs("on"), operator.saw.endswith("Nothing was changed.\n")) == (0, True)
    assert (operator.runs("on", "--reason", "fan"), bench.mover.maintenance.read()) == (0, ("fan", since))
    assert (operator.runs("off", "--check"), operator.state) == (0, ("fan", True))
    assert (operator.runs("off"), operator.state) == (0, (None, False))
    assert (operator.runs("off"), operator.saw.endswith("Nothing was changed.\n")) == (0, True)


def test_maintenance_is_refused_on_the_last_node_that_could_serve(operator):
    operator.eligible.side_effect = MoveError("vr2 does not answer")

    assert (operator.runs("on"), operator.state) == (4, (None, False))
    assert "no other node could serve group main: vr2 does not answer" in operator.saw


@pytest.mark.parametrize("had_standby", [False, True])
def test_a_node_backs_off_if_its_peer_enters_maintenance_at_the_same_time(operator, bench, had_standby):
    def fit(*_):
        if bench.mover.maintenance.read():
            raise MoveError("vr2 is in maintenance")
        return ["vr2"]

    operator.eligible.side_effect, operator.withdrawal.out = fit, had_standby

    assert (operator.runs("on"), operator.state) == (1, (None, had_standby))


def test_a_holder_enters_maintenance_only_if_its_move_succeeds(operator, bench):
    bench.mover.claim("main", 50)
    operator.steering.progress.return_value = MoveProgress("vr1", "503")
    assert (operator.runs("on"), operator.state) == (1, (None, False))

    operator.steering.begin.side_effect = lambda: (bench.mover.release("main"), bench.lose(TRANSIT, POD1))
    operator.steering.progress.return_value = MoveProgress("vr2")
    assert (operator.runs("on"), operator.state) == (0, ("", True))


@pytest.mark.parametrize("subject", ["nftables", "cluster"])
def test_a_node_that_fails_doctor_stays_in_maintenance_unless_forced(operator, subject):
    operator.runs("on", "--reason", "disk")
    operator.doctor.return_value = [failure(subject, "the cause", "the remedy")]

    assert (operator.runs("off"), operator.state) == (1, ("disk", True))
    assert "the cause\n  -> the remedy" in operator.saw
    assert (operator.runs("off", "--force"), operator.state) == (0, (None, False))


def test_after_a_forced_maintenance_off_vips_can_be_claimed_even_if_corosync_does_not_start(operator, bench):
    operator.runs("on")
    operator.withdrawal.resume = Mock(side_effect=MoveError("corosync has failed"))

    assert (operator.runs("off", "--force"), "corosync has failed" in operator.saw) == (1, True)
    assert bench.mover.claim("main", 50).outcome is Outcome.SUCCESS


def test_maintenance_off_overrides_a_missing_quorum_only_with_force_and_warns_of_split_brain(operator):
    operator.withdrawal.resume = Mock()
    assert (operator.runs("off", "--force"), "Nothing was changed" in operator.saw) == (0, True)
    operator.withdrawal.lacks_quorum = lambda: True
    assert (operator.runs("off"), "Nothing was changed" in operator.saw) == (0, True)

    assert (operator.runs("off", "--force"), "split brain" in operator.saw) == (0, True)
    operator.withdrawal.resume.assert_called_once_with(True)


def test_maintenance_off_also_restores_a_node_that_was_put_in_standby_by_hand(operator):
    operator.withdrawal.out = True

    assert (operator.runs("off"), operator.state, operator.doctor.call_count) == (0, (None, False), 2)


def test_maintenance_is_refused_if_external_software_elects_the_active_node(operator):
    operator.engine = ExternalEngine()

    assert (operator.runs("on"), "'external'" in operator.saw) == (4, True)


@pytest.mark.parametrize("reason", ["two\nlines", "\x1b[2J", "x" * 201])
def test_a_reason_with_control_characters_or_too_many_characters_is_refused(operator, reason):
    with pytest.raises(SystemExit, match="2"):
        operator.runs("on", "--reason", reason)


def test_a_node_in_maintenance_claims_only_a_vip_group_that_it_is_still_handing_over(bench):
    bench.mover.maintenance.enter(PERIOD)

    assert LEAVE_COMMAND in bench.mover.claim("main", 50).reason
    assert not bench.has(TRANSIT["address"])
    with bench.state.lock(MOVING + "main"):
        assert bench.mover.claim("main", 50).outcome is Outcome.SUCCESS


def test_maintenance_stays_in_force_after_a_damaged_file_or_a_killed_maintenance_off(bench):
    maintenance = bench.mover.maintenance
    maintenance.enter(PERIOD)
    Path(bench.mover.durable.path("maintenance")).write_text("{")

    with maintenance.suspended():
        assert not maintenance.in_force()
        proof = bench.state.read("maintenance-proof")
        for ended in ({"pid": 2**23}, {"started": proof["started"] - 1}):
            bench.state.write("maintenance-proof", {**proof, **ended})
            assert maintenance.in_force()


def test_the_roles_use_the_same_maintenance_file_paths_as_the_agent():
    durable, runtime = Mock(), Mock()
    with Maintenance(runtime, durable).suspended():
        Maintenance(runtime, durable).enter(PERIOD)
    unit = (ROOT / "templates/keepalived/cloudvip.conf.j2").read_text()

    assert State(DURABLE_DIRECTORY).path(durable.write.call_args[0][0]) == MAINTENANCE_FILE
    assert f"=|!{MAINTENANCE_FILE}\n" in unit
    assert f"=|{State().path(runtime.write.call_args[0][0])}\n" in unit


def test_status_and_metrics_show_the_reason_and_start_time_of_a_node_s_maintenance(bench):
    assert status(bench.mover)["maintenance"] is None
    bench.mover.maintenance.enter(PERIOD)

    shown = status(bench.mover)

    assert (shown["maintenance"], shown["would_take_over"]) == (PERIOD._asdict(), False)
    assert shown["reasons"][0]["kind"] == "maintenance"
    assert shown["reasons"][0]["remedy"] == f"{LEAVE_COMMAND}  # add --force if all other nodes are off"
    assert f"\n  -> {LEAVE_COMMAND}" in table(*status_and_verdict(bench.mover))
    assert "pacemaker has this node in service" in shown["defects"][0]["text"]
    assert 'reason="disk \\"2\\" \\\\ ü"} 1700000000\n' in metrics(bench.mover)


@pytest.mark.parametrize(
    ("nodes", "resting", "votes", "policy", "is_refused"),
    [
        ("ab", "", QuorumStatus("spare"), "stop", False),
        ("ab", "", QuorumStatus(NO_SPARE, "", False), "stop", True),
        ("abc", "b", QuorumStatus("spare"), "stop", True),
        ("abc", "b", QuorumStatus("spare"), "ignore", False),
        ("abcd", "b", QuorumStatus("spare"), "stop", True),
        ("abcd", "b", QuorumStatus("spare", "", True), "stop", False),
    ],
)
def test_maintenance_is_refused_if_rebooting_all_nodes_in_maintenance_would_lose_quorum(
    monkeypatch, nodes, resting, votes, policy, is_refused
):
    listed = "".join(f'<node name="{name}" online="true"/>' for name in nodes)
    marked = f'<node name="{resting}"><attribute name="cloudvip-maintenance"/></node>'
    options = f'<summary><cluster_options no-quorum-policy="{policy}"/></summary>'
    seen = f"<r>{options}<nodes>{listed}</nodes><node_attributes>{marked}</node_attributes></r>"
    monkeypatch.setattr(pacemaker.crm_mon, "query", lambda: ElementTree.fromstring(seen))
    monkeypatch.setattr(pacemaker, "quorum", lambda _: votes)

    withdrawal = pacemaker.PacemakerWithdrawal(None, SimpleNamespace(node="a", site={}))

    assert bool(withdrawal.quorum_problem()) == is_refused


def leave_alone_with_pacemaker(operator, bench, monkeypatch, is_granted):
    """Put the only surviving node into maintenance. `is_granted`: whether corosync accepts a forced quorum."""

    def seen():
        dc = f'<current_dc with_quorum="{str(is_granted and pacemaker.force_quorum.called).lower()}"/>'
        return ElementTree.fromstring(f'<r><summary>{dc}</summary><nodes><node name="vr1" online="true"/></nodes></r>')

    operator.runs("on")
    monkeypatch.setattr(pacemaker, "force_quorum", Mock())
    monkeypatch.setattr(pacemaker.process, "run", Mock(return_value=b""))
    monkeypatch.setattr(pacemaker.crm_mon, "query", seen)
    operator.engine.withdrawal.return_value = pacemaker.PacemakerWithdrawal(bench.mover, bench.mover.config())


def test_without_quorum_maintenance_off_fails_within_seconds_and_suggests_force(operator, bench, monkeypatch):
    leave_alone_with_pacemaker(operator, bench, monkeypatch, True)
    began = bench.clock.monotonic()

    assert operator.runs("off") == 1
    assert bench.clock.monotonic() - began < 30
    assert "--force skips the takeover check and needs no quorum, so first make sure" in operator.saw


@pytest.mark.parametrize("is_granted", [True, False])
def test_a_forced_maintenance_off_succeeds_only_if_corosync_grants_quorum(operator, bench, monkeypatch, is_granted):
    leave_alone_with_pacemaker(operator, bench, monkeypatch, is_granted)

    assert (operator.runs("off", "--force") == 0, bench.mover.maintenance.read()) == (is_granted, None)
    assert ("cloudvip claim" in operator.saw) != is_granted
