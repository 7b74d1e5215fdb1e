# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""The logic of several OCI modules, kept outside the module files so that `oci_preview` can run it in one process."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..._cloud.steps import Converged, Plan, converge
from ..._cloud_errors import fail_on_error
from .. import session


@dataclass(frozen=True)
class ModuleCall:
    """One invocation of a module: its parameters, check mode and callbacks.

    :param connect: returns the API clients
    :param warn: shows a warning to the user
    """

    params: Mapping[str, Any]
    check_mode: bool
    connect: Callable[[], session.OciSession]
    warn: Callable[[str], None]

    def converge(self, cloud: session.OciSession, make: Callable[[], Plan]) -> Converged:
        """Plan and apply until done (only plan in check mode), and show the first plan's notes as warnings."""
        converged = converge(make, cloud.retry, self.check_mode)
        for note in converged.first.notes:
            self.warn(note)
        return converged


@dataclass(frozen=True)
class ModuleDefinition:
    """The definition of a module: its options and its implementation.

    :param options: the module's argument spec, without the options that all OCI modules share
    :param run: the implementation, which returns the module's result or raises ModuleError
    :param rules: extra arguments for AnsibleModule, such as `mutually_exclusive` and `required_if`
    """

    options: Mapping[str, Any]
    run: Callable[[ModuleCall], dict[str, Any]]
    rules: Mapping[str, Any] = field(default_factory=dict)


def main(definition: ModuleDefinition, connect: Callable[[AnsibleModule], session.OciSession]) -> None:
    """Run `definition` as an Ansible module, and exit with its result."""
    module = AnsibleModule(
        argument_spec=session.argument_spec(**definition.options), supports_check_mode=True, **definition.rules
    )
    with fail_on_error(module):
        call = ModuleCall(module.params, module.check_mode, lambda: connect(module), module.warn)
        module.exit_json(**definition.run(call))
