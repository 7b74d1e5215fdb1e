# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Run a cloud's modules in check mode, so that a plan can use their predictions."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import Any

from .._base.problems import RefusalError

Result = dict[str, Any]


@dataclass
class Preview:
    """Runs modules in check mode, and collects the problems that they report.

    :param run: returns the result of a module of the collection for these options, also if the module has failed
    :param assume_drift: whether to plan every request, even those that would change nothing
    :param problems: the collected problems, which will fail the task
    """

    run: Callable[[str, Mapping[str, Any]], Result]
    assume_drift: bool = False
    problems: list[str] = field(default_factory=list)

    def require(self, module: str, **options: Any) -> Result:
        """Run a module in check mode, and return its result. Raises RefusalError if the module fails."""
        return succeeded(self.run(module, options))

    def check(self, module: str, **options: Any) -> Result:
        """Run a module in check mode, and return its result. If it reports `problems`, collect them and return {}.

        Raises RefusalError if the module fails for another reason.
        """
        result = self.run(module, options)
        self.problems += result.get("problems", [])
        return {} if result.get("problems") else succeeded(result)

    def differs(self, result: Mapping[str, Any]) -> bool:
        """Return whether a module's check mode result predicts a change."""
        return bool(result) and (self.assume_drift or result["diff"]["before"] != result["diff"]["after"])


def succeeded(result: Result) -> Result:
    """Return a module's result. Raises RefusalError if the module has failed."""
    if result.get("failed"):
        raise RefusalError("\n".join(filter(None, (result.get("msg"), result.get("module_stderr")))))
    return result
