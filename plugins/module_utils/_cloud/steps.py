# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Plans of cloud changes, and the loop that reads the cloud, plans and applies steps until none is left."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, Literal, NamedTuple

from .._cloud_errors import ApiError, PlanError, WaitError
from .._retry import RetryPolicy

Phase = Literal["steps", "routes", "references", "leftovers"]
PHASES: tuple[Phase, ...] = ("steps", "routes", "references", "leftovers")

_PAUSE = 0.5


class Step(NamedTuple):
    """One planned change to a cloud object.

    :param subject: the object that changes, such as "the public IP of 192.0.2.4". With `after`, it identifies the step
    :param before: the current value; None if the object does not exist
    :param after: the new value; None if the object is removed
    :param apply: applies the change. None if the step depends on another step's result; a later plan then repeats it
    :param affects_service: whether client traffic or failover depends on the change; False for names, tags and marks
    """

    subject: str
    before: Any
    after: Any
    apply: Callable[[], object] | None
    affects_service: bool = True

    def __str__(self) -> str:
        if (self.before, self.after) in (("on", "off"), ("off", "on"), (True, False), (False, True)):
            return f"switch {'on' if self.after in ('on', True) else 'off'} {self.subject}"
        if self.after is None:
            return f"remove {self.subject}"
        verb = "add" if self.before is None else "change"
        return f"{verb} {self.subject}"


@dataclass
class Plan:
    """The cloud changes for each phase of a run, and the messages for the user.

    :param steps: phase 1, before the nodes are configured: create missing objects
    :param routes: phase 2, once the nodes forward: create the routes that lead to a node and not to a VIP
    :param references: phase 3, once a node serves the VIPs: create objects that point at them, such as routes
    :param leftovers: phase 4, once the nodes no longer use them: remove unwanted objects
    :param problems: errors that prevent any change
    :param notes: notices for the user, such as which objects are not deleted and why
    :param brought: the wanted objects that exist without an ownership mark, and so count as brought by the user
    :param names: descriptions by ID, which replace the IDs in the messages about a cluster's steps and notes
    :param result: the data that the module returns
    :param diff: `before` and `after` for diff mode, to use instead of the diff that is derived from the steps
    """

    steps: list[Step] = field(default_factory=list)
    routes: list[Step] = field(default_factory=list)
    references: list[Step] = field(default_factory=list)
    leftovers: list[Step] = field(default_factory=list)
    problems: list[str] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)
    brought: list[str] = field(default_factory=list)
    names: dict[str, str] = field(default_factory=dict)
    result: dict[str, Any] = field(default_factory=dict)
    diff: Mapping[str, Any] | None = None

    def include(self, other: Plan) -> dict[str, Any]:
        """Merge `other` into this plan, and return `other.result`.

        The objects of `other` may depend on this plan's, so they are created later and removed earlier.
        """
        self.steps += other.steps
        self.routes += other.routes
        self.references += other.references
        self.leftovers[:0] = other.leftovers
        self.problems += other.problems
        self.notes += other.notes
        self.brought += other.brought
        self.names |= other.names
        return other.result

    def steps_of(self, phases: Iterable[Phase]) -> list[Step]:
        """Return the steps of these phases."""
        return [step for phase in phases for step in getattr(self, phase)]


class Converged(NamedTuple):
    """The outcome of `converge`: the plans before and after the changes, and the steps of the first plan."""

    first: Plan
    last: Plan
    steps: Sequence[Step]

    def result_under(self, key: str, nothing: Any = None) -> dict[str, Any]:
        """Return a module result with the last plan's result under `key`, or `nothing` there if that is empty."""
        return {"changed": bool(self.steps), "diff": self.result["diff"], key: self.last.result or nothing}

    @property
    def result(self) -> dict[str, Any]:
        """The module result: the last plan's result, plus `changed` and `diff`."""
        diff = {
            "before": {step.subject: step.before for step in self.steps if step.before is not None},
            "after": {step.subject: step.after for step in self.steps if step.after is not None},
        }
        return {**self.last.result, "changed": bool(self.steps), "diff": self.first.diff or diff}


def converge(
    make: Callable[[], Plan], retry: RetryPolicy, check_mode: bool, phases: Sequence[Phase] = PHASES
) -> Converged:
    """Plan and apply repeatedly until the cloud shows every change. Raises ModuleError.

    Cloud reads are eventually consistent. So no step is applied twice, and only the first plan's problems are fatal at
    once; if a later plan has problems, the loop reads again until the timeout.

    :param make: reads the cloud and returns a new plan
    """
    first = last = make()
    if first.problems:
        raise PlanError(list(dict.fromkeys(first.problems)))
    taken: set[tuple[str, str]] = set()
    deadline = retry.clock() + retry.timeout
    while not check_mode and (left := last.steps_of(phases)):
        known = len(taken)
        is_overtaken = not last.problems and not _apply(left, taken)
        if len(taken) > known:
            deadline = retry.clock() + retry.timeout
        elif retry.clock() > deadline:
            awaited = "others to stop changing" if is_overtaken else "the cloud to show the change of"
            raise WaitError("; ".join(last.problems) or f"{awaited} {left[0].subject}", retry.timeout)
        else:
            retry.sleep(_PAUSE)
        last = make()
    return Converged(first, last, first.steps_of(phases))


def _apply(steps: Iterable[Step], taken: set[tuple[str, str]]) -> bool:
    """Apply the steps that are ready and not yet in `taken`.

    Return False if a concurrent change made the plan stale.
    """
    for step in steps:
        key = step.subject, repr(step.after)
        if step.apply is None or key in taken:
            continue
        try:
            step.apply()
        except ApiError as error:
            if error.kind == "changed":
                return False
            error.subject = error.subject or step.subject
            raise
        taken.add(key)
    return True
