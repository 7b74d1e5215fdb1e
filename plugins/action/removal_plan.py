# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan the removal of a node from its cluster, and refuse an unsafe one.

Nothing is changed: the playbook's next tasks carry the plan out.
"""

from __future__ import annotations

from ..plugin_utils._base.action import StepAction, Steps
from ..plugin_utils._run.operations import model_of_leaving, plan_removal

STEPS: Steps = {
    "plan_removal": plan_removal,
    "model_of_leaving": model_of_leaving,
}


class ActionModule(StepAction):
    """Runs one of the steps.

    :param answers: the variable in which each node has registered the step `read` of `cluster_status`
    :param cluster: the cluster's name
    :param node: the node to remove
    :param present: the cluster's nodes that are not listed as absent
    """

    steps = STEPS
