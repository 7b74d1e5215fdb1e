# SPDX-License-Identifier: GPL-3.0-or-later
"""Doctor checks the files, settings and units that the roles have declared in the node's record."""

import hashlib
import json

import pytest
from cloudvip.policy.fitness import probe
from cloudvip.report.doctor import declared, doctor
from cloudvip.report.metrics import metrics
from cloudvip.report.verdict import NodeVerdict

WELL = "ActiveState=active\nUnitFileState=enabled\nJob=\n"


@pytest.fixture
def file(bench, tmp_path, monkeypatch):
    """Declare a file and a unit of a role `toy`, and return the file. The unused engine's declared file is missing."""
    file = tmp_path / "sysctl.d/toy.conf"
    file.parent.mkdir()
    texts = ["kernel.ostype = Plan9\n", "kernel.ostype = Linux\n"]
    file.write_text(texts[1])
    record = {
        "files": {str(file): {"digests": [hashlib.sha256(text.encode()).hexdigest() for text in texts]}, "/gone": {}},
        "converged": {
            "toy": {"declared": {"files": [str(file), "/given/back"], "units": ["toy.service"], "users": ["root"]}},
            "keepalived": {"declared": {"files": ["/gone"], "units": [], "users": []}},
            "older": {"version": "1"},
        },
    }
    (tmp_path / "record.json").write_text(json.dumps(record))
    bench.amend(site={"engine": "pacemaker"})
    monkeypatch.setattr(declared, "RECORD", str(tmp_path / "record.json"))
    monkeypatch.setattr(declared, "systemctl", lambda *_: WELL.encode())
    return file


def remedies(bench):
    return [finding.remedy for finding in NodeVerdict(doctor(bench.mover)).defects]


def test_doctor_reports_an_edited_or_missing_managed_file_and_a_sysctl_that_is_not_in_force(bench, file):
    assert remedies(bench) == []

    file.write_text("kernel.ostype = Plan9\n")
    assert remedies(bench) == ["sysctl -w kernel.ostype=Plan9"]
    file.write_text("")
    assert remedies(bench) == ["run the playbook again"]
    file.unlink()
    assert remedies(bench) == ["run the playbook again"]
    assert 'cloudvip_defects{vip_cluster=""} 1' in metrics(bench.mover)


@pytest.mark.usefixtures("file")
@pytest.mark.parametrize(
    ("state", "expected"),
    [
        ("UnitFileState=disabled", ["systemctl enable --now toy.service"]),
        ("UnitFileState=", ["run the playbook again"]),
        ("ActiveState=failed", ["systemctl restart toy.service"]),
        ("ActiveState=inactive\nJob=7", []),
    ],
)
def test_doctor_reports_a_disabled_missing_or_failed_systemd_unit(bench, monkeypatch, state, expected):
    monkeypatch.setattr(declared, "systemctl", lambda *_: (WELL + state).encode())

    assert remedies(bench) == expected


def test_doctor_reports_a_nearly_full_conntrack_table(bench, monkeypatch):
    monkeypatch.setattr("cloudvip.report.connections.sysctl", lambda name: "95" if name.endswith("count") else "100")

    assert "nf_conntrack_max" in remedies(bench)[0]
    assert 'cloudvip_connection_table_usage_ratio{vip_cluster=""} 0.95' in metrics(bench.mover)


@pytest.mark.parametrize(
    ("count", "holds", "is_fit"), [("95", False, True), ("100", False, False), ("100", True, True)]
)
def test_a_full_conntrack_table_makes_a_standby_router_unfit_but_not_the_holder(
    router, monkeypatch, count, holds, is_fit
):
    monkeypatch.setattr("cloudvip.report.connections.sysctl", lambda name: count if name.endswith("count") else "100")
    if holds:
        router.mover.claim("main", 20)

    verdict = NodeVerdict(doctor(router.mover))

    assert (verdict.would_take_over, verdict.exit_status) == (is_fit, 1)
    assert (not probe(router.mover, router.mover.config()).partial_losses) is is_fit
