# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan a move, maintenance, an update, the removal of a node or a teardown, and refuse an unsafe one.

Nothing is changed: the playbook's next tasks carry the plan out.
"""

from __future__ import annotations

from ..plugin_utils._base.action import StepAction, Steps
from ..plugin_utils._roles.node import plan_former_router
from ..plugin_utils._run.operations import (
    await_handover,
    choose_teardown,
    model_of_leaving,
    plan_handover,
    plan_maintenance,
    plan_move,
    plan_removal,
    plan_teardown,
    plan_update,
    read_maintenance,
    summarise_teardown,
    summarise_update,
)

STEPS: Steps = {
    "plan_move": plan_move,
    "read_maintenance": read_maintenance,
    "plan_maintenance": plan_maintenance,
    "plan_update": plan_update,
    "plan_handover": plan_handover,
    "await_handover": await_handover,
    "summarise_update": summarise_update,
    "plan_removal": plan_removal,
    "model_of_leaving": model_of_leaving,
    "plan_former_router": plan_former_router,
    "choose_teardown": choose_teardown,
    "plan_teardown": plan_teardown,
    "summarise_teardown": summarise_teardown,
}


class ActionModule(StepAction):
    """Runs one of the steps.

    :param answers: the variable in which each node has registered the step `read` of `cluster_status`
    :param cluster: the cluster's name
    :param group: the VIP group to move; by default all
    :param target: the node to move to; by default any that would take over
    :param force: whether to move also to a node that is not ready
    :param is_on: whether the maintenance begins or ends
    :param order: the cluster's nodes, in the order in which they leave service
    :param reason: the reason for the maintenance, which the node stores
    :param before: the state from before the operation: the groups in the node's status, or its kernel settings
    :param seen: the result of the module `handover_info` for each node
    :param clock: the timestamps that the previous round has returned
    :param node: the node to remove
    :param present: the cluster's nodes that are not listed as absent
    :param is_shown: whether to print the plan
    :param results: the variable in which each node has its outcome
    """

    steps = STEPS
