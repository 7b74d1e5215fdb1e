# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Run a cloud's modules from a task that is delegated to the controller."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from typing import Any

from ...module_utils._cloud_errors import PlanError
from .._base.action import Action
from .preview import Preview, Result, succeeded

# Seconds. A module prints nothing while it runs, so it gets this short timeout. The client shows progress and retries.
_MODULE_TIMEOUT = 10


def node_facts(task: Action, nodes: Iterable[str]) -> dict[str, Any]:
    """Return the fact `cloudvip_vnic` of each node, or an empty dictionary for a node without that fact."""
    return {node: task.variable_of(node, "ansible_facts", {}).get("cloudvip_vnic", {}) for node in nodes}


def explicit(options: Mapping[str, Any]) -> dict[str, Any]:
    """Return the options that have a value. Passing a null or empty option would override the environment."""
    return {name: value for name, value in options.items() if value not in (None, "")}


class CloudClient:
    """Runs a cloud's modules with one set of connection options, and records the API calls that made them fail."""

    def __init__(self, task: Action, connection: Mapping[str, Any]) -> None:
        """Use `connection`, the options with which the modules reach the cloud. Its `timeout` limits the retries."""
        self._task = task
        self._connection = explicit(connection)
        self.timeout = int(connection["timeout"])
        self.failed_calls: list[dict[str, Any]] = []

    def attempts(self, module: str, options: Mapping[str, Any], check_mode: bool) -> list[Result]:
        """Run a module until the cloud is no longer busy or the timeout expires, and return every attempt's result."""
        arguments = {**self._connection, **options, "timeout": min(self.timeout, _MODULE_TIMEOUT)}
        results: list[Result] = []

        def attempt() -> str:
            results.append(self._task.module(f"cloudvip.ha.{module}", arguments, check_mode))
            return str(results[-1].get("awaited", ""))

        self._task.wait(attempt, self.timeout)
        self.failed_calls += [result["failed_call"] for result in results if "failed_call" in result]
        return results

    def run(self, module: str, options: Mapping[str, Any], read_only: bool) -> Result:
        """Return a module's result. A read-only call is retried while the cloud is busy. Raises RefusalError."""
        if read_only:
            return succeeded(self.attempts(module, options, check_mode=True)[-1])
        with self._task.waiting("the cloud has not confirmed all changes of this task yet"):
            return self._task.module_or_refuse(f"cloudvip.ha.{module}", {**self._connection, **options})

    def plan(self, planner: Callable[[Preview], Result]) -> Result:
        """Run `planner` with modules in check mode, and return its plan. The task fails if it collected problems."""
        warnings: list[Any] = []

        def run(module: str, options: Mapping[str, Any]) -> Result:
            result = self.attempts(module, options, check_mode=True)[-1]
            warnings.extend(result.get("warnings", []))
            return result

        preview = Preview(run, assume_drift=bool(self._task.variable("__cloudvip_assume_drift")))
        result = planner(preview)
        if preview.problems:
            result |= {"failed": True, "msg": str(PlanError(list(dict.fromkeys(preview.problems))))}
        return {**result, "warnings": warnings} if warnings else result
