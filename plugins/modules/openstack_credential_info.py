#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: openstack_credential_info
short_description: Read the credential with which nodes in OpenStack fence each other
version_added: "0.2.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - Returns an application credential from C(clouds.yaml) in the form that the nodes need. The result contains the
    secret, so set C(no_log) on the task.
  - Fails if the entry is not an application credential, if no access rules limit it, or if it cannot read one of the
    servers.
extends_documentation_fragment: [cloudvip.ha.openstack, cloudvip.ha.attributes.info]
options:
  servers:
    description: The server ID of each node, by the node's name.
    type: dict
    required: true
  require_access_rules:
    description: Whether to refuse a credential without access rules. Some clouds do not support access rules.
    type: bool
    default: true
  only_named_servers:
    description: Whether to refuse access rules that permit actions on every server. Needs O(require_access_rules).
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: Read the credential for fencing
  cloudvip.ha.openstack_credential_info:
    cloud: web-fencing
    servers:
      web1: 0f3a4c5e-1b2d-4e6f-8a9b-0c1d2e3f4a5b
      web2: 7c1e2d3f-4a5b-4c6d-9e8f-1a2b3c4d5e6f
  no_log: true
  register: fencing
"""

RETURN = r"""
credential:
  description: The application credential, with the URLs and certificates that a node needs to use it.
  returned: success
  type: dict
  contains:
    auth_url:
      description: The URL of Keystone.
      type: str
    endpoint:
      description: The URL of Nova.
      type: str
    id:
      description: The ID of the application credential.
      type: str
    secret:
      description: Its secret.
      type: str
    ca:
      description: The certificates of C(cacert) in C(clouds.yaml). Empty if a node is to trust those of its system.
      type: str
problems:
  description: Why the credential cannot be used.
  returned: failure
  type: list
  elements: str
"""

from pathlib import Path

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._cloud_errors import ModuleError, PlanError, fail_on_error
from ..module_utils._openstack import session
from ..module_utils._openstack.credential import FencingCredential
from ..module_utils._retry import RetryPolicy
from ..module_utils._unexpected import run_module


def main() -> None:
    module = AnsibleModule(
        argument_spec=session.argument_spec(
            servers={"type": "dict", "required": True},
            require_access_rules={"type": "bool", "default": True},
            only_named_servers={"type": "bool", "default": False},
        ),
        supports_check_mode=True,
    )
    with fail_on_error(module):
        try:
            retry = RetryPolicy(module.params["timeout"])
            credential = FencingCredential(session.connection(module), retry, module.params["servers"])
            found = credential.read(module.params["require_access_rules"], module.params["only_named_servers"])
            credential.check(found["endpoint"])
            ca_file = found.pop("ca_file")
            found["ca"] = Path(ca_file).read_text(encoding="utf-8") if ca_file else ""
        except PlanError as error:
            raise PlanError([f"{_name(module)}: {problem}" for problem in error.problems]) from error
        except (ModuleError, OSError) as error:
            # Report the error in `problems`, which the role can show even though no_log hides the task's output.
            raise PlanError([f"{_name(module)}: {error}"]) from error
        module.exit_json(changed=False, credential=found)


def _name(module: AnsibleModule) -> str:
    return f"The cloud {module.params['cloud']!r} of clouds.yaml"


if __name__ == "__main__":
    run_module(main)
