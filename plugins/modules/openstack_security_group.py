#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: openstack_security_group
short_description: Manage the security group for traffic between a cluster's nodes in OpenStack
version_added: "0.2.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - Creates, changes and deletes a security group, with its rules and the ports of the nodes in it.
  - A packet passes if a rule of one of the port's groups allows it. So this group can only add to what the others
    allow.
  - The group gets the tag C(cloudvip-cluster=) with O(cluster). If a group has this name and not the tag, the module
    fails and does not change it.
  - In a group that somebody else has made, all ports must be in O(ports). Otherwise the module fails, because other
    servers would lose what the group allows.
  - Adds what is missing first, and then removes what is not wanted.
  - Reports every problem of every entry at once, before it changes anything.
extends_documentation_fragment:
  [cloudvip.ha.openstack, cloudvip.ha.openstack.ports, cloudvip.ha.security_group, cloudvip.ha.attributes]
options:
  name:
    description: The name of the group.
    type: str
    required: true
  cluster:
    description: The name of the cluster to which the group belongs.
    type: str
    required: true
  state:
    description:
      - Whether the group must exist.
      - V(absent) first takes all ports out of the group. A group that somebody else has made stays, and only loses the
        ports that the module has put there and the rules for the traffic of a cluster.
    type: str
    choices: [present, absent]
    default: present
  rules:
    description:
      - The rules of the group. Unless O(purge_rules=false), the module removes all others, also those for outgoing
        packets that Neutron gives to each new group.
      - Without this option, an existing group keeps its rules, and a new one has none.
      - V(self) covers only the IPv4 addresses of the group's ports. A description does not distinguish rules.
  ports:
    description:
      - The ports of all nodes in the group. The module takes all others out of it.
      - The group is in the project of these ports. Without this option, it is in the project of the credentials.
      - The ports get the tag C(cloudvip-member-of=) with the ID of the group.
      - The ports stay in their other groups. A port without port security needs no group, and can have none.
      - Without this option, an existing group keeps its ports.
seealso:
  - module: cloudvip.ha.openstack_address_pair
"""

EXAMPLES = r"""
- name: Let the nodes of a cluster talk to each other
  cloudvip.ha.openstack_security_group:
    cloud: production
    name: web-peers
    cluster: web
    rules:
      - {direction: ingress, protocol: udp, peer: self, ports: 5405-5412, description: Corosync}
      - {direction: egress, protocol: udp, peer: self, ports: 5405-5412, description: Corosync}
    ports:
      - {instance_id: 5f0c6a52-3c3e-4b0c-9d0e-7e1b7a3c1a01, address: 192.0.2.11}
      - {instance_id: 5f0c6a52-3c3e-4b0c-9d0e-7e1b7a3c1a02, address: 192.0.2.12}

- name: Delete the group
  cloudvip.ha.openstack_security_group:
    name: web-peers
    cluster: web
    state: absent
"""

RETURN = r"""
security_group:
  description: The group. V(null) when there is none.
  returned: success
  type: dict
  contains:
    id:
      description: Its ID. V(null) in check mode for a group that would be created.
      type: str
    name:
      description: Its name.
      type: str
    rules:
      description: The group's rules, in the format of O(rules).
      type: list
      elements: dict
    port_ids:
      description: The IDs of the ports in it.
      type: list
      elements: str
  sample:
    id: 2c8e0a5d-0c83-4c6e-9d59-6f8e2f4f7b50
    name: web-peers
    rules:
      - {direction: ingress, protocol: udp, peer: self, ports: 5405-5412, description: Corosync}
      - {direction: egress, protocol: udp, peer: self, ports: 5405-5412, description: Corosync}
    port_ids: [3f1c2b7e-6f0a-4f57-9d4a-2f4bb1f7a640, 3f1c2b7e-6f0a-4f57-9d4a-2f4bb1f7a641]
joined:
  description: The members of O(ports) that were not in the group before, by their ID.
  returned: success
  type: dict
  contains:
    instance_id:
      description: The UUID of the server.
      type: str
    addresses:
      description: The port's own addresses.
      type: list
      elements: str
  sample:
    3f1c2b7e-6f0a-4f57-9d4a-2f4bb1f7a641:
      instance_id: 5f0c6a52-3c3e-4b0c-9d0e-7e1b7a3c1a02
      addresses: [192.0.2.12]
"""

from collections.abc import Callable, Sequence
from dataclasses import replace

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._cloud.security_group import SecurityGroupRequest, shown
from ..module_utils._cloud.steps import Plan, converge
from ..module_utils._cloud_errors import fail_on_error
from ..module_utils._openstack import session
from ..module_utils._openstack.neutron import Neutron
from ..module_utils._openstack.port import NodePort, parse_nodes
from ..module_utils._openstack.security_group import MAX_RULES, NeutronSecurityGroups
from ..module_utils._security_rules import OPTIONS
from ..module_utils._unexpected import run_module


def read(neutron: Neutron, request: SecurityGroupRequest, nodes: Sequence[NodePort]) -> Plan:
    """Read the security group and its ports from Neutron, and plan the requested changes. Raises PlanError."""
    ports = {port.id: port for port in neutron.node_ports(nodes).find_each(nodes)}
    if request.members is not None:
        request = replace(request, members=[key for key, port in ports.items() if port.port_security])
    # A security group must be in the project of its ports, which may differ from an administrator's own project.
    project_id = next((port.project_id for port in ports.values()), neutron.project_id)
    found = neutron.security_groups(name=request.name, project_id=project_id)
    members = [port for group in found for port in neutron.ports(security_groups=[group.id])]
    groups = NeutronSecurityGroups(neutron, project_id, found, [*ports.values(), *members])
    group = next(iter(groups.chosen(request)), None)
    is_made = bool(group and group.mark and group.mark.is_made)
    plan = groups.plan(replace(request, evicts=is_made))
    others = {*group.members} - {*group.joined, *ports} if group and not is_made else ()
    if others and request.is_wanted and request.members is not None:
        plan.problems.append(
            f"name = {request.name!r}: expected a group for this cluster alone; somebody else has made it, and it has "
            f"the ports {', '.join(sorted(others))}. Set a name that no group has, and a group is created"
        )
    made = plan.result
    after = shown(plan.result["rules"], plan.result["members"], "port_ids") if plan.result else {}
    plan.diff = {"before": shown(group.rules.values(), group.members, "port_ids") if group else {}, "after": after}
    plan.result = {
        "security_group": {"id": made["id"], "name": made["name"], **after} if made else None,
        "joined": {
            key: {"instance_id": ports[key].device_id, "addresses": list(ports[key].addresses)}
            for key in made.get("joining", ())
        },
    }
    return plan


def main(connect: Callable[[AnsibleModule], Neutron] = session.connect) -> None:
    module = AnsibleModule(
        argument_spec=session.argument_spec(
            name={"type": "str", "required": True},
            cluster={"type": "str", "required": True},
            state={"type": "str", "choices": ["present", "absent"], "default": "present"},
            rules={"type": "list", "elements": "dict", "options": OPTIONS},
            purge_rules={"type": "bool", "default": True},
            ports={"type": "list", "elements": "dict", "options": session.NODE_PORT},
        ),
        supports_check_mode=True,
    )
    params = module.params
    with fail_on_error(module):
        members = None if params["ports"] is None else ()
        request = SecurityGroupRequest.of(params, members, MAX_RULES)
        nodes = parse_nodes(params["ports"] or ())
        neutron = connect(module)
        converged = converge(lambda: read(neutron, request, nodes), neutron.retry, module.check_mode)
        session.finish(module, converged, joined=converged.first.result["joined"])


if __name__ == "__main__":
    run_module(main)
