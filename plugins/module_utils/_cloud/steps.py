# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""A plan is a list of steps. One loop reads the cloud, plans, and takes steps until none is left."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, Literal, NamedTuple

from .._cloud_errors import CloudError, PlanError, WaitError
from .._retry import Patience

Phase = Literal["steps", "references", "leftovers"]
PHASES: tuple[Phase, ...] = ("steps", "references", "leftovers")

_PAUSE = 0.5


class Step(NamedTuple):
    """One change.

    :param subject: what it changes, such as "the public IP of 192.0.2.4". With `after`, it identifies the step
    :param before: how that is now; None if it does not exist
    :param after: how that will be; None if it will not exist
    :param take: makes the change. None if the step needs the result of another one; a later plan has it again
    :param serves: whether clients or a failover need it. They do not need a name, a tag or a mark
    """

    subject: str
    before: Any
    after: Any
    take: Callable[[], object] | None
    serves: bool = True

    def __str__(self) -> str:
        if (self.before, self.after) in (("on", "off"), ("off", "on"), (True, False), (False, True)):
            return f"switch {'on' if self.after in ('on', True) else 'off'} {self.subject}"
        verb = "remove" if self.after is None else "add" if self.before is None else "change"
        return f"{verb} {self.subject}"


@dataclass
class Plan:
    """What has to be done, in the three phases of a run, and what there is to say.

    :param steps: add what is missing, before the nodes get their configuration
    :param references: lead to the VIPs, once a node serves them
    :param leftovers: take away what is not wanted, once the nodes have let go of it
    :param problems: why nothing may be changed
    :param notes: what a person has to know, such as what stays and why
    :param brought: the wanted objects that exist without a mark, and therefore count as brought
    :param result: what the module returns
    :param diff: `before` and `after`, if the module shows more than those of the steps
    """

    steps: list[Step] = field(default_factory=list)
    references: list[Step] = field(default_factory=list)
    leftovers: list[Step] = field(default_factory=list)
    problems: list[str] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)
    brought: list[str] = field(default_factory=list)
    result: dict[str, Any] = field(default_factory=dict)
    diff: Mapping[str, Any] | None = None

    def include(self, other: Plan) -> dict[str, Any]:
        """Add the plan for objects that may depend on those of this one, and so go first. Return its result."""
        self.steps += other.steps
        self.references += other.references
        self.leftovers[:0] = other.leftovers
        self.problems += other.problems
        self.notes += other.notes
        self.brought += other.brought
        return other.result

    def of(self, phases: Iterable[Phase]) -> list[Step]:
        """Return the steps of these phases."""
        return [step for phase in phases for step in getattr(self, phase)]


class Settled(NamedTuple):
    """The plan before any change, the plan after all of them, and the steps that the first one had."""

    first: Plan
    last: Plan
    steps: Sequence[Step]

    def under(self, key: str, nothing: Any = None) -> dict[str, Any]:
        """Return what a module returns that has the plan's result under one key, or `nothing` if that is empty."""
        return {"changed": bool(self.steps), "diff": self.result["diff"], key: self.last.result or nothing}

    @property
    def result(self) -> dict[str, Any]:
        """What a module returns."""
        diff = {
            "before": {step.subject: step.before for step in self.steps if step.before is not None},
            "after": {step.subject: step.after for step in self.steps if step.after is not None},
        }
        return {**self.last.result, "changed": bool(self.steps), "diff": self.first.diff or diff}


def settle(make: Callable[[], Plan], patience: Patience, check_mode: bool, phases: Sequence[Phase] = PHASES) -> Settled:
    """Carry plans out until a read shows every change. Raises ModuleError.

    A read may lag behind a change. So no step is taken twice, and only the problems of the first plan are final.

    :param make: reads the cloud, and plans
    """
    first = last = make()
    if first.problems:
        raise PlanError(list(dict.fromkeys(first.problems)))
    taken: set[tuple[str, str]] = set()
    deadline = patience.clock() + patience.timeout
    while not check_mode and (left := last.of(phases)):
        known = len(taken)
        is_overtaken = not last.problems and not _take(left, taken)
        if len(taken) > known:
            deadline = patience.clock() + patience.timeout
        elif patience.clock() > deadline:
            awaited = "others to stop changing" if is_overtaken else "the cloud to show the change of"
            raise WaitError("; ".join(last.problems) or f"{awaited} {left[0].subject}", patience.timeout)
        else:
            patience.sleep(_PAUSE)
        last = make()
    return Settled(first, last, first.of(phases))


def _take(steps: Iterable[Step], taken: set[tuple[str, str]]) -> bool:
    """Take the steps that are due. Return False if somebody else was faster, so that the plan is out of date."""
    for step in steps:
        key = step.subject, repr(step.after)
        if step.take is None or key in taken:
            continue
        try:
            step.take()
        except CloudError as error:
            if error.kind == "changed":
                return False
            error.subject = error.subject or step.subject
            raise
        taken.add(key)
    return True
