# SPDX-License-Identifier: GPL-3.0-or-later
"""The command `cloudvip`."""

from __future__ import annotations

import json
import os
from collections.abc import Sequence
from pathlib import Path
from typing import Any

import pytest
from cloudvip.base import process
from cloudvip.base.findings import ok

from lab.cloud.names import COMPARTMENT_ID
from tests.unit.agent.conftest import Bench
from tests.unit.agent.fakes import ADDED, OTHER_VNIC, POD1, TOKEN_LIFETIME, TRANSIT, VNICS
from tests.unit.agent.health_checks import exists, script, write
from tests.unit.agent.tapped import Fault

ROOT = Path(__file__).parents[4]
pytestmark = pytest.mark.usefixtures("root")


def test_the_audit_command_succeeds_both_on_the_node_that_holds_the_vips_and_on_a_standby(bench: Bench) -> None:
    assert bench.cloudvip("audit") == (0, "main: as it should be, not held by this node\n", "")

    bench.mover.claim("main", 50)

    assert (
        bench.cloudvip("audit")
        == bench.cloudvip("audit", "main")
        == (0, "main: as it should be, held by this node\n", "")
    )


def test_the_audit_command_reports_claimed_vips_that_are_out_of_place_and_repairs_nothing(holder: Bench) -> None:
    holder.cloud.move(POD1, OTHER_VNIC)
    del holder.ip.addresses["ens3"][TRANSIT["address"]]
    holder.ip.no_carrier.add("ens5")

    code, output, _ = holder.cloudvip("audit")

    assert code == 1
    assert output.splitlines() == [
        "main: 172.20.136.140 is claimed, but not on ens3",
        "main: 10.0.0.4 is claimed, but ens5 has no carrier",
        f"main: 10.0.0.4 is claimed, but held by {OTHER_VNIC}",
    ]
    assert holder.cloud.vnic_of(POD1) == OTHER_VNIC
    assert not holder.has(TRANSIT["address"])


def test_the_adopt_command_prints_each_vip_group_whose_existing_addresses_it_took_under_management(
    bench: Bench,
) -> None:
    assert bench.cloudvip("adopt") == (0, "", "")
    for address in (TRANSIT, POD1):
        bench.ip.addresses[address["interface"]][address["address"]] = 28
        bench.cloud.move(address, VNICS[address["interface"]])

    assert bench.cloudvip("adopt") == (0, "main: adopted\n", "")
    assert bench.cloudvip("audit")[1] == "main: as it should be, held by this node\n"


def test_apply_adds_a_new_vip_on_the_holder_and_does_nothing_on_a_standby(bench: Bench) -> None:
    bench.cloud.create(ADDED, OTHER_VNIC)
    assert bench.cloudvip("apply") == (0, "", "")
    bench.mover.claim("main", 50)
    assert bench.cloudvip("apply") == (0, "", "")

    bench.configure(TRANSIT, POD1, ADDED)

    assert bench.cloudvip("apply", "main") == (0, "main: taken up\n", "")
    assert bench.has("10.0.0.9")
    assert bench.cloudvip("apply") == (0, "", "")


def test_a_second_handover_command_never_shortens_the_deadline_stored_by_the_first(bench: Bench) -> None:
    assert bench.cloudvip("handover", "60") == (0, "", "")

    assert bench.state.read("handover") == {"until": bench.clock.uptime() + 60}
    # A shorter handover does not cut the longer one short.
    bench.cloudvip("handover", "3")
    assert bench.state.read("handover") == {"until": bench.clock.uptime() + 60}


def test_audit_reports_vips_that_are_on_the_node_without_a_claim(bench: Bench) -> None:
    bench.cloud.move(POD1, VNICS["ens5"])
    bench.ip.addresses["ens3"][TRANSIT["address"]] = 32

    code, output, _ = bench.cloudvip("audit")

    assert code == 1
    assert output.splitlines() == [
        "main: 172.20.136.140 is on ens3, but not claimed",
        "main: 10.0.0.4 is delivered here by the cloud, but not claimed",
    ]


def test_audit_names_an_address_without_a_claim_once(bench: Bench) -> None:
    bench.cloud.move(TRANSIT, VNICS["ens3"])
    bench.ip.addresses["ens3"][TRANSIT["address"]] = 32

    _, output, _ = bench.cloudvip("audit")

    assert output == "main: 172.20.136.140 is on ens3, but not claimed\n"


def test_audit_exits_with_3_if_the_state_is_unknown_and_with_1_if_there_is_also_a_failure(holder: Bench) -> None:
    holder.cloud.faults.append(Fault("GET", "/privateIps", 503, None, count=100))

    code, output, _ = holder.cloudvip("audit")
    assert code == 3
    assert output.count("main: unknown: ") == output.count("503") == 2

    holder.ip.broken = "no ip"
    code, output, _ = holder.cloudvip("audit")
    assert code == 3
    assert "main: unknown: 10.0.0.4: the interfaces cannot be read" in output

    holder.ip.broken = ""
    del holder.ip.addresses["ens3"][TRANSIT["address"]]
    assert holder.cloudvip("audit")[0] == 1


@pytest.mark.parametrize("command", ["claim", "release", "apply", "audit"])
@pytest.mark.parametrize("group", ["other", "../main"])
def test_the_error_for_an_unknown_vip_group_lists_the_configured_groups(bench: Bench, command: str, group: str) -> None:
    code, _, errors = bench.cloudvip(command, group)

    assert code == 1
    assert f"group {group!r} is not configured" in errors
    assert "expected one of: main" in errors


def test_a_claimed_vip_group_can_be_released_without_a_configuration(holder: Bench) -> None:
    holder.config_file.unlink()

    assert holder.cloudvip("release", "main") == (0, "", "")
    assert not holder.has(POD1["address"])


@pytest.fixture
def pacemaker(monkeypatch: pytest.MonkeyPatch) -> list[list[str]]:
    """Fake a Pacemaker that manages the group `main`, and return the list of cibadmin queries that it receives."""
    cib = (ROOT / "tests/unit/plugins/cluster/converged.xml").read_text()
    asked: list[list[str]] = []
    original = process.run

    def answer(argv: Sequence[str], *args: Any, **kwargs: Any) -> bytes:
        if argv[0] != "cibadmin":
            return original(argv, *args, **kwargs)
        asked.append(list(argv))
        if "@value='main'" not in argv[-1]:
            raise process.ProcessError("cibadmin failed with status 105: No such device or address")
        return cib[cib.index("<primitive") : cib.index("</primitive>")].encode()

    monkeypatch.setattr(process, "run", answer)
    return asked


@pytest.mark.parametrize(
    ("command", "consequence"),
    [("claim", "that node releases it at its next periodic check"), ("release", "the next monitor finds it gone")],
)
def test_a_manual_claim_or_release_warns_if_pacemaker_manages_the_vip_group(
    bench: Bench, pacemaker: list[list[str]], command: str, consequence: str
) -> None:
    code, _, errors = bench.cloudvip(command, "main")

    assert code == 0
    assert "the cluster manages group main as resource cloudvip-main" in errors
    assert consequence in errors
    assert "cloudvip move main --to NODE" in errors
    assert len(pacemaker) == 1


def test_a_manual_claim_does_not_warn_if_pacemaker_does_not_manage_the_vip_group(
    bench: Bench, pacemaker: list[list[str]]
) -> None:
    groups = json.loads(bench.config_file.read_text())
    groups["groups"] = {"byhand": groups["groups"]["main"]}
    bench.config_file.write_text(json.dumps(groups))

    assert bench.cloudvip("claim", "byhand") == (0, "", "")
    assert len(pacemaker) == 1


@pytest.fixture
def checks_file(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """The file of health checks that `cloudvip check` reads. The command runs as an unprivileged user."""
    file = tmp_path / "checks.json"
    monkeypatch.setattr("cloudvip.cli.usage.CHECKS_FILE", str(file))
    monkeypatch.setattr(os, "geteuid", lambda: 1000)
    return file


def test_check_says_which_checks_fail_and_why(bench: Bench, checks_file: Path, tmp_path: Path) -> None:
    assert bench.cloudvip("check") == (0, "", "")
    write(checks_file, exists("web", tmp_path / "up"), script("own", "/bin/true"), script("db", "/bin/sh -c 'exit 4'"))

    failing = "web: /usr/bin/test failed with status 1\ndb: /bin/sh failed with status 4\n"
    assert bench.cloudvip("check") == (1, failing, "")
    assert bench.cloudvip("check", "db") == (1, "db: /bin/sh failed with status 4\n", "")
    assert bench.cloudvip("check", "own") == (0, "", "")


def test_the_check_command_runs_health_checks_from_a_file_that_is_not_installed_yet(
    bench: Bench, checks_file: Path, tmp_path: Path
) -> None:
    new = tmp_path / "new.json"
    write(new, script("web", "/bin/false"))
    write(checks_file, script("own", "/bin/true"))

    code, output, _ = bench.cloudvip("check", "--json", "--file", str(new))

    assert (code, json.loads(output)["failing"]) == (1, {"web": "/bin/false failed with status 1"})


def test_the_error_for_an_unknown_health_check_lists_the_configured_checks(bench: Bench, checks_file: Path) -> None:
    expected = "cloudvip: check 'wbe' is not configured on this node; expected one of: {}\n"
    assert bench.cloudvip("check", "wbe") == (2, "", expected.format("none is configured"))

    write(checks_file, script("web", "/bin/true"), script("own", "/bin/true"))

    assert bench.cloudvip("check", "wbe") == (2, "", expected.format("web, own"))


def test_the_check_command_with_the_optional_flag_succeeds_for_an_unknown_health_check(
    bench: Bench, checks_file: Path
) -> None:
    write(checks_file, script("web", "/bin/false"))

    assert bench.cloudvip("check", "--optional", "wbe") == (0, "", "")


def test_check_fails_if_the_checks_file_is_invalid(bench: Bench, checks_file: Path) -> None:
    checks_file.write_text("{}")

    code, output, errors = bench.cloudvip("check", "web")

    assert (code, output) == (1, "")
    assert f"{checks_file}.checks: missing; expected a list" in errors
    assert "the playbook writes the configuration" in errors


def test_doctor_prints_each_finding_with_its_remedy(bench: Bench) -> None:
    bench.ip.no_carrier.add("ens5")

    code, output, _ = bench.cloudvip("doctor")

    assert code == 1
    assert "ok      configuration" not in output
    assert "failure ens5: no carrier\n        -> ip link set ens5 up" in output
    assert "ok      configuration: 1 group, 2 VIPs\n" in bench.cloudvip("doctor", "--verbose")[1]


def test_doctor_prints_one_line_when_all_is_well(bench: Bench, monkeypatch: pytest.MonkeyPatch) -> None:
    findings = [ok("configuration", "1 group, 2 VIPs"), ok("clock", "right")]
    monkeypatch.setattr("cloudvip.report.doctor.doctor", lambda *_: findings)

    assert bench.cloudvip("doctor") == (0, "all is well on this node, a takeover would work: 1 group, 2 VIPs\n", "")
    assert bench.cloudvip("doctor", "--verbose")[1].splitlines()[1] == "ok      clock: right"


def test_doctor_prints_findings_as_json(bench: Bench) -> None:
    bench.config_file.unlink()

    code, output, _ = bench.cloudvip("doctor", "--json")

    assert code == 1
    finding = json.loads(output)[0]
    assert (finding["level"], finding["subject"], finding["remedy"]) == (
        "failure",
        "configuration",
        "run the playbook again",
    )


def test_doctor_names_denied_operations_and_prints_the_policy_statement_on_its_own_line(bench: Bench) -> None:
    refusal = {"code": "NotAuthorizedOrNotFound", "message": "no"}
    bench.cloud.faults.append(Fault("GET", "/20160918/privateIps", 404, refusal, count=100))

    findings = json.loads(bench.cloudvip("doctor", "--json")[1])
    lines = bench.cloudvip("doctor")[1].splitlines()

    refused = {f["operation"]: f["permissions"] for f in findings}
    assert refused["ListPrivateIps"] == refused["GetPrivateIp"] == ["PRIVATE_IP_READ"]
    statement = f"allow dynamic-group <group> to {{PRIVATE_IP_READ}} in compartment id {COMPARTMENT_ID}"
    assert [line.strip() for line in lines].count(statement) == 2


def test_doctor_retries_only_for_the_time_given_with_wait(bench: Bench) -> None:
    bench.cloud.metadata_down = True

    assert bench.cloudvip("doctor")[0] == 1
    assert bench.clock.sleeps == []
    code, output, _ = bench.cloudvip("doctor", "--wait", "10")

    assert code == 1
    assert output.count("failure metadata service") == 1
    assert 4 <= sum(bench.clock.sleeps) <= 10


@pytest.mark.parametrize("seconds", ["-1", "soon", "nan", "inf"])
def test_doctor_rejects_a_wait_that_is_not_a_number_of_seconds(
    bench: Bench, capsys: pytest.CaptureFixture[str], seconds: str
) -> None:
    with pytest.raises(SystemExit) as ended:
        bench.cloudvip("doctor", f"--wait={seconds}")

    assert ended.value.code == 2
    assert f"--wait: {seconds!r}: expected a number of seconds" in capsys.readouterr().err


def test_help_says_what_the_exit_status_means(bench: Bench, capsys: pytest.CaptureFixture[str]) -> None:
    for command in ([], ["status"], ["audit"], ["claim"], ["release"], ["doctor"]):
        with pytest.raises(SystemExit) as ended:
            bench.cloudvip(*command, "--help")
        assert ended.value.code == 0
        assert "3  audit: the cloud could not be asked" in capsys.readouterr().out


def test_token_show_prints_the_age_of_a_refreshed_token(bench: Bench) -> None:
    assert bench.cloudvip("token", "show")[0] == 1

    assert bench.cloudvip("token", "refresh")[0] == 0
    code, output, _ = bench.cloudvip("token", "show")

    assert (code, output) == (0, "0 s old, 20 min left\n")
    assert (bench.run / "endpoint-127.0.0.1.json").exists()


def test_token_refresh_due_renews_only_after_half_of_the_lifetime(bench: Bench) -> None:
    bench.cloudvip("token", "refresh", "--due")
    bench.cloudvip("token", "refresh", "--due")
    assert len(bench.cloud.of("POST", "/v1/x509")) == 1

    bench.clock.sleep(TOKEN_LIFETIME / 2 + 1)
    bench.cloudvip("token", "refresh", "--due")
    assert len(bench.cloud.of("POST", "/v1/x509")) == 2


def test_token_refresh_keeps_the_old_token_if_the_api_rejects_the_new_one(bench: Bench) -> None:
    bench.cloudvip("token", "refresh")
    old = (bench.run / "token.json").read_text()
    bench.cloud.faults.append(Fault("GET", "/privateIps", 401, {"code": "NotAuthenticated", "message": "x"}))

    code, _, errors = bench.cloudvip("token", "refresh")

    assert code == 1
    assert "the old one is kept" in errors
    assert (bench.run / "token.json").read_text() == old


def test_token_refresh_does_not_need_the_api_to_be_up(bench: Bench) -> None:
    bench.cloud.faults.append(Fault("GET", "/privateIps", 503, None))

    assert bench.cloudvip("token", "refresh")[0] == 0


def test_a_missing_subcommand_is_a_usage_error(bench: Bench) -> None:
    assert bench.cloudvip()[0] == 2
    assert bench.cloudvip("token")[0] == 2


def test_status_is_refused_without_root(bench: Bench, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(os, "geteuid", lambda: 1000)

    assert bench.cloudvip("status") == (1, "", "cloudvip: this needs root\n")
