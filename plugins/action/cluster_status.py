# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the nodes' status and history, give the verdict, and explain a connection. Nothing is changed."""

from __future__ import annotations

from ..plugin_utils._base.action import StepAction, Steps
from ..plugin_utils._run.explain import follow_connection, join_explanations
from ..plugin_utils._run.operations import merge_histories
from ..plugin_utils._run.verdict import judge_clusters, read_node_status

STEPS: Steps = {
    "read": read_node_status,
    "judge": judge_clusters,
    "merge_histories": merge_histories,
    "follow_connection": follow_connection,
    "join_explanations": join_explanations,
}


class ActionModule(StepAction):
    """Runs one of the steps.

    :param hosts: the nodes whose clusters are judged
    :param present: the cluster's nodes that are not listed as absent
    :param results: the variable in which each node has registered the output of `cloudvip history --json`
    """

    steps = STEPS
