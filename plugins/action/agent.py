# SPDX-License-Identifier: GPL-3.0-or-later
"""Try, run and verify the agent, which is the program cloudvip on a node."""

from __future__ import annotations

from ..plugin_utils._base.action import StepAction, Steps
from ..plugin_utils._roles.agent import run_agent_command
from ..plugin_utils._roles.agent_proofs import (
    compare_statuses,
    enable_service_checks,
    review_checks_before_run,
    review_checks_without_services,
    run_doctor,
    try_configuration,
    try_program,
    verify_node,
)

STEPS: Steps = {
    "command": run_agent_command,
    "try_program": try_program,
    "try_configuration": try_configuration,
    "review_checks": review_checks_before_run,
    "review_checks_without_services": review_checks_without_services,
    "enable_service_checks": enable_service_checks,
    "doctor": run_doctor,
    "verify": verify_node,
    "compare_holders": compare_statuses,
}


class ActionModule(StepAction):
    """Runs one of the steps.

    :param argv: the command and its arguments
    :param program: the new agent: the `path` of its archive, its `python`, and the directory of its `sources`
    :param files: the new configuration files, as entries of a role's list of files
    :param drift: the node's drift from the role `vip_agent`, as `role_plan` returns it
    :param python: the interpreter that runs the agent
    :param registered: the variable in which each node has registered the result that the step compares
    :param node: the node's name in the model
    :param fact: the node's fact `cloudvip_vnic`
    :param cluster: whether failures of the engine count too
    """

    steps = STEPS
