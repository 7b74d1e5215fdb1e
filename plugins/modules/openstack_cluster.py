#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: openstack_cluster
short_description: Run one step of the role openstack for a cluster (internal)
version_added: "0.3.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - Internal to the collection. It may change in any release.
extends_documentation_fragment: [cloudvip.ha.openstack, cloudvip.ha.attributes, cloudvip.ha.attributes.cluster]
options:
  diagnose:
    description: Whether to skip the step, and only report what is missing on the nodes' ports. O(cluster) may then
      contain only some of the nodes.
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: Plan the objects of a cluster
  cloudvip.ha.openstack_cluster:
    step: plan
    cluster: "{{ described }}"
"""

RETURN = r"""
vips:
  description: The VIPs' ports, as M(cloudvip.ha.openstack_vip) returns them.
  returned: except for V(members), V(examine) and with O(diagnose)
  type: dict
notices:
  description: Warnings about distributed routers.
  returned: except for V(members) and V(examine)
  type: list
"""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._cloud.cluster import ClusterSpec
from ..module_utils._cloud.provider import OPTIONS, run_step
from ..module_utils._cloud_errors import fail_on_error
from ..module_utils._openstack import session
from ..module_utils._openstack.provider import OpenStackProvider
from ..module_utils._unexpected import run_module


def main() -> None:
    options = session.argument_spec(**OPTIONS, diagnose={"type": "bool", "default": False})
    module = AnsibleModule(argument_spec=options, supports_check_mode=True)
    with fail_on_error(module):
        provider = OpenStackProvider(session.connect(module), ClusterSpec.of(module.params["cluster"]))
        if module.params["diagnose"]:
            module.exit_json(changed=False, **provider.missing_on_ports())
        module.exit_json(**run_step(provider.cluster, provider, module.params["step"], module.check_mode))


if __name__ == "__main__":
    run_module(main)
