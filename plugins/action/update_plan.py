# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan the order of a rolling update, and summarise its outcome.

Nothing is changed: the playbook's next tasks carry the plan out.
"""

from __future__ import annotations

from ..plugin_utils._base.action import StepAction, Steps
from ..plugin_utils._run.operations import plan_update, summarise_update

STEPS: Steps = {
    "plan_update": plan_update,
    "summarise_update": summarise_update,
}


class ActionModule(StepAction):
    """Runs one of the steps.

    :param answers: the variable in which each node has registered the step `read` of `cluster_status`
    :param cluster: the cluster's name
    :param results: the variable in which each node has its outcome
    """

    steps = STEPS
