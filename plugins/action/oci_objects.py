# SPDX-License-Identifier: GPL-3.0-or-later
"""Create and delete the objects of a cluster in Oracle Cloud.

The step `create` reserves a private IP for each VIP. It makes the dynamic group of the nodes, the policy that lets
them move the VIPs, and a network security group for the traffic between them, and switches the source/destination
check of routers' VNICs off. The step `create_references` makes the reserved public IPs and the route rules.

A new private IP belongs to no VNIC until a node claims it. The dynamic group lists the nodes' instances. The policy
grants it `VNIC_READ`, `VNIC_ASSIGN`, `VNIC_UNASSIGN`, `PRIVATE_IP_READ` and `PRIVATE_IP_UPDATE`, and more only for
IPv6, notifications and fencing. The security group also admits the VIPs' `ports`.

The module `oci_cluster` calls the API. For plays of your own, `oci_dynamic_group`, `oci_policy` and `oci_private_ip`
manage single objects.
"""

from __future__ import annotations

from ..plugin_utils._base.action import StepAction, Steps
from ..plugin_utils._provisioning.oci.tasks import (
    attach_oci_vnics,
    find_missing_oci_permissions,
    needs_oci_administrator,
    plan_oci_pods,
)
from ..plugin_utils._provisioning.tasks import cloud_steps

STEPS: Steps = {
    **cloud_steps("oci"),
    "plan_pods": plan_oci_pods,
    "attach_vnics": attach_oci_vnics,
    "missing_permissions": find_missing_oci_permissions,
    "needs_administrator": needs_oci_administrator,
}


class ActionModule(StepAction):
    """Runs one of the steps.

    :param connection: the options with which the cloud's modules reach its API
    :param settings: the role's other inputs, without its prefix
    :param former: the machines that the user has removed from the cluster
    :param earlier: the result of the previous step. A step for which that has found no work makes no call
    :param cluster: the cluster's name
    :param compartment_id: the compartment of the cluster's objects
    :param tenancy_id: the tenancy
    :param dynamic_group: the name of the nodes' dynamic group
    :param domain: its identity domain
    :param private_ips: the VIPs' private IPs, by address
    :param pods: the entries of `cloudvip_pods`
    :param generated_pods: those that Terraform has generated
    :param attachments: the VNICs that the step `plan_pods` has found missing
    """

    steps = STEPS
