#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: oci_cluster
short_description: Run one step of the role oci for a cluster (internal)
version_added: "0.3.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - Internal to the collection. It may change in any release.
  - Plans all objects that a cluster has in OCI, and carries out one phase of that plan.
extends_documentation_fragment: [cloudvip.ha.oci, cloudvip.ha.attributes, cloudvip.ha.attributes.cluster]
"""

EXAMPLES = r"""
- name: Plan the objects of a cluster
  cloudvip.ha.oci_cluster:
    step: plan
    cluster: "{{ described }}"
"""

RETURN = r"""
vips:
  description: The private IPs of the wanted VIPs by address, as M(cloudvip.ha.oci_private_ip) returns them.
  returned: except for V(members) and V(examine)
  type: dict
"""

from collections.abc import Callable

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._cloud import provider
from ..module_utils._cloud.cluster import ClusterSpec
from ..module_utils._cloud_errors import PlanError, fail_on_error
from ..module_utils._oci import session
from ..module_utils._oci.cluster import OciProvider
from ..module_utils._unexpected import run_module


def main(connect: Callable[[AnsibleModule], session.OciSession] = session.connect) -> None:
    module = AnsibleModule(argument_spec=session.argument_spec(**provider.OPTIONS), supports_check_mode=True)
    with fail_on_error(module):
        cluster = ClusterSpec.of(module.params["cluster"])
        tenancy = OciProvider(connect(module), cluster)
        try:
            result = provider.run_step(cluster, tenancy, module.params["step"], module.check_mode)
        except PlanError as error:
            raise PlanError([*error.problems, *tenancy.unreadable_warnings]) from error
        module.exit_json(**result)


if __name__ == "__main__":
    run_module(main)
