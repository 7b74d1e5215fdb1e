#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# `make reference` writes this page from plugins/action/agent.py, which has the code.

DOCUMENTATION = r"""
module: agent
short_description: Try, run and verify the agent, which is the program cloudvip on a node (internal)
version_added: 0.9.0
author: The cloudvip authors (!UNKNOWN)
description:
  - Internal to the collection.
options:
  step:
    description: What to do.
    type: str
    required: true
    choices:
      command: Run a command of the agent that prints only its changes. Check mode runs nothing.
      try_program: Test a new agent and configuration in a temporary directory, beside the active
        ones. Fail if they do not work.
      try_configuration: Test a new configuration with the installed agent, and fail if it does
        not work. Does nothing in check mode.
      review_checks: Refuse health checks whose trial run shows that they would take a VIP down
        or leave no healthy standby.
      review_checks_without_services: Refuse health checks that fail while the trial has the
        services stopped. Restart the services before refusing.
      enable_service_checks: Refuse service checks that failed when the engine ran them. Otherwise
        write the files that activate them.
      doctor: Run C(cloudvip doctor), retry temporary failures for up to C(timeout) seconds,
        and return the remaining C(failures).
      verify: Wait up to C(timeout) seconds until the node's VIPs match the model; run C(cloudvip
        apply) if they differ.
      compare_holders: Fail on the cluster's first node if a VIP group is on several nodes (split
        brain).
  argv:
    description: The command and its arguments. For V(command).
    type: list
    elements: str
  program:
    description: 'The new agent: the C(path) of its archive, its C(python), and the directory
      of its C(sources). For V(try_program).'
    type: dict
  files:
    description: The new configuration files, as entries of a role's list of files. For V(try_program),
      V(try_configuration).
    type: list
    elements: dict
  drift:
    description: The node's drift from the role C(vip_agent), as C(role_plan) returns it. For
      V(try_program).
    type: dict
  timeout:
    description: The time limit in seconds. For V(try_program), V(try_configuration), V(doctor),
      V(verify).
    type: int
  python:
    description: The interpreter that runs the agent. For V(try_configuration).
    type: str
  model:
    description: The cluster's model, which the role C(node) builds.
    type: dict
  registered:
    description: The variable in which each node has registered the result that the step compares.
      For V(review_checks), V(review_checks_without_services), V(enable_service_checks), V(compare_holders).
    type: str
  node:
    description: The node's name in the model. For V(review_checks), V(verify).
    type: str
  cluster:
    description: Whether failures of the engine count too. For V(doctor).
    type: bool
  fact:
    description: The node's fact C(cloudvip_vnic). For V(verify).
    type: dict
"""

EXAMPLES = r"""
- name: Apply VIP changes to the groups that this node holds
  cloudvip.ha.agent:
    step: command
    argv:
      - /usr/sbin/cloudvip
      - apply
"""
