# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action call (internal): call the Python function that the argument `function` names.

    - name: Plan the moves
      cloudvip.ha.call:
        function: plan_move
        nodes: "{{ ansible_play_hosts_all }}"

The function gets the action as its first argument, and the task's other arguments as keywords. It returns the task's
result, or raises RefusalError. To add a function, list it in `FUNCTIONS` of its file. The index is
plugins/functions.md.

A task that changes a node or a cloud lists in `runs` the modules and commands that make the change:

    - name: Write the CIB
      cloudvip.ha.call:
        function: apply_cib
        runs: [cloudvip.ha.pacemaker_cib]

`runs` is for the reader, and has no effect. tests/unit/plugins/action/test_call_runs.py compares it with the code.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

# Ansible imports this file once, before it forks. An import on demand would be repeated for every task and node.
from ..plugin_utils._base.action import Action, argument_spec
from ..plugin_utils._bug_report import steps as bug_report
from ..plugin_utils._provisioning import tasks as clouds
from ..plugin_utils._provisioning.oci import tasks as oci
from ..plugin_utils._provisioning.openstack import tasks as openstack
from ..plugin_utils._roles import (
    agent,
    agent_proofs,
    existing_pacemaker,
    external,
    firewall,
    keepalived,
    node,
    oci_cli,
    pacemaker,
    router,
)
from ..plugin_utils._run import cluster, drill_nodes, operations, plan, refusals, survey, verdict, watchdog

FILES = (
    *(agent, agent_proofs, existing_pacemaker, external, firewall, keepalived, node, oci_cli, pacemaker, router),
    *(bug_report, clouds, cluster, drill_nodes, oci, openstack, operations, plan, refusals, survey, verdict),
    watchdog,
)
FUNCTIONS: dict[str, Callable[..., dict[str, Any]]] = {
    function.__name__: function for file in FILES for function in file.FUNCTIONS
}


class ActionModule(Action):
    """Calls one of the `FUNCTIONS`."""

    def spec(self) -> dict[str, dict[str, Any]]:
        """Return the argument spec: `function`, `runs`, and the keyword-only parameters of the named function."""
        function = FUNCTIONS.get(str(self._task.args.get("function")))
        parameters = argument_spec(function) if function else {}
        return {
            "function": {"type": "str", "required": True, "choices": sorted(FUNCTIONS)},
            "runs": {"type": "list", "elements": "str", "required": False},
            **parameters,
        }

    def act(self, *, function: str, **arguments: Any) -> dict[str, Any]:
        """Return the function's result."""
        arguments.pop("runs", None)
        return FUNCTIONS[function](self, **arguments)
