# SPDX-License-Identifier: GPL-3.0-or-later
"""The loop that plans and applies changes until the cloud has converged."""

import itertools

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._cloud.steps import Plan, Step, converge
from ansible_collections.cloudvip.ha.plugins.module_utils._cloud_errors import ApiError, PlanError, WaitError
from ansible_collections.cloudvip.ha.plugins.module_utils._retry import RetryPolicy


def settled(plans, check_mode=False, **options):
    """Converge with these plans in turn, repeating the last one. Each read of the clock advances it by a second."""
    reads = itertools.chain(plans, itertools.repeat(plans[-1]))
    return converge(reads.__next__, RetryPolicy(60, itertools.count().__next__, lambda _: None), check_mode, **options)


def failing(kind):
    def take():
        raise ApiError("Create", kind, 409, "Conflict", "no")

    return Plan([Step("the address", None, "new", take)])


def test_a_cloud_change_that_is_planned_again_after_a_stale_read_is_applied_only_once():
    taken = []
    plan = Plan([Step("the address", None, "new", lambda: taken.append(1))])

    result = settled([plan, plan, Plan(problems=["stale"], steps=plan.steps), Plan(result={"id": 7})]).result

    assert taken == [1]
    assert result == {"id": 7, "changed": True, "diff": {"before": {}, "after": {"the address": "new"}}}


def test_no_cloud_change_is_applied_in_check_mode_or_if_its_phase_is_not_selected():
    assert settled([failing("refused")], check_mode=True).result["changed"] is True
    assert settled([failing("refused")], phases=["leftovers"]).result["changed"] is False


def test_no_cloud_change_is_applied_if_planning_has_found_a_problem():
    with pytest.raises(PlanError, match="1 problem"):
        settled([Plan(failing("refused").steps, problems=["taken", "taken"])])


@pytest.mark.parametrize(
    ("plan", "awaited"),
    [(failing("changed"), "others to stop changing"), (Plan([Step("the address", 1, 2, dict)]), "the cloud to show")],
)
def test_a_cloud_that_never_reaches_the_desired_state_causes_a_timeout_with_the_reason(plan, awaited):
    with pytest.raises(WaitError, match=awaited):
        settled([plan])
