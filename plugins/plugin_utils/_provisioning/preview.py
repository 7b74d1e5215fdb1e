# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""How a plan finds out what a cloud's modules would do."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import Any

from .._base.problems import RefusalError

Result = dict[str, Any]


@dataclass
class Preview:
    """Runs modules in check mode, and collects what they refuse.

    :param run: returns the result of a module of the collection for these options, also if the module has failed
    :param assume_drift: whether to plan every request, even those that would change nothing
    :param problems: why the run must not go on
    """

    run: Callable[[str, Mapping[str, Any]], Result]
    assume_drift: bool = False
    problems: list[str] = field(default_factory=list)

    def ask(self, module: str, **options: Any) -> Result:
        """Return a result without which the plan cannot go on. Raises RefusalError."""
        return succeeded(self.run(module, options))

    def check(self, module: str, **options: Any) -> Result:
        """Return a module's result; an empty one if it has found problems, which are noted. Raises RefusalError."""
        result = self.run(module, options)
        self.problems += result.get("problems", [])
        return {} if result.get("problems") else succeeded(result)

    def differs(self, result: Mapping[str, Any]) -> bool:
        """Tell whether the module with this result has work to do."""
        return bool(result) and (self.assume_drift or result["diff"]["before"] != result["diff"]["after"])


def succeeded(result: Result) -> Result:
    """Return a module's result. Raises RefusalError if the module has failed."""
    if result.get("failed"):
        raise RefusalError("\n".join(filter(None, (result.get("msg"), result.get("module_stderr")))))
    return result
