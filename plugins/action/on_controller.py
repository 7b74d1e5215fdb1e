# SPDX-License-Identifier: GPL-3.0-or-later
"""The action for the cloud modules that roles run directly on the controller. meta/runtime.yml lists them."""

from __future__ import annotations

from typing import Any

from ansible.plugins.action.normal import ActionModule as Normal

from ..module_utils._unexpected import describe
from ..plugin_utils._base.action import with_own_python


class ActionModule(Normal):
    """Runs a module like Ansible's default action, but with the controller's own Python if the task selects that."""

    def run(self, tmp: None = None, task_vars: dict[str, Any] | None = None) -> Any:
        """Run the module, and return its result."""
        try:
            variables = with_own_python(self._task, task_vars or {})
        except Exception as error:
            return {"failed": True, "msg": describe(error)}
        return super().run(tmp, variables)
