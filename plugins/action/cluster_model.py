# SPDX-License-Identifier: GPL-3.0-or-later
"""Check the inventory, and build the model of a cluster.

The model is the checked description of a cluster, which every role reads. The inputs are the variables of the role
`node`, such as `node_vips`, and the nodes' facts. Nothing is changed.
"""

from __future__ import annotations

from ..plugin_utils._base.action import StepAction, Steps
from ..plugin_utils._run.cluster import (
    build_model,
    build_running_model,
    check_cluster_input,
    check_inventory,
    compare_nodes,
    identify_node,
    predict_model,
)

STEPS: Steps = {
    "check_inventory": check_inventory,
    "check_input": check_cluster_input,
    "identify_node": identify_node,
    "compare_nodes": compare_nodes,
    "predict": predict_model,
    "build": build_model,
    "build_running": build_running_model,
}


class ActionModule(StepAction):
    """Runs one of the steps."""

    steps = STEPS
