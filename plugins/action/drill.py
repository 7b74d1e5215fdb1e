# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan and evaluate a failover drill. The tasks of drill.yml cause the fault and measure the outage."""

from __future__ import annotations

from ..plugin_utils._base.action import StepAction, Steps
from ..plugin_utils._run.drill_nodes import await_drilled_node, examine_drilled_holder
from ..plugin_utils._run.operations import judge_drill, plan_drill, plan_public_drill

STEPS: Steps = {
    "plan": plan_drill,
    "plan_public": plan_public_drill,
    "examine_holder": examine_drilled_holder,
    "await_node": await_drilled_node,
    "judge": judge_drill,
}


class ActionModule(StepAction):
    """Runs one of the steps.

    :param answers: the variable in which each node has registered the step `read` of `cluster_status`
    :param prober: the host that pings the VIPs
    :param kind: the kind of fault
    :param group: the VIP group whose holder gets the fault
    :param flows: further addresses to ping, behind routers
    :param connections: how many TCP connections to keep open
    :param server: the host that answers these connections
    :param port: the port at which it answers them
    :param interface: the interface whose link is taken down
    :param plan: the result of the step `plan`
    :param public: the VIPs' public addresses
    :param service_seconds: the time that the services may take to stop and start
    :param journals: the variable in which each node has registered its journal
    :param measured: the outages that the prober has seen
    :param survival: what has become of the TCP connections
    :param began: the time of the fault
    :param trigger: the result of the command that has caused the fault
    :param path: the file of the HTML report
    """

    steps = STEPS
