# SPDX-License-Identifier: GPL-3.0-or-later
"""`cloudvip metrics`: the values that a node exports to Prometheus. Unknown values are omitted."""

from __future__ import annotations

import json
import os
import re
from pathlib import Path

import pytest
from cloudvip.engines.engine import NO_MEMBER, NO_QUORUM, STANDBY, EngineStatus, Obstacle, QuorumStatus
from cloudvip.report import metrics as module
from cloudvip.report.metrics import Sample, metrics, render

from tests.unit.agent.conftest import Bench
from tests.unit.agent.emulated import Node
from tests.unit.agent.fakes import POD1, TRANSIT
from tests.unit.agent.health_checks import script, write

SAMPLE = re.compile(r'([a-z_]+)\{((?:[a-z_]+="(?:[^"\\]|\\.)*",?)*)\} (\S+)')


@pytest.fixture(autouse=True)
def engine_status(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(os, "geteuid", lambda: 0)
    stand(monkeypatch, EngineStatus("pacemaker"))
    # test_verdict.py tests the cloud's part of the verdict.
    monkeypatch.setattr("cloudvip.report.doctor.cloud._cached", lambda *_: [])


def stand(monkeypatch: pytest.MonkeyPatch, engine: EngineStatus) -> None:
    monkeypatch.setattr("cloudvip.report.doctor.engine_status", lambda *_: engine)


def values(text: str, name: str, **labels: str) -> list[float]:
    """The values of all samples of that name with these labels."""
    found = []
    for line in text.splitlines():
        if not line.startswith("#"):
            sample = SAMPLE.fullmatch(line)
            assert sample, line
            if sample[1] == name and all(f'{key}="{value}"' in sample[2].split(",") for key, value in labels.items()):
                found.append(float(sample[3]))
    return found


def test_the_holder_exports_its_claim_and_audit_metrics(bench: Bench) -> None:
    bench.mover.claim("main", 20)
    claimed = bench.clock.now()
    bench.audits(1)

    text = metrics(bench.mover)

    assert values(text, "cloudvip_group_held", group="main") == [1]
    assert values(text, "cloudvip_group_claimed_timestamp_seconds") == pytest.approx([claimed], abs=1)
    assert values(text, "cloudvip_vip_held", address=POD1["address"]) == [1]
    assert values(text, "cloudvip_audit_timestamp_seconds", group="main") == pytest.approx([claimed + 57], abs=5)
    assert values(text, "cloudvip_audit_success") == [1]


def test_a_standby_exports_that_it_holds_nothing_and_is_ready(bench: Bench) -> None:
    text = metrics(bench.mover)

    assert values(text, "cloudvip_group_held") == [0]
    assert values(text, "cloudvip_vip_held") == [0, 0]
    assert values(text, "cloudvip_takeover_ready") == [1]
    # A standby runs no audits.
    assert values(text, "cloudvip_audit_timestamp_seconds") == []


def test_claims_are_counted_and_timed_by_outcome(bench: Bench) -> None:
    def take_a_second() -> str:
        bench.clock.sleep(1)
        return ""

    bench.mover.claim("main", 20, superseded=take_a_second)
    bench.config_file.unlink()
    bench.mover.claim("main", 20)
    bench.configure(TRANSIT, POD1)

    text = metrics(bench.mover)

    count = "cloudvip_claim_duration_seconds_count"
    assert values(text, count, outcome="success") == [1]
    assert values(text, count, outcome="failed") == [1]
    (seconds,) = values(text, "cloudvip_claim_duration_seconds_sum", outcome="success")
    assert 1 <= seconds < 20


def test_the_claim_counters_start_at_zero_so_that_the_first_claim_is_an_increase(bench: Bench) -> None:
    assert values(metrics(bench.mover), "cloudvip_claim_duration_seconds_count") == [0, 0]


def test_a_claim_that_cannot_be_counted_succeeds_all_the_same(bench: Bench, monkeypatch: pytest.MonkeyPatch) -> None:
    write = bench.state.write

    def full(name: str, data: object) -> None:
        if name.startswith("claims-"):
            raise OSError("No space left on device")
        write(name, data)

    monkeypatch.setattr(bench.state, "write", full)

    assert bench.mover.claim("main", 20).outcome.name == "SUCCESS"


@pytest.mark.parametrize(
    ("engine", "ready", "standby", "quorum"),
    [
        (EngineStatus("pacemaker"), 1, [0], [1]),
        (EngineStatus("pacemaker", (Obstacle("", "", STANDBY),)), 0, [1], [1]),
        (EngineStatus("pacemaker", (Obstacle("", "", NO_QUORUM),)), 0, [0], [0]),
        # A node that is not a member knows neither its standby state nor the quorum.
        (EngineStatus("pacemaker", (Obstacle("", "", NO_MEMBER),)), 0, [], []),
        (EngineStatus("pacemaker", (), "crm_mon does not answer"), 0, [], []),
        (EngineStatus("keepalived"), 1, [], []),
        (EngineStatus(""), 0, [], []),
    ],
)
def test_the_ready_standby_and_quorum_metrics_follow_the_engine_status(
    bench: Bench,
    monkeypatch: pytest.MonkeyPatch,
    engine: EngineStatus,
    ready: int,
    standby: list[int],
    quorum: list[int],
) -> None:
    stand(monkeypatch, engine)

    text = metrics(bench.mover)

    assert values(text, "cloudvip_takeover_ready") == [ready]
    assert values(text, "cloudvip_standby") == standby
    assert values(text, "cloudvip_quorum") == quorum


@pytest.mark.parametrize(("answers", "expected"), [(True, [1]), (False, [0]), (None, [])])
def test_the_quorum_device_metric_shows_whether_the_device_answers(
    bench: Bench, monkeypatch: pytest.MonkeyPatch, answers: bool | None, expected: list[int]
) -> None:
    monkeypatch.setattr(module, "quorum", lambda _: QuorumStatus(device=answers))

    assert values(metrics(bench.mover), "cloudvip_quorum_device") == expected


def test_a_failing_health_check_is_exported_and_makes_the_node_not_ready(bench: Bench) -> None:
    one = {"type": "process", "process": "no-such-program", "timeout": 1, "fall": 2}
    bench.checks_file.write_text(json.dumps({"checks": [{"name": "web", **one}]}))

    text = metrics(bench.mover)

    assert values(text, "cloudvip_check_success", check="web") == [0]
    assert values(text, "cloudvip_takeover_ready") == [0]


def test_the_metric_of_a_check_has_its_group(bench: Bench) -> None:
    write(bench.checks_file, script("web", "/bin/false", group="main"))

    assert values(metrics(bench.mover), "cloudvip_check_success", check="web", group="main") == [0]


def test_the_issue_and_expiry_times_of_the_token_are_exported(node: Node) -> None:
    assert values(node.run("metrics")[1], "cloudvip_token_expiry_timestamp_seconds") == [0]

    node.run("token", "refresh")

    text = node.run("metrics")[1]
    issued = values(text, "cloudvip_token_issued_timestamp_seconds")
    assert issued == pytest.approx([node.clock.now()], abs=2)
    assert values(text, "cloudvip_token_expiry_timestamp_seconds") > issued


def test_metric_names_follow_the_prometheus_conventions(bench: Bench) -> None:
    lines = [line.split() for line in metrics(bench.mover).splitlines()]

    kinds = {line[2]: line[3] for line in lines if line[1] == "TYPE"}
    assert {line[2] for line in lines if line[1] == "HELP"} == set(kinds)
    assert all(name.startswith("cloudvip_") for name in kinds)
    assert all(name.endswith("_total") == (kind == "counter") for name, kind in kinds.items())


def test_label_values_are_escaped() -> None:
    sample = Sample("cloudvip_quorum", 1, {"name": 'back\\slash "quoted"\nnext'})

    assert render([sample], {}).splitlines()[-1] == 'cloudvip_quorum{name="back\\\\slash \\"quoted\\"\\nnext"} 1'


def test_textfile_writes_one_world_readable_prom_file(node: Node, tmp_path: Path) -> None:
    directory = tmp_path / "collector"
    directory.mkdir()

    for _ in range(2):
        assert node.run("metrics", "--textfile", str(directory))[0] == 0

    (file,) = directory.iterdir()
    assert file.name == "cloudvip.prom"
    assert file.stat().st_mode & 0o777 == 0o644
    assert values(file.read_text(), "cloudvip_takeover_ready") == [1]


def test_textfile_fails_if_the_directory_does_not_exist(node: Node, tmp_path: Path) -> None:
    code, output, errors = node.run("metrics", "--textfile", str(tmp_path / "mistyped"))

    assert (code, output) == (1, "")
    assert "mistyped" in errors
