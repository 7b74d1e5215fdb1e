#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: oci_private_ip
short_description: Reserve and remove the floating private IPs of a cluster in OCI
version_added: "0.1.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - Creates or deletes private IP objects with the lifetime C(RESERVED) at the given addresses.
  - IPv4 addresses are private IPs in OCI, IPv6 addresses are IPv6 objects; this module treats them alike.
  - The cluster decides which VNIC has an address. The module assigns a new object to no VNIC, and leaves an existing
    one on its VNIC. It never moves an address, unless O(private_ips[].vnic_id) asks for it.
  - If an address already has a private IP, the module uses it and keeps its OCID. It must be a secondary private IP,
    and either unassigned or on one of the cluster's VNICs. Otherwise the module fails and changes nothing.
  - Some regions cannot reserve private IPs. There, a new object is C(EPHEMERAL) and on the first of
    O(private_ips[].vnic_ids).
  - Reports every problem of every entry at once, before it changes anything.
extends_documentation_fragment: [cloudvip.ha.oci, cloudvip.ha.attributes]
options:
  cluster:
    description:
      - The name of the cluster that uses the addresses. New objects get it as the free-form tag C(cloudvip-cluster).
      - Only objects with that tag are deleted. Objects that existed before get the tag C(cloudvip-brought), and are
        kept.
      - If an object has the tag of another cluster, the module fails and does not change it.
    type: str
  private_ips:
    description: The addresses, each at most once.
    type: list
    elements: dict
    required: true
    suboptions:
      address:
        description: The IPv4 or IPv6 address.
        type: str
        required: true
      vnic_ids:
        description: The OCIDs of the cluster's VNICs in the subnet of the address. One of them will have the address.
        type: list
        elements: str
        default: []
      subnet_id:
        description:
          - The OCID of the subnet of the address. By default, the subnet of the first of O(private_ips[].vnic_ids).
          - With it, an address can be reserved before the cluster has VNICs in the subnet. A new VNIC then cannot get
            it as its primary address.
        type: str
      state:
        description:
          - Whether the object must exist.
          - V(absent) unassigns and deletes it, unless a route rule or a public IP still refers to it.
        type: str
        choices: [present, absent]
        default: present
      vnic_id:
        description:
          - One of O(private_ips[].vnic_ids), to which the module assigns the object.
          - Without this option, the object stays where it is. With it, the module fails if the object is on another
            VNIC, unless O(private_ips[].allow_reassociation) is set.
        type: str
      allow_reassociation:
        description:
          - Whether O(private_ips[].vnic_id) may move the object from another VNIC.
          - Do not use it on a running cluster, which would move the object back.
        type: bool
        default: false
      delete_in_use:
        description:
          - Whether V(absent) also deletes an object to which something refers. Its route rules then drop their
            packets, and its reserved public IP becomes unassigned.
          - By default, the module first looks for references in the VCN's route tables in the subnet's compartment,
            and for a public IP. It fails if it finds one. In check mode it only warns, because an earlier task may
            remove the reference in a real run.
        type: bool
        default: false
      display_name:
        description: The name of the object. By default, an existing object keeps its name.
        type: str
      tags:
        description: Free-form tags to set. The object keeps its other tags.
        type: dict
      defined_tags:
        description: Defined tags to set, by namespace and key. The object keeps its others.
        type: dict
        version_added: "0.3.0"
      label:
        description: The name of the entry in error messages. By default, the option's name and index.
        type: str
notes:
  - A VNIC holds at most 65 IPv4 addresses, including its primary one, and 32 IPv6 addresses. The module fails if more
    entries than that name the same VNIC.
  - Without the permission C(PUBLIC_IP_READ), the cloud answers as if a private IP had no public IP. With
    O(private_ips[].state=absent), the module then cannot notice the public IP.
seealso:
  - module: cloudvip.ha.oci_private_ip_info
  - module: cloudvip.ha.oci_public_ip
"""

EXAMPLES = r"""
- name: Reserve the addresses of a cluster
  cloudvip.ha.oci_private_ip:
    private_ips:
      - address: 192.0.2.50
        display_name: web
        vnic_ids: [ocid1.vnic.oc1.iad.aaaa, ocid1.vnic.oc1.iad.bbbb]
      - address: 2001:db8::50
        display_name: web
        vnic_ids: [ocid1.vnic.oc1.iad.aaaa, ocid1.vnic.oc1.iad.bbbb]
      - address: 192.0.2.51
        state: absent
        vnic_ids: [ocid1.vnic.oc1.iad.aaaa, ocid1.vnic.oc1.iad.bbbb]

- name: Put a new address on a VNIC
  cloudvip.ha.oci_private_ip:
    private_ips:
      - address: 192.0.2.52
        vnic_ids: [ocid1.vnic.oc1.iad.aaaa, ocid1.vnic.oc1.iad.bbbb]
        vnic_id: ocid1.vnic.oc1.iad.aaaa
"""

RETURN = r"""
private_ips:
  description: The objects with O(private_ips[].state=present), by address.
  returned: success
  type: dict
  contains:
    id:
      description: The object's OCID. V(null) in check mode for one that would be created.
      type: str
    subnet_id:
      description: The OCID of its subnet.
      type: str
    compartment_id:
      description: The OCID of its compartment, which is also that of its subnet.
      type: str
    vnic_id:
      description: The OCID of the VNIC that it is on. V(null) for one that is not assigned.
      type: str
    is_primary:
      description: Whether it is the primary private IP of its VNIC, which it never is here.
      type: bool
    lifetime:
      description: Its lifetime. C(EPHEMERAL) in regions that cannot reserve private IPs.
      type: str
    display_name:
      description: Its name. V(null) in check mode for one that would be created without a name.
      type: str
    tags:
      description: Its free-form tags.
      type: dict
  sample:
    192.0.2.50:
      id: ocid1.privateip.oc1.iad.ffff
      subnet_id: ocid1.subnet.oc1.iad.gggg
      compartment_id: ocid1.compartment.oc1..cccc
      vnic_id: ocid1.vnic.oc1.iad.aaaa
      is_primary: false
      lifetime: RESERVED
      display_name: web
      tags: {}
unlisted:
  description:
    - The objects, by address, that were made for O(cluster) in the same subnets, and are not in O(private_ips). They
      have the keys of RV(private_ips).
  returned: success
  type: dict
  sample: {}
"""


from collections.abc import Callable
from dataclasses import replace
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._cloud.steps import Plan, converge
from ..module_utils._cloud_errors import fail_on_error
from ..module_utils._oci import session
from ..module_utils._oci.network import in_subnets, references
from ..module_utils._oci.private_ip import is_deleted, is_used_by_others, parse, plan, unlisted
from ..module_utils._oci.records import family
from ..module_utils._unexpected import run_module

_OPTIONS = {
    "address": {"type": "str", "required": True},
    "vnic_ids": {"type": "list", "elements": "str", "default": []},
    "subnet_id": {"type": "str"},
    "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
    "vnic_id": {"type": "str"},
    "allow_reassociation": {"type": "bool", "default": False},
    "delete_in_use": {"type": "bool", "default": False},
    "display_name": {"type": "str"},
    "tags": {"type": "dict"},
    "defined_tags": {"type": "dict"},
    "label": {"type": "str"},
}


def run(module: AnsibleModule, connect: Callable[[AnsibleModule], session.OciSession]) -> dict[str, Any]:
    """Reserve, change and delete private IPs."""
    cluster = module.params["cluster"]
    given = parse(module.params["private_ips"], cluster)
    cloud = connect(module)
    network = cloud.network
    vnics = {v: network.vnic(v).subnet_id for v in dict.fromkeys(r.vnic_ids[0] for r in given if r.subnet_id is None)}
    requests = {r.address: replace(r, subnet_id=r.subnet_id or vnics[r.vnic_ids[0]]) for r in given}
    by_subnet: dict[str, list[str]] = {}
    for request in requests.values():
        by_subnet.setdefault(str(request.subnet_id), []).append(request.address)

    def make() -> Plan:
        current = [
            p
            for s, addresses in by_subnet.items()
            for p in in_subnets(network, [s], dict.fromkeys(map(family, addresses)), addresses)
        ]
        found = [(requests[p.address], p) for p in current if p.address in by_subnet.get(p.subnet_id, ())]
        users = references(network, [p for r, p in found if is_deleted(r, p) and not r.delete_in_use])
        # Only warn in check mode: in a real run, an earlier task may remove these references first.
        if module.check_mode:
            for key, referring in users.items():
                texts = ", ".join(reference.text for reference in referring)
                module.warn(f"{key} can only be deleted once these references are removed: {texts}")
        holders = cloud.compute.instance_names(p.vnic_id for r, p in found if is_used_by_others(r, p))
        todo = plan(network, list(requests.values()), current, {} if module.check_mode else users, holders)
        if module.check_mode:
            new = [shown for shown in todo.result.values() if not shown["id"]]
            subnets = {key: network.subnet(key) for key in dict.fromkeys(shown["subnet_id"] for shown in new)}
            for shown in new:
                shown["compartment_id"] = subnets[shown["subnet_id"]].compartment_id
        others = {p.address: p.shown() for p in unlisted(cluster, requests, current)}
        return replace(todo, result={"private_ips": todo.result, "unlisted": others})

    return converge(make, cloud.retry, module.check_mode).result


def main(connect: Callable[[AnsibleModule], session.OciSession] = session.connect) -> None:
    module = AnsibleModule(
        argument_spec=session.argument_spec(
            cluster={"type": "str"},
            private_ips={"type": "list", "elements": "dict", "required": True, "options": _OPTIONS},
        ),
        supports_check_mode=True,
    )
    with fail_on_error(module):
        module.exit_json(**run(module, connect))


if __name__ == "__main__":
    run_module(main)
