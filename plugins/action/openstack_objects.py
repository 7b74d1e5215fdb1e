# SPDX-License-Identifier: GPL-3.0-or-later
"""Create and delete the objects of a cluster in OpenStack.

The step `create` reserves a Neutron port for each VIP, allows its address on the nodes' ports, and makes a security
group for the traffic between the nodes. The step `create_references` makes the floating IPs. The module
`openstack_cluster` calls the API.
"""

from __future__ import annotations

from ..plugin_utils._base.action import StepAction, Steps
from ..plugin_utils._provisioning.openstack.tasks import find_openstack_failures
from ..plugin_utils._provisioning.tasks import cloud_steps

STEPS: Steps = {
    **cloud_steps("openstack"),
    "find_failures": find_openstack_failures,
}


class ActionModule(StepAction):
    """Runs one of the steps.

    :param connection: the options with which the cloud's modules reach its API
    :param settings: the role's other inputs, without its prefix
    :param former: the machines that the user has removed from the cluster
    :param earlier: the result of the previous step. A step for which that has found no work makes no call
    :param vips: the entries of `cloudvip_vips`
    :param engine: the cluster's engine
    """

    steps = STEPS
