# SPDX-License-Identifier: GPL-3.0-or-later
"""Create and delete the objects of a cluster in AWS.

The step `create` makes the secondary addresses and Elastic IPs of the VIPs, the policy that lets the nodes move them,
and a security group for the traffic between the nodes. The step `create_routes` makes the routes that lead to a node,
and `create_references` associates the Elastic IPs. The module `aws_cluster` calls the API.
"""

from __future__ import annotations

from ..plugin_utils._base.action import StepAction, Steps
from ..plugin_utils._provisioning.tasks import cloud_steps

STEPS: Steps = {
    **cloud_steps("aws"),
}


class ActionModule(StepAction):
    """Runs one of the steps.

    :param connection: the options with which the cloud's modules reach its API
    :param settings: the role's other inputs, without its prefix
    :param former: the machines that the user has removed from the cluster
    :param earlier: the result of the previous step. A step for which that has found no work makes no call
    """

    steps = STEPS
