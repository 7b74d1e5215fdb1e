#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

DOCUMENTATION = r"""
module: handover_info
short_description: Find out what a node serves, and what is starting or stopping on it (internal)
version_added: "0.2.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - This module is internal to the collection's playbooks, and may change in any release. Needs root.
extends_documentation_fragment: cloudvip.ha.attributes.info
options:
  has_cib:
    description: Whether to read the pending operations from Pacemaker's CIB instead of from systemd.
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: See how far the node has come
  cloudvip.ha.handover_info:
  register: seen
"""

RETURN = r"""
groups:
  description: The VIP groups, as C(cloudvip status --json) has them.
  returned: success
  type: dict
busy:
  description: The groups, services and resources that are starting or stopping on this node, each with its timeout in
    Pacemaker or systemd.
  returned: success
  type: list
  elements: dict
  sample: [{name: service database, operation: stop, timeout: 100s}]
"""

import json
import re
import xml.etree.ElementTree as ET
from typing import Any, Callable, Dict, Iterator, Mapping

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._unexpected import run_module

PROGRAM = "/usr/sbin/cloudvip"
# Pacemaker's default timeout for an operation.
_DEFAULT_TIMEOUT = "20s"
_OPERATIONS = ("start", "stop", "promote", "demote")
_UNIT_STATES = {"activating": "start", "deactivating": "stop"}

# Runs a program and returns its output.
Run = Callable[..., str]


def busy_resources(cib: ET.Element, node: str) -> Iterator[Dict[str, str]]:
    """Yield the pending start, stop, promote and demote operations on a node, with their timeouts, from the CIB."""
    default = cib.find("configuration/op_defaults//nvpair[@name='timeout']")
    default_timeout = None if default is None else default.get("value")
    for resource in cib.iterfind(f"status/node_state[@uname='{node}']//lrm_resource"):
        # Strip the instance number of a clone, as in name:0.
        name = resource.get("id", "").partition(":")[0]
        for begun in resource.iterfind("lrm_rsc_op[@op-status='-1']"):
            operation = begun.get("operation", "")
            own = cib.find(f"configuration//primitive[@id='{name}']/operations/op[@name='{operation}'][@timeout]")
            timeout = default_timeout if own is None else own.get("timeout")
            if operation in _OPERATIONS:
                yield {"name": _inventory_name(name), "operation": operation, "timeout": timeout or _DEFAULT_TIMEOUT}


def _inventory_name(resource: str) -> str:
    """Return the inventory's name for a resource."""
    found = re.fullmatch(r"cloudvip(\.service\.|-)(.+)", resource)
    if not found:
        return f"resource {resource}"
    return f"{'group' if found.group(1) == '-' else 'service'} {found.group(2)}"


def busy_units(groups: Mapping[str, Any], run: Run) -> Iterator[Dict[str, str]]:
    """Yield the services of the VIP groups that systemd is starting or stopping, with their timeouts."""
    for group in groups.values():
        for unit, state in group.get("services", {}).items():
            if state in _UNIT_STATES:
                operation = _UNIT_STATES[state]
                limit = f"--property=Timeout{operation.title()}USec"
                timeout = run("systemctl", "show", "--value", limit, f"{unit}.service")
                yield {"name": f"service {unit}", "operation": operation, "timeout": timeout}


def main() -> None:
    module = AnsibleModule(argument_spec={"has_cib": {"type": "bool", "default": False}}, supports_check_mode=True)

    def run(*argv: str) -> str:
        code, output, error = module.run_command(list(argv), environ_update={"LC_ALL": "C"})
        # `cloudvip status` prints valid output even if its exit status reports a problem.
        if code and not (argv[0] == PROGRAM and output):
            module.fail_json(msg=f"{' '.join(argv)}: {error.strip()}")
        return str(output).strip()

    status = json.loads(run(PROGRAM, "status", "--json"))
    if module.params["has_cib"]:
        busy = busy_resources(ET.fromstring(run("cibadmin", "--query")), run("crm_node", "--name"))
    else:
        busy = busy_units(status["groups"], run)
    module.exit_json(changed=False, groups=status["groups"], busy=list(busy))


if __name__ == "__main__":
    run_module(main)
