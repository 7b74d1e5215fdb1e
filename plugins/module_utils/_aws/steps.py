# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""Steps that are calls of AWS, and how the public modules carry them out."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from functools import partial
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from .._cloud.steps import PHASES, Plan, Step, settle
from .._cloud_errors import CloudError, reported
from .session import Aws, as_tags

OPTIONS = {
    "cluster": {"type": "str", "required": True},
    "purge": {"type": "bool", "default": True},
    "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
}


class AwsPlan(Plan):
    """A plan that can make its steps."""

    def __init__(self, aws: Aws) -> None:
        super().__init__()
        self.aws = aws

    def adding(self, subject: str, after: Any, action: str, later: tuple[str, ...] = (), **parameters: Any) -> Step:
        """Return a step that makes something. It waits while a parameter is None.

        :param later: the error codes that mean that an earlier step has not taken effect everywhere
        """
        is_ready = None not in parameters.values()
        return Step(subject, None, after, partial(self.aws.call, action, parameters, later) if is_ready else None)

    def removing(self, subject: str, before: Any, action: str, later: tuple[str, ...] = (), **parameters: Any) -> Step:
        """Return a step that removes something. A stale read may have shown what has gone already."""

        def take() -> None:
            try:
                self.aws.call(action, parameters, later)
            except CloudError as error:
                if not error.code.endswith((".NotFound", "NoSuchEntity")):
                    raise

        return Step(subject, before, None, take)

    def tag(self, resource: str, present: Mapping[str, str], wanted: Mapping[str, str]) -> None:
        """Give an object the tags that it lacks."""
        if new := {key: value for key, value in wanted.items() if present.get(key) != value}:
            old = {key: present[key] for key in new if key in present}
            subject = f"the tags {', '.join(new)} of {resource}"
            step = self.adding(subject, new, "ec2:CreateTags", Resources=[resource], Tags=as_tags(new))
            self.steps.append(step._replace(before=old or None, serves=False))

    def mark(self, resource: str, present: Mapping[str, str], key: str, owner: str, origin: str) -> None:
        """Tag an object for something that has no tags itself. `origin` is where a person had it, if it is brought."""
        if present.get(key) != (value := f"{owner} {origin}".strip()):
            # The step is known by its owner alone. A read may show what the run has made before it shows the mark, and
            # the next plan would then mark it as brought.
            tags = as_tags({key: value})
            step = self.adding(f"the tag {key} of {resource}", owner, "ec2:CreateTags", Resources=[resource], Tags=tags)
            self.steps.append(step._replace(before=present.get(key), serves=False))

    def untagging(self, resource: str, present: Mapping[str, str], keys: Iterable[str]) -> list[Step]:
        """Return the step that removes tags. It follows the removal of what they mark, so a run can be repeated."""
        if not (old := {key: present[key] for key in keys if key in present}):
            return []
        subject = f"the tags {', '.join(old)} of {resource}"
        return [self.removing(subject, old, "ec2:DeleteTags", Resources=[resource], Tags=as_tags(old))]


def run(module: AnsibleModule, make: Callable[[Aws], Plan]) -> None:
    """Run a module that has OPTIONS."""
    with reported(module):
        aws = Aws(module.params)
        purges = module.params["purge"] or module.params["state"] == "absent"
        settled = settle(partial(make, aws), aws.patience, module.check_mode, PHASES if purges else PHASES[:-1])
        for note in settled.first.notes:
            module.warn(note)
        leftovers = [] if purges else [step.subject for step in settled.last.leftovers]
        module.exit_json(**settled.result, leftovers=leftovers)
