# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan how a node hands its VIPs over to the others, and wait until they serve them.

Nothing is changed: the playbook's next tasks carry the plan out.
"""

from __future__ import annotations

from ..plugin_utils._base.action import StepAction, Steps
from ..plugin_utils._run.operations import await_handover, plan_handover

STEPS: Steps = {
    "plan_handover": plan_handover,
    "await_handover": await_handover,
}


class ActionModule(StepAction):
    """Runs one of the steps.

    :param order: the cluster's nodes, in the order in which they leave service
    :param reason: the reason for the maintenance, which the node stores
    :param before: the groups in the node's status from before the handover
    :param seen: the result of the module `handover_info` for each node
    :param clock: the timestamps that the previous round has returned
    """

    steps = STEPS
