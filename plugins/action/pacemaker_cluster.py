# SPDX-License-Identifier: GPL-3.0-or-later
"""Check a Pacemaker cluster, and register the VIP groups and services as its resources.

Beside the model, the steps read the inputs of the role `pacemaker`, such as `pacemaker_properties`. Only the step
`resources` changes anything. The role's other tasks write corosync.conf and start the cluster.

Each VIP group becomes the resource `cloudvip-GROUP` of the agent `ocf:cloudvip:vips`, with a stickiness of 100, a
monitor of the interfaces every 5 s, and one of the cloud every 60 s. Constraints prefer the group's preferred node and
put unhealthy nodes last. Services, fence devices and alerts are written if the model has them. Resources of removed
groups are deleted, and those of other agents stay. `--check --diff` shows the XML.
"""

from __future__ import annotations

from ..plugin_utils._base.action import StepAction, Steps
from ..plugin_utils._roles.existing_pacemaker import describe_lacking_resources, preflight_existing_pacemaker
from ..plugin_utils._roles.pacemaker import (
    apply_cib,
    find_pacemaker_owner,
    plan_forgetting_node,
    plan_pacemaker_stop,
    preflight_pacemaker,
    refuse_missing_agents,
    try_fence_devices,
)

STEPS: Steps = {
    "preflight": preflight_pacemaker,
    "owner": find_pacemaker_owner,
    "check_agents": refuse_missing_agents,
    "try_fence_devices": try_fence_devices,
    "resources": apply_cib,
    "plan_stop": plan_pacemaker_stop,
    "plan_forgetting": plan_forgetting_node,
    "preflight_existing": preflight_existing_pacemaker,
    "lacking_resources": describe_lacking_resources,
}


class ActionModule(StepAction):
    """Runs one of the steps.

    :param may_install: whether the role can still install a missing fence agent
    """

    steps = STEPS
