#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: oci_vnic_attachment
short_description: Attach and detach secondary VNICs of instances in OCI
version_added: "0.1.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - Attaches a VNIC to each instance that has none in a subnet, and waits until it is attached. Any VNIC in the subnet
    counts, whatever its name and settings are.
  - A new VNIC gets no public IP. On the instance, its interface is down and has no address.
  - Detaches a VNIC by its name, which deletes it.
  - Does not detach a primary VNIC, or one that has a secondary private IP. The module then fails before it changes
    anything.
  - Reports every problem of every entry at once.
extends_documentation_fragment: [cloudvip.ha.oci, cloudvip.ha.attributes]
options:
  compartment_id:
    description: The OCID of the compartment of the instances.
    type: str
    required: true
  cluster:
    description: The name of a cluster. New VNICs get it as the free-form tag C(cloudvip-cluster).
    type: str
    version_added: "0.3.0"
  attachments:
    description: The VNICs, at most one for each instance and subnet.
    type: list
    elements: dict
    required: true
    suboptions:
      instance_id:
        description: The OCID of the instance, which may be running or stopped.
        type: str
        required: true
      subnet_id:
        description: The OCID of the subnet.
        type: str
        required: true
      display_name:
        description: The name of a new VNIC, and of the VNIC to detach.
        type: str
        required: true
      private_ip:
        description: The primary private IP of a new VNIC. By default, the cloud chooses one.
        type: str
      nsg_ids:
        description: The OCIDs of the network security groups of a new VNIC.
        type: list
        elements: str
      skip_source_dest_check:
        description:
          - Whether a new VNIC can forward packets. For an existing one, use M(cloudvip.ha.oci_vnic).
        type: bool
        default: false
      state:
        description: Whether the instance must have the VNIC.
        type: str
        choices: [present, absent]
        default: present
      label:
        description: The name of the entry in error messages and results. By default, the option's name and index.
        type: str
      vip:
        description:
          - An IPv4 address that the VNIC will carry. If it is not in the subnet, the module fails and attaches
            nothing.
        type: str
notes:
  - The shape of an instance limits its number of VNICs.
seealso:
  - module: cloudvip.ha.oci_vnic_attachment_info
  - module: cloudvip.ha.oci_vnic
"""

EXAMPLES = r"""
- name: Give two routers a VNIC in the subnet of a POD
  cloudvip.ha.oci_vnic_attachment:
    compartment_id: ocid1.compartment.oc1..cccc
    attachments:
      - instance_id: ocid1.instance.oc1.iad.aaaa
        subnet_id: ocid1.subnet.oc1.iad.gggg
        display_name: pod1
        private_ip: 192.0.2.5
        skip_source_dest_check: true
        label: router1 pod1
      - instance_id: ocid1.instance.oc1.iad.bbbb
        subnet_id: ocid1.subnet.oc1.iad.gggg
        display_name: pod1
        private_ip: 192.0.2.6
        skip_source_dest_check: true
        label: router2 pod1

- name: Detach a VNIC
  cloudvip.ha.oci_vnic_attachment:
    compartment_id: ocid1.compartment.oc1..cccc
    attachments:
      - instance_id: ocid1.instance.oc1.iad.aaaa
        subnet_id: ocid1.subnet.oc1.iad.gggg
        display_name: pod1
        state: absent
"""

RETURN = r"""
vnics:
  description: The VNICs with O(attachments[].state=present), by label.
  returned: success
  type: dict
  contains:
    instance_id:
      description: The OCID of the instance.
      type: str
    subnet_id:
      description: The OCID of the subnet.
      type: str
    subnet_cidr:
      description: The IPv4 block of the subnet that the private IP is in.
      type: str
    vnic_id:
      description: The OCID of the VNIC. V(null) in check mode for one that would be attached.
      type: str
    display_name:
      description: Its name.
      type: str
    mac_address:
      description: Its MAC address, in lower case. V(null) in check mode for one that would be attached.
      type: str
    private_ip:
      description: Its primary private IP. V(null) in check mode where the service would choose one.
      type: str
  sample:
    router1 pod1:
      instance_id: ocid1.instance.oc1.iad.aaaa
      subnet_id: ocid1.subnet.oc1.iad.gggg
      subnet_cidr: 192.0.2.0/28
      vnic_id: ocid1.vnic.oc1.iad.eeee
      display_name: pod1
      mac_address: "02:00:17:00:00:01"
      private_ip: 192.0.2.5
"""

from collections.abc import Callable, Iterable, Mapping, Sequence
from functools import partial
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._cloud.steps import Plan, Step, converge
from ..module_utils._cloud_errors import fail_on_error
from ..module_utils._oci import session
from ..module_utils._oci.compute import ComputeApi
from ..module_utils._oci.errors import WaitError
from ..module_utils._oci.network_security_group import foreign_groups
from ..module_utils._oci.records import PER_VNIC
from ..module_utils._oci.vnic_attachment import (
    AttachedVnic,
    VnicAttachment,
    VnicAttachmentRequest,
    check_subnets,
    find,
    obstacle,
    parse,
    result,
)
from ..module_utils._unexpected import run_module


def complete(
    compute: ComputeApi, attachment: VnicAttachment, requests: Iterable[VnicAttachmentRequest]
) -> AttachedVnic:
    """Wait until a VNIC is attached, and return it. On a timeout, raise a WaitError with the request's label."""
    try:
        return compute.attached(attachment)
    except WaitError as error:
        location = attachment.instance_id, attachment.subnet_id
        label = next((r.label for r in requests if (r.instance_id, r.subnet_id) == location), attachment.id)
        raise WaitError(f"the VNIC of {label}", error.seconds) from error


def attached(compute: ComputeApi, compartment_id: str, requests: Sequence[VnicAttachmentRequest]) -> list[AttachedVnic]:
    """Return the VNICs of the instances in the requested subnets."""
    locations = {(r.instance_id, r.subnet_id) for r in requests}
    return [
        complete(compute, attachment, requests)
        for instance_id in dict.fromkeys(r.instance_id for r in requests)
        for attachment in compute.vnic_attachments(compartment_id, instance_id)
        if (instance_id, attachment.subnet_id) in locations
    ]


def plan(
    cloud: session.OciSession,
    compartment_id: str,
    requests: Sequence[VnicAttachmentRequest],
    cidrs: Mapping[str, list[str]],
) -> Plan:
    """Wait for pending attachments, and return the plan that attaches missing VNICs and detaches absent ones."""
    vnics = attached(cloud.compute, compartment_id, requests)
    busy = set()
    before: dict[str, Any] = {}
    after: dict[str, Any] = {}
    todo = Plan(diff={"before": before, "after": after})
    for request in requests:
        label = request.label
        vnic = find(request, vnics)
        shown = {key: getattr(vnic or request, key) for key in ("display_name", "private_ip")}
        if vnic is not None:
            before[label] = shown
        if request.state == "present":
            after[label] = shown
            todo.result[label] = result(request, vnic, cidrs[request.subnet_id])
            if vnic is None:
                todo.problems += foreign_groups(cloud, label, request.nsg_ids, request.subnet_id)
                # OCI can attach VNICs to several instances in parallel, but only one at a time to each instance.
                attach = None if request.instance_id in busy else partial(cloud.compute.attach_vnic, request)
                todo.steps.append(Step(label, None, shown, attach))
                busy.add(request.instance_id)
        elif vnic is not None:
            found = [p for kind in PER_VNIC for p in cloud.network.private_ips_of_vnic(vnic.id, kind)]
            todo.problems += filter(None, [obstacle(request, vnic, [p.address for p in found if not p.is_primary])])
            todo.leftovers.append(Step(label, shown, None, partial(cloud.compute.detach_vnic, vnic)))
    return todo


def main(connect: Callable[[AnsibleModule], session.OciSession] = session.connect) -> None:
    module = AnsibleModule(
        argument_spec=session.argument_spec(
            compartment_id={"type": "str", "required": True},
            cluster={"type": "str"},
            attachments={
                "type": "list",
                "elements": "dict",
                "required": True,
                "options": {
                    "instance_id": {"type": "str", "required": True},
                    "subnet_id": {"type": "str", "required": True},
                    "display_name": {"type": "str", "required": True},
                    "private_ip": {"type": "str"},
                    "nsg_ids": {"type": "list", "elements": "str"},
                    "skip_source_dest_check": {"type": "bool", "default": False},
                    "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
                    "label": {"type": "str"},
                    "vip": {"type": "str"},
                },
            },
        ),
        supports_check_mode=True,
    )
    with fail_on_error(module):
        requests = parse(module.params["attachments"], module.params["cluster"])
        cloud = connect(module)
        compute = cloud.compute
        present = [r for r in requests if r.state == "present"]
        cidrs = {
            subnet_id: compute.subnet_cidrs(subnet_id) for subnet_id in dict.fromkeys(r.subnet_id for r in present)
        }
        check_subnets(present, cidrs)
        make = partial(plan, cloud, module.params["compartment_id"], requests, cidrs)
        module.exit_json(**converge(make, cloud.retry, module.check_mode).result_under("vnics", {}))


if __name__ == "__main__":
    run_module(main)
