# SPDX-License-Identifier: GPL-3.0-or-later
"""Choose the cluster to tear down, list what it would lose, and summarise the outcome.

Nothing is changed: the playbook's next tasks carry the plan out.
"""

from __future__ import annotations

from ..plugin_utils._base.action import StepAction, Steps
from ..plugin_utils._run.operations import choose_teardown, plan_teardown, summarise_teardown

STEPS: Steps = {
    "choose_teardown": choose_teardown,
    "plan_teardown": plan_teardown,
    "summarise_teardown": summarise_teardown,
}


class ActionModule(StepAction):
    """Runs one of the steps.

    :param is_shown: whether to print the plan
    :param results: the variable in which each node has the items that remain on it
    """

    steps = STEPS
