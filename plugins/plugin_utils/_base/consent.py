# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""The code with which a user consents to one plan on the command line."""

from __future__ import annotations

import hashlib
import json
import re
from collections.abc import Collection, Sequence
from dataclasses import dataclass

from .action import Action

VARIABLE = "cloudvip_confirm"
_CODE = re.compile(r"c[0-9a-f]{9}")


@dataclass(frozen=True)
class Consent:
    """The consent to one plan.

    :param generation: that of the applied configuration, so that a code is good for one change only
    :param lines: all that the plan is made of
    """

    cluster: str
    generation: int
    lines: Collection[str]

    @property
    def code(self) -> str:
        """The value for the command line. Its first letter keeps YAML from reading it as a number."""
        plan = [self.cluster, self.generation, sorted(set(self.lines))]
        return "c" + hashlib.sha256(json.dumps(plan).encode()).hexdigest()[:9]

    def instruction(self, given: Sequence[str]) -> str:
        """Say how to consent. Another cluster or another plan of the run may need the codes that were `given`."""
        option = f"-e {VARIABLE}={','.join([*given, self.code])}"
        return f"{'use' if given else 'add'} {option} on the command line"


def given_codes(task: Action) -> list[str]:
    """Return the codes on the command line. In the inventory, they would hold for runs that nobody watches."""
    is_given = VARIABLE in task.variables and task.is_extra_variable(VARIABLE)
    return _CODE.findall(str(task.variable(VARIABLE)).lower()) if is_given else []
