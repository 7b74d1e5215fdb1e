# SPDX-License-Identifier: GPL-3.0-or-later
"""Validate the request to begin or end a node's maintenance, and refuse an unsafe one.

Nothing is changed: the playbook's next tasks carry the plan out.
"""

from __future__ import annotations

from ..plugin_utils._base.action import StepAction, Steps
from ..plugin_utils._run.operations import plan_maintenance, read_maintenance

STEPS: Steps = {
    "read_maintenance": read_maintenance,
    "plan_maintenance": plan_maintenance,
}


class ActionModule(StepAction):
    """Runs one of the steps.

    :param answers: the variable in which each node has registered the step `read` of `cluster_status`
    :param is_on: whether the maintenance begins or ends
    """

    steps = STEPS
