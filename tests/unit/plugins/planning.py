# SPDX-License-Identifier: GPL-3.0-or-later
"""Run a planner against a mock API."""

from typing import NamedTuple
from unittest import mock

from ansible_collections.cloudvip.ha.plugins.module_utils._cloud.steps import PHASES, Plan
from ansible_collections.cloudvip.ha.plugins.module_utils._cloud_errors import PlanError


class Planned(NamedTuple):
    """The plan, and the calls that its steps make, or None for a step that has to wait."""

    plan: Plan
    calls: list

    @property
    def differs(self):
        return self.plan.diff["before"] != self.plan.diff["after"]


def planned(planner, *arguments, **answers):
    """Run a planner and its steps against a mock API that records the calls. Raise PlanError as a module does."""
    api = mock.Mock(**{f"{name}.return_value": answer for name, answer in answers.items()})
    plan, calls = planner(api, *arguments), []
    if plan.problems:
        raise PlanError(plan.problems)
    for step in plan.steps_of(PHASES):
        if step.apply:
            step.apply()
        calls.append(step.apply and api.mock_calls[-1])
    return Planned(plan, calls)
