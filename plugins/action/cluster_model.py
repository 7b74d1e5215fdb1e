# SPDX-License-Identifier: GPL-3.0-or-later
"""Check the inventory, and build the model of a cluster.

The model is the checked description of a cluster, which every role reads. Nothing is changed.

The VIPs and the settings are not options, because the action has to check them as the inventory has them, and to
compare them between the nodes. It reads them from the variables `node_vips`, `node_engine`, `node_checks` and so on of
the role `node`, which default to the inventory's `cloudvip_vips`, `cloudvip_engine` and `cloudvip_checks`. It also
reads each node's fact `cloudvip_vnic`, which the step `identify_node` gathers at the metadata URL that the
variables name. The steps `check_inventory` and `check_input` read the whole inventory: its files, groups and
variables.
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
    read_installed_lists,
)

STEPS: Steps = {
    "check_inventory": check_inventory,
    "check_input": check_cluster_input,
    "identify_node": identify_node,
    "compare_nodes": compare_nodes,
    "predict": predict_model,
    "build": build_model,
    "build_running": build_running_model,
    "read_installed": read_installed_lists,
}


class ActionModule(StepAction):
    """Runs one of the steps.

    :param cluster: the cluster's name
    :param absent: the nodes that are down, and that the run leaves out
    :param cloud: the cluster's cloud, as in `cloudvip_cloud`
    :param engine: the cluster's engine, as in `cloudvip_engine`
    :param leaving: the node that this run removes from the cluster
    :param compared: the variable in which each cluster's first node has registered the result of `compare_nodes`
    :param tears_down: whether this run removes the whole cluster, so that the inventory may have mistakes and omissions
    :param with_settings: whether to validate the VIPs and the settings, and not only the nodes of the run
    """

    steps = STEPS
