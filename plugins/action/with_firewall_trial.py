# SPDX-License-Identifier: GPL-3.0-or-later
"""The action for the modules that try a firewall on a copy of the node's network. meta/runtime.yml lists them."""

from __future__ import annotations

from typing import Any

from ansible.plugins.action.normal import ActionModule as Normal

from ..module_utils._unexpected import describe
from ..plugin_utils._agent.shipping import firewall_trial


class ActionModule(Normal):
    """Runs a module like Ansible's default action, and gives it the code that makes the copy."""

    def run(self, tmp: None = None, task_vars: dict[str, Any] | None = None) -> Any:
        """Run the module, and return its result."""
        try:
            self._task.args = {**self._task.args, "code": firewall_trial()}
        except Exception as error:
            return {"failed": True, "msg": describe(error)}
        return super().run(tmp, task_vars)
