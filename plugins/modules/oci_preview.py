#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
from __future__ import annotations

DOCUMENTATION = r"""
module: oci_preview
short_description: Find out in one call what several modules would change in OCI
version_added: "0.2.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - Runs other modules of this collection in check mode, one after the other, and changes nothing.
  - Each module spends most of its time on loading Oracle's SDK. This one loads it once.
extends_documentation_fragment: [cloudvip.ha.oci, cloudvip.ha.attributes]
options:
  modules:
    description:
      - The options of each module, by its name. The modules are M(cloudvip.ha.oci_dynamic_group),
        M(cloudvip.ha.oci_vnic), M(cloudvip.ha.oci_private_ip), M(cloudvip.ha.oci_network_security_group),
        M(cloudvip.ha.oci_policy_info) and M(cloudvip.ha.oci_private_ip_info).
      - The options for the connection are those of this module.
    type: dict
    required: true
"""

EXAMPLES = r"""
- name: See whether a cluster has what it needs
  cloudvip.ha.oci_preview:
    modules:
      oci_private_ip:
        private_ips:
          - address: 192.0.2.50
            vnic_ids: [ocid1.vnic.oc1.iad.aaaa, ocid1.vnic.oc1.iad.bbbb]
      oci_dynamic_group:
        name: cloudvip-web
        instance_ids: [ocid1.instance.oc1.iad.aaaa, ocid1.instance.oc1.iad.bbbb]
  register: preview

- name: Reserve the address if it is not reserved yet
  cloudvip.ha.oci_private_ip:
    private_ips:
      - address: 192.0.2.50
        vnic_ids: [ocid1.vnic.oc1.iad.aaaa, ocid1.vnic.oc1.iad.bbbb]
  when: preview.previews.oci_private_ip.changed
"""

RETURN = r"""
previews:
  description: What each module would return in check mode, by its name.
  returned: success
  type: dict
  sample: {oci_vnic: {changed: false, diff: {before: {}, after: {}}, vnics: {}}}
"""

from collections.abc import Callable
from functools import cache

from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator

from ..module_utils._cloud_errors import fail_on_error
from ..module_utils._oci import session
from ..module_utils._oci.errors import PlanError
from ..module_utils._oci.work import (
    ModuleCall,
    dynamic_group,
    network_security_group,
    policy_info,
    private_ip,
    private_ip_info,
    vnic,
)
from ..module_utils._unexpected import run_module

DEFINITIONS = {
    "oci_dynamic_group": dynamic_group.DEFINITION,
    "oci_vnic": vnic.DEFINITION,
    "oci_private_ip": private_ip.DEFINITION,
    "oci_network_security_group": network_security_group.DEFINITION,
    "oci_policy_info": policy_info.DEFINITION,
    "oci_private_ip_info": private_ip_info.DEFINITION,
}


def main(connect: Callable[[AnsibleModule], session.OciSession] = session.connect) -> None:
    module = AnsibleModule(
        argument_spec=session.argument_spec(modules={"type": "dict", "required": True}), supports_check_mode=True
    )

    @cache
    def cloud() -> session.OciSession:
        opened = connect(module)
        # Cache the VNICs: several previews read the same ones, and a preview changes nothing.
        opened.network.vnic = cache(opened.network.vnic)  # type: ignore[method-assign]
        return opened

    with fail_on_error(module):
        problems, tasks = [], {}
        for name, options in module.params["modules"].items():
            if name not in DEFINITIONS:
                problems.append(f"modules.{name}: expected one of {', '.join(DEFINITIONS)}")
                continue
            checked = ArgumentSpecValidator(DEFINITIONS[name].options, **DEFINITIONS[name].rules).validate(
                options or {}
            )
            problems += [f"modules.{name}: {text}" for text in checked.error_messages]
            tasks[name] = ModuleCall(checked.validated_parameters, True, cloud, module.warn)
        if problems:
            raise PlanError(problems)
        module.exit_json(changed=False, previews={name: DEFINITIONS[name].run(task) for name, task in tasks.items()})


if __name__ == "__main__":
    run_module(main)
