# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Build plan steps from AWS API calls, and apply a plan for the public `aws_*` modules."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from functools import partial
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from .._cloud.steps import PHASES, Plan, Step, converge
from .._cloud_errors import ApiError, fail_on_error
from .session import AwsSession, as_tags

OPTIONS = {
    "cluster": {"type": "str", "required": True},
    "purge": {"type": "bool", "default": True},
    "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
}


class AwsPlan(Plan):
    """A Plan with helper methods that build steps from AWS API calls."""

    def __init__(self, aws: AwsSession) -> None:
        super().__init__()
        self.aws = aws

    def create_step(
        self, subject: str, after: Any, action: str, retry_codes: tuple[str, ...] = (), **parameters: Any
    ) -> Step:
        """Return a step that creates or sets something. The step is deferred to a later plan if a parameter is None.

        :param retry_codes: error codes to retry, because they mean that an earlier change has not propagated yet
        """
        is_ready = None not in parameters.values()
        return Step(subject, None, after, partial(self.aws.call, action, parameters, retry_codes) if is_ready else None)

    def delete_step(
        self, subject: str, before: Any, action: str, retry_codes: tuple[str, ...] = (), **parameters: Any
    ) -> Step:
        """Return a step that removes something. It ignores "not found", since the plan may come from a stale read."""

        def apply() -> None:
            try:
                self.aws.call(action, parameters, retry_codes)
            except ApiError as error:
                if not error.code.endswith((".NotFound", "NoSuchEntity")):
                    raise

        return Step(subject, before, None, apply)

    def tag(self, resource: str, present: Mapping[str, str], wanted: Mapping[str, str]) -> None:
        """Add a step that sets the `wanted` tags which the resource lacks or has with another value."""
        if new := {key: value for key, value in wanted.items() if present.get(key) != value}:
            old = {key: present[key] for key in new if key in present}
            subject = f"the tags {', '.join(new)} of {resource}"
            step = self.create_step(subject, new, "ec2:CreateTags", Resources=[resource], Tags=as_tags(new))
            self.steps.append(step._replace(before=old or None, affects_service=False))

    def mark_steps(self, resource: str, present: Mapping[str, str], key: str, owner: str, origin: str) -> list[Step]:
        """Return the step that tags `resource` with the owner of a route or an address, which cannot be tagged itself.

        `origin` is the interface that originally had the route or address, if the user brought it.
        """
        if present.get(key) == (value := f"{owner} {origin}".strip()):
            return []
        # Identify the step by the owner only, not the origin, so that it runs once. A read may show a new object
        # before its tag, and the next plan would otherwise retag the object as brought by the user.
        tags = as_tags({key: value})
        step = self.create_step(
            f"the tag {key} of {resource}", owner, "ec2:CreateTags", Resources=[resource], Tags=tags
        )
        return [step._replace(before=present.get(key), affects_service=False)]

    def untag_steps(self, resource: str, present: Mapping[str, str], keys: Iterable[str]) -> list[Step]:
        """Return the step that removes these tags, if any is present.

        Add it after the step that removes the object which the tags record, so that an interrupted run can be resumed.
        """
        if not (old := {key: present[key] for key in keys if key in present}):
            return []
        subject = f"the tags {', '.join(old)} of {resource}"
        return [self.delete_step(subject, old, "ec2:DeleteTags", Resources=[resource], Tags=as_tags(old))]


def run(module: AnsibleModule, make: Callable[[AwsSession], Plan]) -> None:
    """Apply the plans from `make` for a module whose argument spec includes OPTIONS, and exit with the result."""
    with fail_on_error(module):
        aws = AwsSession(module.params)
        purges = module.params["purge"] or module.params["state"] == "absent"
        converged = converge(partial(make, aws), aws.retry, module.check_mode, PHASES if purges else PHASES[:-1])
        for note in converged.first.notes:
            module.warn(note)
        leftovers = [] if purges else [step.subject for step in converged.last.leftovers]
        module.exit_json(**converged.result, leftovers=leftovers)
