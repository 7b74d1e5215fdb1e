# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""A plan as a list of calls, and how a module carries it out although reads lag behind changes."""

from __future__ import annotations

import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import Any, NamedTuple

from ansible.module_utils.basic import AnsibleModule

from .._cloud_errors import CloudError, PlanError, WaitError, reported
from .session import Aws, as_tags

CLUSTER_TAG = "cloudvip-cluster"
_PAUSE = 0.5


class Step(NamedTuple):
    """One call.

    :param subject: what it changes, for the diff
    :param is_ready: whether it can be made now; otherwise a later plan has it again
    :param later: the error codes that mean that an earlier step has not taken effect everywhere
    """

    subject: str
    before: Any
    after: Any
    action: str
    parameters: Mapping[str, Any]
    is_ready: bool = True
    later: tuple[str, ...] = ()


@dataclass
class Plan:
    """What a module has to do, and what it returns.

    :param leftovers: the steps that remove what is not wanted any more
    """

    steps: list[Step] = field(default_factory=list)
    leftovers: list[Step] = field(default_factory=list)
    problems: list[str] = field(default_factory=list)
    result: dict[str, Any] = field(default_factory=dict)

    def tag(self, resource: str, present: Mapping[str, str], wanted: Mapping[str, str], is_ready: bool = True) -> None:
        """Give an object the tags that it lacks."""
        if new := {key: value for key, value in wanted.items() if present.get(key) != value}:
            old = {key: present[key] for key in new if key in present}
            parameters = {"Resources": [resource], "Tags": as_tags(new)}
            subject = f"tags {', '.join(new)} of {resource}"
            self.steps.append(Step(subject, old or None, new, "ec2:CreateTags", parameters, is_ready))

    def untag(self, resource: str, key: str, value: str) -> None:
        """Remove a tag. It has to follow the removal of what it marks, so that an interrupted run can be repeated."""
        parameters = {"Resources": [resource], "Tags": as_tags({key: value})}
        self.leftovers.append(Step(f"tag {key} of {resource}", value, None, "ec2:DeleteTags", parameters))


def settle(aws: Aws, make: Callable[[], Plan], purge: bool, check_mode: bool) -> dict[str, Any]:
    """Carry out plans until a read shows every change, and return the module's result. No step is taken twice."""

    def steps_of(plan: Plan) -> list[Step]:
        return plan.steps + plan.leftovers * purge

    first = latest = make()
    if first.problems:
        raise PlanError(list(dict.fromkeys(first.problems)))
    taken: set[str] = set()
    deadline = time.monotonic() + aws.timeout
    while not check_mode and (steps := steps_of(latest)):
        due = [step for step in steps if step.is_ready and repr(step[3:5]) not in taken and not latest.problems]
        for step in due:
            _take(aws, step)
            taken.add(repr(step[3:5]))
            deadline = time.monotonic() + aws.timeout
        if not due and time.monotonic() > deadline:
            raise WaitError("; ".join(latest.problems) or f"AWS to show the change of {steps[0].subject}", aws.timeout)
        time.sleep(0 if due else _PAUSE)
        latest = make()
    steps = steps_of(first)
    return {
        **latest.result,
        "changed": bool(steps),
        "diff": {
            "before": {step.subject: step.before for step in steps if step.before is not None},
            "after": {step.subject: step.after for step in steps if step.after is not None},
        },
        "leftovers": [step.subject for step in latest.leftovers if not purge],
    }


def _take(aws: Aws, step: Step) -> None:
    try:
        aws.call(step.action, step.parameters, step.later)
    except CloudError as error:
        error.subject = step.subject
        raise


def run(module: AnsibleModule, plan: Callable[[Aws], Plan]) -> None:
    """Run a module that has the options `purge` and `state`."""
    with reported(module):
        aws = Aws(module.params)
        purge = module.params["purge"] or module.params["state"] == "absent"
        module.exit_json(**settle(aws, lambda: plan(aws), purge, module.check_mode))


OPTIONS = {
    "cluster": {"type": "str", "required": True},
    "purge": {"type": "bool", "default": True},
    "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
}
