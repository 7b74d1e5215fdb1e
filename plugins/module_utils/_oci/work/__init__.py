# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""What some modules do, apart from the modules, so that `oci_preview` can do the same in one process."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..._cloud.steps import Plan, Settled, settle
from ..._cloud_errors import reported
from .. import session


@dataclass(frozen=True)
class Task:
    """What a module is asked to do.

    :param connect: opens the session
    :param warn: takes a text for the user
    """

    params: Mapping[str, Any]
    check_mode: bool
    connect: Callable[[], session.Cloud]
    warn: Callable[[str], None]

    def settle(self, cloud: session.Cloud, make: Callable[[], Plan]) -> Settled:
        """Carry plans out, except in check mode, and warn of what they leave alone."""
        settled = settle(make, cloud.patience, self.check_mode)
        for note in settled.first.notes:
            self.warn(note)
        return settled


@dataclass(frozen=True)
class Work:
    """What a module can do.

    :param options: its argument spec, without the options that all OCI modules have
    :param run: does it, and returns what the module returns. Raises ModuleError.
    :param rules: further arguments of AnsibleModule, about options that need or exclude each other
    """

    options: Mapping[str, Any]
    run: Callable[[Task], dict[str, Any]]
    rules: Mapping[str, Any] = field(default_factory=dict)


def main(work: Work, connect: Callable[[AnsibleModule], session.Cloud]) -> None:
    """Run a module."""
    module = AnsibleModule(argument_spec=session.argument_spec(**work.options), supports_check_mode=True, **work.rules)
    with reported(module):
        task = Task(module.params, module.check_mode, lambda: connect(module), module.warn)
        module.exit_json(**work.run(task))
