# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""The base of the collection's action plugins: their arguments, calls to the node, and refusals.

An action `NAME` is a subclass of `Action` called `ActionModule` in `plugins/action/NAME.py`. The file of the same
name in `plugins/modules/` has only its documentation, whose options are the arguments that the action accepts.
"""

from __future__ import annotations

import importlib
from collections.abc import Mapping, Sequence
from typing import Any

from ansible.module_utils.common.yaml import yaml_load
from ansible.plugins.action import ActionBase

_SPEC_KEYS = ("type", "elements", "required", "default", "choices")


class RefusalError(Exception):
    """Fails the task with a message for the user."""


def argument_spec(name: str) -> dict[str, dict[str, Any]]:
    """Return the arguments of an action, as its documentation declares them."""
    documentation = importlib.import_module(f"..modules.{name}", __package__).DOCUMENTATION
    options = yaml_load(documentation).get("options", {})
    return {name: {key: option[key] for key in _SPEC_KEYS if key in option} for name, option in options.items()}


class Action(ActionBase):
    """An action that runs on the controller, once for each node, also in check mode."""

    _supports_check_mode = True

    def act(self, arguments: dict[str, Any]) -> dict[str, Any]:
        """Return the task's result. Raises RefusalError."""
        raise NotImplementedError

    def run(self, tmp: None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Validate the arguments and act. Ansible calls this."""
        result: dict[str, Any] = {**super().run(tmp, task_vars), "changed": False}
        self.variables = task_vars or {}
        _, arguments = self.validate_argument_spec(argument_spec(type(self).__module__.rpartition(".")[2]))
        try:
            return {**result, **self.act(arguments)}
        except RefusalError as refusal:
            return {**result, "failed": True, "msg": str(refusal)}

    @property
    def node(self) -> str:
        """The node for which the task runs."""
        return str(self.variables["inventory_hostname"])

    @property
    def check_mode(self) -> bool:
        """Whether the task may only say what it would change."""
        return bool(self._task.check_mode)

    def variable_of(self, host: str, name: str, default: Any = None) -> Any:
        """Return a variable or a fact of another host."""
        return self.variables["hostvars"][host].get(name, default)

    def module(self, name: str, arguments: Mapping[str, Any], check_mode: bool | None = None) -> dict[str, Any]:
        """Run a module on the node, and return its result, also if it has failed.

        :param check_mode: whether the module only predicts its change; by default as the task does
        """
        of_task = self._task.check_mode
        self._task.check_mode = of_task if check_mode is None else check_mode
        try:
            return dict(self._execute_module(module_name=name, module_args=dict(arguments), task_vars=self.variables))
        finally:
            self._task.check_mode = of_task

    def command(self, argv: Sequence[str], stdin: str | None = None) -> dict[str, Any]:
        """Run a command on the node, and return `rc`, `stdout` and `stderr`. It also runs in check mode."""
        result = self.module("ansible.builtin.command", {"argv": list(argv), "stdin": stdin}, check_mode=False)
        stderr = result.get("stderr") or (result.get("msg", "") if not result.get("stdout") else "")
        return {"rc": result.get("rc", 1), "stdout": result.get("stdout", ""), "stderr": stderr}

    def progress(self, line: str) -> None:
        """Tell the user what a task that takes long is waiting for."""
        self._display.display(f"{self.node}: {line}")
