# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""The base of the actions that call a cloud's modules on the controller."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from typing import Any

from ...module_utils._cloud_errors import PlanError
from .._base.action import Action, fragment_options
from .preview import Preview, Result, succeeded

# A module prints nothing while it runs. So it gives up after this many seconds, and the action reports and repeats it.
_MODULE_TIMEOUT = 10


class CloudAction(Action):
    """An action in the action group of a cloud. Its tasks are delegated to the controller."""

    # The documentation fragment with the options that say how to reach the cloud.
    fragment: str

    def vnics(self, nodes: Iterable[str]) -> dict[str, Any]:
        """Return the fact `cloudvip_vnic` of each node; an empty one if the node has none."""
        return {node: self.variable_of(node, "ansible_facts", {}).get("cloudvip_vnic", {}) for node in nodes}

    def call(self, module: str, options: Mapping[str, Any], timeout: int, check_mode: bool) -> list[Result]:
        """Run a module until the cloud is no longer busy or the time is up, and return the result of each attempt."""
        # The module must not get defaults: they would override the environment.
        connection = {**self.given(fragment_options(self.fragment)), "timeout": min(timeout, _MODULE_TIMEOUT)}
        attempts: list[Result] = []

        def attempt() -> str:
            attempts.append(self.module(f"cloudvip.ha.{module}", {**connection, **options}, check_mode))
            return str(attempts[-1].get("awaited", ""))

        self.wait(attempt, timeout)
        return attempts

    def repeat(self, module: str, options: Mapping[str, Any], check_mode: bool) -> Result:
        """Run a module until the cloud is no longer busy or its `timeout` is up. Raises RefusalError."""
        timeout, attempts = int(options["timeout"]), []

        def attempt() -> str:
            brief = {**options, "timeout": min(timeout, _MODULE_TIMEOUT)}
            attempts.append(self.module(f"cloudvip.ha.{module}", brief, check_mode))
            return str(attempts[-1].get("awaited", ""))

        self.wait(attempt, timeout)
        # The last attempt may only have waited for what an earlier one began.
        return {**succeeded(attempts[-1]), "changed": attempts[-1]["changed"] or (len(attempts) > 1 and not check_mode)}

    def plan(self, planner: Callable[[Preview], Result], timeout: int) -> Result:
        """Return a plan as the task's result, which fails with all problems that the planner has noted."""
        warnings: list[Any] = []

        def run(module: str, options: Mapping[str, Any]) -> Result:
            result = self.call(module, options, timeout, check_mode=True)[-1]
            warnings.extend(result.get("warnings", []))
            return result

        preview = Preview(run, assume_drift=bool(self.variable("__cloudvip_assume_drift")))
        result = planner(preview)
        if preview.problems:
            result |= {"failed": True, "msg": str(PlanError(list(dict.fromkeys(preview.problems))))}
        return {**result, "warnings": warnings} if warnings else result
