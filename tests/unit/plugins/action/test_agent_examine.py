# SPDX-License-Identifier: GPL-3.0-or-later
import pytest

from tests.unit.plugins.action.acting import action, said

pytestmark = pytest.mark.ansible
REFUSED = {
    "level": "failure", "subject": "UpdatePrivateIp", "text": "10.0.0.4: 404", "remedy": "allow it",
    "temporary": True, "operation": "UpdatePrivateIp", "permissions": ["VNIC_ASSIGN"],
}  # fmt: skip
LINK = {**REFUSED, "subject": "ens5", "text": "no carrier", "temporary": False, "operation": "", "permissions": []}
CLUSTER = {**LINK, "subject": "cluster"}


def examine(monkeypatch, *looks, cluster=False):
    made = action(monkeypatch, lambda calls: said(looks[min(len(calls), len(looks)) - 1], 1))
    return made, made.act(step="doctor", cluster=cluster, timeout=300)["failures"]


def test_progress_is_reported_while_a_node_waits_for_an_iam_permission_to_take_effect(monkeypatch):
    made, failures = examine(monkeypatch, [REFUSED], [REFUSED], [])

    assert (failures, len(made.calls)) == ([], 3)
    assert made.told == ["waiting, 0 of at most 300 s: vr1 may not yet UpdatePrivateIp"]


def test_the_wait_for_an_iam_permission_ends_at_the_timeout_and_returns_the_denied_call(monkeypatch):
    made, failures = examine(monkeypatch, [REFUSED])

    assert failures == [REFUSED]
    assert made.told[-1].startswith("waiting, 290 of at most 300 s")


@pytest.mark.parametrize("found", [[], [LINK], [LINK, REFUSED]])
def test_the_doctor_command_is_not_retried_after_a_success_or_a_permanent_failure(monkeypatch, found):
    made, failures = examine(monkeypatch, found)

    assert (failures, made.calls) == (found, ["doctor --json"])


@pytest.mark.parametrize("cluster", [False, True])
def test_doctor_failures_about_the_cluster_are_ignored_until_the_cluster_should_have_formed(monkeypatch, cluster):
    assert examine(monkeypatch, [CLUSTER], cluster=cluster)[1] == [CLUSTER] * cluster
