# SPDX-License-Identifier: GPL-3.0-or-later
"""The playbook update: its refusals, the order of the nodes, and its summary."""

import json

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.problems import RefusalError
from ansible_collections.cloudvip.ha.plugins.plugin_utils._operations.update import plan, summary
from ansible_collections.cloudvip.ha.plugins.plugin_utils._reports.status import may_change

from tests.unit.plugins.plugin_utils._reports.test_verdict import node


def says(**values):
    return {"rc": 0, "stdout": json.dumps(node(**values))}


def test_a_rolling_update_does_the_node_that_holds_the_vips_last():
    answers = {"a": says(holds=True), "b": says(), "c": says()}

    planned = plan("web", "a", answers)

    assert (planned["order"], planned["turn"], planned["previous"]) == (["b", "c", "a"], "cloudvip_turn_02", "c")
    assert plan("web", "b", answers)["previous"] == ""


@pytest.mark.parametrize(
    ("answer", "said"),
    [
        (says(engine="external"), "has the engine 'external'. Move its leader"),
        (says(quorum_problem="no spare vote"), "cannot spare a node for an update.*\n- b .*no spare vote"),
        (says(failed_services=["web"]), "web has failed on b"),
        (says(engine=""), "b .*has no engine"),
        ({"msg": "No route to host"}, "b .*does not answer: No route to host"),
    ],
)
def test_a_problem_on_one_node_refuses_the_update_of_the_whole_cluster(answer, said):
    with pytest.raises(RefusalError, match=said):
        plan("web", "a", {"a": says(holds=True), "b": answer})


def test_an_unreachable_node_or_one_without_the_agent_is_not_polled_again():
    assert [may_change(answer) for answer in ({"unreachable": True}, {"rc": 2}, {"rc": 1})] == [False, False, True]


@pytest.mark.parametrize("check_mode", [False, True])
def test_a_cluster_with_nothing_to_update_is_not_called_updated(check_mode):
    updates = {node: {"new_packages": False, "reboot_reason": ""} for node in "ab"}

    assert summary("web", updates, check_mode) == [
        "Cluster 'web' is up to date: no node needs new packages or a reboot."
    ]
    updates["b"]["reboot_reason"] = "there is a new kernel"
    assert " updated" in summary("web", updates, check_mode)[0]


def test_the_update_summary_says_for_each_node_whether_it_gets_packages_and_a_reboot():
    updates = {
        "a": {"new_packages": True, "reboot_reason": "there is a new kernel"},
        "b": {"new_packages": False, "reboot_reason": ""},
    }

    assert summary("web", updates, check_mode=True) == [
        "Cluster 'web' would be updated.",
        "- a: new packages, reboot (there is a new kernel)",
        "- b: no new packages, no reboot",
    ]
