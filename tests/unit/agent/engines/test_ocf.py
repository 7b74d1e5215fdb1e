# SPDX-License-Identifier: GPL-3.0-or-later
"""The OCF agent: return codes, reasons and metadata."""

from __future__ import annotations

import io
import json
from collections.abc import Callable
from pathlib import Path
from xml.etree import ElementTree
from xml.parsers import expat

import pytest
from cloudvip.base import process
from cloudvip.base.model import Outcome, Result
from cloudvip.base.netdev import Netdev
from cloudvip.base.state import State
from cloudvip.core.audit import audit
from cloudvip.core.mover import Mover
from cloudvip.engines.pacemaker.ocf import main

from tests.unit.agent.conftest import Bench
from tests.unit.agent.fakes import POD1, FakeClock, vip
from tests.unit.agent.health_checks import exists, script, write

ENVIRONMENT = {"OCF_RESKEY_group": "main", "OCF_RESKEY_CRM_meta_timeout": "60000"}
RECURRING = {"OCF_RESKEY_CRM_meta_interval": "5000", "OCF_RESKEY_CRM_meta_timeout": "20000"}


class FakeMover(Mover):
    """Returns the same result for every operation, and records the calls in `asked`."""

    def __init__(self, result: Result) -> None:
        self.result, self.netdev = result, Netdev()
        self.config_file = self.checks_file = "/nonexistent"
        self._config = None
        self.asked: list[tuple[object, ...]] = []

    def _answer(self, *asked: object) -> Result:
        self.asked.append(asked)
        return self.result

    def claim(self, name: str, seconds: float, split: Callable[[], dict[str, int]] = dict, **_) -> Result:
        self.split = split
        return self._answer("claim", name, seconds)

    def release(self, name: str, planned: bool) -> Result:
        return self._answer("release", name, planned)

    def monitor(self, name: str, repair: bool) -> Result:
        return self._answer("monitor", name, repair)

    def audit(self, name: str, seconds: float, repair: bool, split: Callable[[], dict[str, int]] = dict) -> Result:
        self.split = split
        return self._answer("audit", name, seconds, repair)

    def apply(self, name: str, seconds: float) -> Result:
        return self._answer("apply", name, seconds)


@pytest.fixture(autouse=True)
def audits_and_state_of_a_fake_mover(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    def either(mover: Mover, *arguments: object) -> Result:
        return (FakeMover.audit if isinstance(mover, FakeMover) else audit)(mover, *arguments)

    monkeypatch.setattr("cloudvip.core.audit.audit", either)
    monkeypatch.setattr(FakeMover, "state", State(str(tmp_path / "fake")), raising=False)


def run(action: str, mover: Mover, **environment: str) -> tuple[int, str]:
    errors = io.StringIO()
    code = main(["vips", action], {**ENVIRONMENT, **environment}, io.StringIO(), errors, lambda: mover)
    return code, errors.getvalue()


@pytest.mark.parametrize(
    ("action", "instances", "is_refused"),
    [("start", "2", True), ("start", "1", False), ("stop", "2", False), ("monitor", "2", False)],
)
def test_a_clone_that_would_run_on_several_nodes_claims_nothing(action: str, instances: str, is_refused: bool) -> None:
    mover = FakeMover(Result(Outcome.SUCCESS))

    code, reason = run(action, mover, OCF_RESKEY_CRM_meta_clone_max=instances)

    assert (code, not mover.asked, "is cloned" in reason) == (2 * is_refused, is_refused, is_refused)


@pytest.mark.parametrize(
    ("action", "asked"),
    [
        ("start", ("claim", "main", 56.0)),
        ("stop", ("release", "main", True)),
        ("monitor", ("monitor", "main", False)),
        ("reload", ("apply", "main", 56.0)),
        ("reload-agent", ("apply", "main", 56.0)),
    ],
)
@pytest.mark.parametrize(("outcome", "code"), [(Outcome.SUCCESS, 0), (Outcome.FAILED, 1), (Outcome.NOT_RUNNING, 7)])
def test_each_ocf_action_runs_its_vip_operation_and_maps_the_result_to_an_ocf_exit_code(
    action: str, asked: tuple[object, ...], outcome: Outcome, code: int
) -> None:
    mover = FakeMover(Result(outcome, "because"))

    assert run(action, mover)[0] == code
    assert mover.asked == [asked]


@pytest.mark.parametrize(
    ("environment", "repair"),
    [
        ({"OCF_RESKEY_CRM_meta_interval": "5000"}, True),
        ({"OCF_RESKEY_CRM_meta_interval": "0"}, False),
        ({"OCF_RESKEY_CRM_meta_interval": ""}, False),
        ({}, False),
    ],
)
def test_only_a_recurring_monitor_may_repair_missing_vips(environment: dict[str, str], repair: bool) -> None:
    mover = FakeMover(Result(Outcome.SUCCESS))

    run("monitor", mover, **environment)
    run("monitor", mover, OCF_CHECK_LEVEL="10", OCF_RESKEY_CRM_meta_timeout="30000", **environment)

    assert mover.asked == [("monitor", "main", repair), ("audit", "main", 26.0, repair)]


@pytest.mark.parametrize(("timeout", "seconds"), [("60000", 56.0), ("5000", 2.5), ("x", 56.0)])
def test_an_operation_s_deadline_is_shorter_than_pacemaker_s_timeout(timeout: str, seconds: float) -> None:
    mover = FakeMover(Result(Outcome.SUCCESS))

    run("start", mover, OCF_RESKEY_CRM_meta_timeout=timeout)

    assert mover.asked == [("claim", "main", seconds)]


@pytest.mark.parametrize(
    ("said", "missing"),
    [
        (b"1 vr1 member\n2 vr2 lost\n3 vr3 lost\n", {"vr2": 4, "vr3": 0}),
        (b"1 vr1 member\n2 vr2 member\n", {}),
        # Two of three nodes have quorum and the third has none, so this is not a split.
        (b"1 vr1 member\n2 vr2 member\n3 vr3 lost\n", {}),
        (b"", {}),
        (None, {}),
    ],
)
@pytest.mark.parametrize("environment", [{}, {"OCF_CHECK_LEVEL": "10"}])
def test_the_resource_agent_reads_the_lost_nodes_and_their_join_counts_from_corosync(
    monkeypatch: pytest.MonkeyPatch, said: bytes | None, missing: dict[str, int], environment: dict[str, str]
) -> None:
    answers = {
        "crm_node --list": said,
        "corosync-cmapctl runtime.members.": b"""runtime.members.1.join_count (u32) = 1
runtime.members.1.status (str) = joined
runtime.members.2.ip (str) = r(0) ip(172.20.136.132)
runtime.members.2.join_count (u32) = 4
runtime.members.2.status (str) = left
""",
    }

    def run_program(argv: list[str], timeout: float) -> bytes:
        assert timeout == 5.0
        answer = answers[" ".join(argv)]
        if answer is None:
            raise process.ProcessError(f"{argv[0]} cannot be run")
        return answer

    monkeypatch.setattr(process, "run", run_program)
    mover = FakeMover(Result(Outcome.SUCCESS))

    run("monitor" if environment else "start", mover, **environment)

    assert mover.split() == missing


@pytest.mark.parametrize("outcome", [Outcome.FAILED, Outcome.NOT_RUNNING])
def test_the_exit_reason_is_printed_on_one_line(outcome: Outcome) -> None:
    assert run("start", FakeMover(Result(outcome, "one\ntwo")))[1] == "ocf-exit-reason:one two\n"


@pytest.mark.parametrize("result", [Result(Outcome.SUCCESS, "put back"), Result(Outcome.NOT_RUNNING)])
def test_a_success_or_a_plain_not_running_prints_no_exit_reason(result: Result) -> None:
    assert run("monitor", FakeMover(result))[1] == ""


@pytest.mark.parametrize("action", ["promote", "demote", "notify", "migrate_to", "migrate_from", "status", ""])
def test_unknown_actions_are_unimplemented(action: str) -> None:
    assert run(action, FakeMover(Result(Outcome.SUCCESS)))[0] == 3


def test_stop_without_parameters_takes_the_vip_group_from_the_name_of_the_deleted_resource() -> None:
    mover = FakeMover(Result(Outcome.SUCCESS))

    assert run("stop", mover, OCF_RESKEY_group="", OCF_RESOURCE_INSTANCE="cloudvip-pod-1") == (0, "")
    assert mover.asked == [("release", "pod-1", True)]
    assert run("start", mover, OCF_RESKEY_group="", OCF_RESOURCE_INSTANCE="cloudvip-pod-1")[0] == 2


def test_a_deleted_resource_with_an_id_of_the_owner_stops_only_the_group_that_its_probe_has_found() -> None:
    mover = FakeMover(Result(Outcome.SUCCESS))

    assert run("stop", mover, OCF_RESKEY_group="", OCF_RESOURCE_INSTANCE="db-main")[0] == 0
    assert mover.asked == []
    run("monitor", mover, OCF_RESKEY_group="shop", OCF_RESOURCE_INSTANCE="db-main")
    assert run("stop", mover, OCF_RESKEY_group="", OCF_RESOURCE_INSTANCE="db-main") == (0, "")
    assert mover.asked[1:] == [("release", "shop", True)]


def test_a_mistyped_group_fails_no_stop_because_the_node_would_be_fenced() -> None:
    assert run("stop", FakeMover(Result(Outcome.FAILED)), OCF_RESKEY_group="10.0.0.4/24")[0] == 0


@pytest.mark.parametrize("group", ["", "../../etc/passwd"])
def test_an_invalid_vip_group_name_is_an_argument_error(group: str) -> None:
    code, errors = run("start", FakeMover(Result(Outcome.SUCCESS)), OCF_RESKEY_group=group)

    assert code == 2
    assert errors.startswith("ocf-exit-reason:parameter group: ")


def test_a_missing_configuration_is_a_soft_error_with_a_reason(bench: Bench) -> None:
    bench.config_file.unlink()

    assert run("validate-all", bench.mover) == (
        1,
        f"ocf-exit-reason:{bench.config_file}: No such file or directory; the playbook writes it\n",
    )
    assert run("start", bench.mover)[0] == 1
    assert run("monitor", bench.mover) == (7, "")
    nothing = "ocf-exit-reason:group main is not claimed on this node: nothing to reload\n"
    assert run("reload-agent", bench.mover) == (7, nothing)
    assert run("stop", bench.mover) == (0, "")


def test_validate_all_knows_the_configured_vip_groups(bench: Bench) -> None:
    assert run("validate-all", bench.mover) == (0, "")
    assert run("validate-all", bench.mover, OCF_RESKEY_group="other")[0] == 1


def test_a_sequence_of_actions_returns_the_ocf_codes_that_pacemaker_expects(bench: Bench) -> None:
    actions = ["stop", "monitor", "start", "start", "monitor", "reload", "reload-agent", "monitor", "stop", "monitor"]

    assert [run(action, bench.mover)[0] for action in [*actions, "stop"]] == [0, 7, 0, 0, 0, 0, 0, 0, 0, 7, 0]


@pytest.mark.parametrize(
    ("first", "second"), [("10.0.0.1", "10.0.0.11"), ("10.0.0.11", "10.0.0.1"), ("10.0.0.11", "10.0.0.111")]
)
def test_a_vip_is_not_confused_with_an_address_that_contains_it_as_a_substring(
    bench: Bench, first: str, second: str
) -> None:
    claimed, other = vip("claimed", first, "ens5"), vip("other", second, "ens5")
    bench.configure(claimed)
    bench.cloud.delete(POD1)
    bench.cloud.create(claimed)
    bench.ip.addresses["ens5"][other["address"]] = 32

    assert run("monitor", bench.mover)[0] == 7
    assert run("start", bench.mover)[0] == 0
    del bench.ip.addresses["ens5"][first]
    assert run("monitor", bench.mover)[0] == 7
    assert run("monitor", bench.mover, OCF_RESKEY_CRM_meta_interval="5000")[0] == 0
    assert run("stop", bench.mover)[0] == 0
    assert bench.has(second)


def test_a_probe_before_the_network_is_up_reports_not_running_and_stop_still_succeeds(bench: Bench) -> None:
    bench.ip.addresses.clear()

    assert run("monitor", bench.mover) == (7, "")
    assert run("stop", bench.mover) == (0, "")


def test_a_start_is_refused_at_once_while_a_health_check_fails(bench: Bench, tmp_path: Path) -> None:
    write(bench.checks_file, script("well", "/bin/true"), exists("web", tmp_path / "up"))

    assert run("start", bench.mover) == (1, "ocf-exit-reason:check web: /usr/bin/test failed with status 1\n")
    assert bench.cloud.calls == []
    assert not (bench.run / "claimed-main.json").exists()
    assert bench.log.lines == [
        'warning: operation=claim group=main outcome=failed problem="check web: /usr/bin/test failed with status 1"'
    ]

    (tmp_path / "up").touch()
    assert run("start", bench.mover) == (0, "")
    assert bench.has("10.0.0.4")


def test_a_vip_group_moves_when_a_health_check_has_failed_often_enough_in_a_row(bench: Bench, tmp_path: Path) -> None:
    up = tmp_path / "up"
    up.touch()
    write(bench.checks_file, exists("web", up, fall=3), script("own", "/bin/true", fall=1))
    run("start", bench.mover)

    codes = []
    for there in (False, False, True, False, False, False):
        up.touch() if there else up.unlink(missing_ok=True)
        codes.append(run("monitor", bench.mover, **RECURRING))

    reason = "ocf-exit-reason:check web, failure 3 in a row: /usr/bin/test failed with status 1\n"
    assert codes == [(0, "")] * 5 + [(1, reason)]
    assert bench.log.lines[-1].startswith("warning: operation=monitor group=main outcome=failed problem=")
    assert "failure 2 in a row" in bench.log.lines[-2]


@pytest.mark.parametrize(("group", "code"), [("main", 1), ("other", 0)])
def test_a_check_with_a_group_fails_only_the_monitor_and_the_start_of_that_group(bench: Bench, group, code) -> None:
    run("start", bench.mover)
    write(bench.checks_file, script("api", "/bin/false", fall=1, group=group))

    assert run("monitor", bench.mover, **RECURRING)[0] == code
    run("stop", bench.mover)
    assert run("start", bench.mover)[0] == code


def test_the_check_of_a_renamed_group_moves_its_vips_before_pacemaker_knows_the_new_name(bench: Bench) -> None:
    run("start", bench.mover)
    bench.regroup({"api": json.loads(bench.config_file.read_text())["groups"]["main"]["vips"]})
    write(bench.checks_file, script("api", "/bin/false", fall=1, group="api"))

    code, reason = run("monitor", bench.mover, **RECURRING)

    assert (code, "check api" in reason) == (1, True)


def test_a_stop_resets_the_failure_counts_of_the_health_checks(bench: Bench, tmp_path: Path) -> None:
    write(bench.checks_file, exists("web", tmp_path / "up"))
    (tmp_path / "up").touch()
    run("start", bench.mover)
    (tmp_path / "up").unlink()
    assert run("monitor", bench.mover, **RECURRING)[0] == 0

    run("stop", bench.mover)

    assert [file.name for file in bench.run.iterdir() if file.name.startswith("checks-")] == []


@pytest.mark.parametrize("environment", [{}, {**RECURRING, "OCF_CHECK_LEVEL": "10"}])
def test_neither_a_probe_nor_an_audit_runs_health_checks(
    bench: Bench, tmp_path: Path, environment: dict[str, str]
) -> None:
    run("start", bench.mover)
    write(bench.checks_file, script("own", f"/usr/bin/touch {tmp_path}/ran", fall=1))

    assert run("monitor", bench.mover, **environment) == (0, "")
    assert not (tmp_path / "ran").exists()

    run("monitor", bench.mover, **RECURRING)
    assert (tmp_path / "ran").exists()


def test_a_stop_and_the_monitor_of_a_stopped_vip_group_run_no_health_checks(bench: Bench, tmp_path: Path) -> None:
    write(bench.checks_file, script("own", f"/usr/bin/touch {tmp_path}/ran", fall=1))

    assert run("monitor", bench.mover, **RECURRING)[0] == 7
    assert run("stop", bench.mover)[0] == 0
    assert not (tmp_path / "ran").exists()


def test_an_invalid_health_checks_file_refuses_a_start_but_does_not_fail_a_running_vip_group(bench: Bench) -> None:
    run("start", bench.mover)
    bench.checks_file.write_text("{}")

    assert run("monitor", bench.mover, **RECURRING) == (0, "")
    assert "checks: missing; expected a list" in bench.log.lines[-1]
    run("stop", bench.mover)
    code, errors = run("start", bench.mover)
    assert code == 1
    assert errors == f"ocf-exit-reason:{bench.checks_file}.checks: missing; expected a list\n"


def test_a_health_check_failure_that_cannot_be_stored_does_not_fail_the_monitor(bench: Bench, tmp_path: Path) -> None:
    run("start", bench.mover)
    write(bench.checks_file, exists("web", tmp_path / "up", fall=1))
    (bench.run / "checks-main.json").mkdir()

    assert run("monitor", bench.mover, **RECURRING) == (0, "")
    assert "the checks are not known to pass" in bench.log.lines[-1]


def test_health_checks_get_only_a_part_of_the_operation_s_timeout(
    bench: Bench, monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    clock, given = FakeClock(), []

    def slow(checks: object, seconds: float) -> dict[str, str]:
        del checks
        given.append(seconds)
        clock.sleep(7.0)
        return {}

    monkeypatch.setattr("cloudvip.core.checks.run_checks", slow)
    write(bench.checks_file, exists("web", tmp_path))
    mover = FakeMover(Result(Outcome.SUCCESS))
    mover.checks_file, mover.clock, mover.state, mover.stall_limit = str(bench.checks_file), clock, bench.state, 1.0

    run("start", mover)
    run("monitor", mover, **RECURRING)

    assert given == [28.0, 16.0]
    assert mover.asked == [("claim", "main", 49.0), ("monitor", "main", True)]


@pytest.mark.parametrize(("token", "limit"), [(1000, 1.0), (10000, 8.0)])
def test_the_longest_tolerated_freeze_of_the_node_follows_corosync_s_token_timeout(
    bench: Bench, monkeypatch: pytest.MonkeyPatch, tmp_path: Path, token: int, limit: float
) -> None:
    conf = tmp_path / "corosync.conf"
    conf.write_text(f"totem {{\n    token: {token}\n    token_coefficient: 0\n}}\n")
    monkeypatch.setattr("cloudvip.engines.pacemaker.ocf._COROSYNC", str(conf))

    run("start", bench.mover)

    assert bench.mover.stall_limit == limit


def test_a_node_that_stalled_while_its_health_checks_ran_claims_nothing(
    bench: Bench, monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    def freeze(checks: object, seconds: float) -> dict[str, str]:
        del checks, seconds
        bench.clock.frozen = 31.0
        return {}

    monkeypatch.setattr("cloudvip.core.checks.run_checks", freeze)
    write(bench.checks_file, exists("web", tmp_path))

    assert run("start", bench.mover) == (1, "ocf-exit-reason:this node stalled for 31 s\n")
    assert bench.cloud.of("PUT", "") == []


def metadata() -> str:
    output = io.StringIO()
    assert main(["vips", "meta-data"], {}, output, io.StringIO(), Mover) == 0
    return output.getvalue()


def test_metadata_declares_the_attributes_that_the_old_dtd_of_ocf_tester_lacks() -> None:
    known = {
        "resource-agent": {"name", "version"},
        "parameter": {"name", "required", "unique"},
        "longdesc": {"lang"},
        "shortdesc": {"lang"},
        "content": {"type", "default"},
        "action": {"timeout", "interval", "start-delay", "role", "depth"},
    }
    used: list[tuple[str, str]] = []
    parser = expat.ParserCreate()
    parser.AttlistDeclHandler = lambda element, attribute, *_: known[element].add(attribute)
    parser.StartElementHandler = lambda name, attributes: used.extend((name, attribute) for attribute in attributes)
    parser.Parse(metadata(), True)

    assert [(name, attribute) for name, attribute in used if attribute not in known[name]] == []


def test_metadata_has_the_parameters_and_actions_that_pacemaker_needs() -> None:
    root = ElementTree.fromstring(metadata())

    # Pacemaker 2.1 and later reload an agent of OCF 1.1 for `reloadable` parameters, 2.0 for those with unique="0".
    assert root.findtext("version") == "1.1"
    parameters = {p.get("name"): p.attrib for p in root.iter("parameter")}
    assert parameters["group"]["required"] == parameters["group"]["unique"] == "1"
    assert parameters["revision"]["reloadable"] == "1"
    assert parameters["revision"]["unique"] == "0"
    actions = {a.get("name") for a in root.iter("action")}
    assert actions == {"start", "stop", "monitor", "reload", "reload-agent", "validate-all", "meta-data"}
    assert {a.get("depth") for a in root.iter("action") if a.get("name") == "monitor"} == {"0", "10"}


def test_a_stop_allows_a_slow_ip_command_more_than_the_default_timeout(bench, monkeypatch):
    def slow(argv, data, timeout=10):
        if timeout < 15:
            raise process.TimedOutError("ip did not finish")
        return bench.ip(argv, data)

    bench.mover.claim("main", 20)
    bench.mover.netdev = Netdev()
    monkeypatch.setattr(process, "run", slow)

    assert main(["vips", "stop"], ENVIRONMENT, io.StringIO(), io.StringIO(), lambda: bench.mover) == 0
    assert not bench.has(POD1["address"])


def test_a_failing_monitor_alternates_between_not_running_and_error_only_while_the_resource_is_started():
    def monitors():
        return [run("monitor", FakeMover(Result(Outcome.NOT_RUNNING)), **RECURRING)[0] for _ in range(3)]

    assert monitors() == [7, 7, 7]
    run("start", FakeMover(Result(Outcome.SUCCESS)))
    assert monitors() == [7, 1, 7]
    run("stop", FakeMover(Result(Outcome.SUCCESS)))
    assert monitors() == [7, 7, 7]
