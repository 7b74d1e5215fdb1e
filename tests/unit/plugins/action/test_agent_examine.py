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
    return made, made.act(function="run_doctor", cluster=cluster, timeout=300)["failures"]


def test_while_a_node_waits_for_a_permission_the_run_says_so(monkeypatch):
    made, failures = examine(monkeypatch, [REFUSED], [REFUSED], [])

    assert (failures, len(made.calls)) == ([], 3)
    assert made.told == ["waiting, 0 of at most 300 s: vr1 may not yet UpdatePrivateIp"]


def test_the_wait_ends(monkeypatch):
    made, failures = examine(monkeypatch, [REFUSED])

    assert failures == [REFUSED]
    assert made.told[-1].startswith("waiting, 290 of at most 300 s")


@pytest.mark.parametrize("found", [[], [LINK], [LINK, REFUSED]])
def test_nothing_is_waited_for_if_all_is_well_or_a_person_has_to_act(monkeypatch, found):
    made, failures = examine(monkeypatch, found)

    assert (failures, made.calls) == (found, ["doctor --json"])


@pytest.mark.parametrize("cluster", [False, True])
def test_a_cluster_that_is_yet_to_form_is_no_failure(monkeypatch, cluster):
    assert examine(monkeypatch, [CLUSTER], cluster=cluster)[1] == [CLUSTER] * cluster
