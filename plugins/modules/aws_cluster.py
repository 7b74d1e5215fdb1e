#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: aws_cluster
short_description: Run one step of the role aws for a cluster (internal)
version_added: "0.3.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - Internal to the collection. It may change in any release.
extends_documentation_fragment: [cloudvip.ha.aws, cloudvip.ha.attributes, cloudvip.ha.attributes.cluster]
"""

EXAMPLES = r"""
- name: Plan the objects of a cluster
  cloudvip.ha.aws_cluster:
    step: plan
    cluster: "{{ described }}"
"""

RETURN = r"""
objects:
  description: The same as C(vips) of M(cloudvip.ha.aws_vip).
  returned: except for V(members) and V(examine)
  type: dict
statements:
  description: The statements of the IAM policy that the nodes need.
  returned: except for V(members) and V(examine)
  type: list
"""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._aws import session
from ..module_utils._aws.provider import AwsProvider
from ..module_utils._cloud.cluster import ClusterSpec
from ..module_utils._cloud.provider import OPTIONS, run_step
from ..module_utils._cloud_errors import fail_on_error
from ..module_utils._unexpected import run_module


def main() -> None:
    module = AnsibleModule(argument_spec=session.argument_spec(**OPTIONS), supports_check_mode=True)
    with fail_on_error(module):
        cluster = ClusterSpec.of(module.params["cluster"])
        interfaces = (interface for _node, fact in module.params["cluster"]["nodes"] for interface in fact["vnics"])
        files = {interface["vnic_id"]: interface.get("address_files", {}) for interface in interfaces}
        provider = AwsProvider(session.AwsSession(module.params), cluster, files)
        result = run_step(cluster, provider, module.params["step"], module.check_mode)
        for warning in provider.warnings:
            module.warn(warning)
        module.exit_json(**result)


if __name__ == "__main__":
    run_module(main)
