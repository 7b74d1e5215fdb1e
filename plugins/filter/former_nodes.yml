---
DOCUMENTATION:
  name: former_nodes
  author: The cloudvip authors
  version_added: "0.2.0"
  short_description: Return the nodes that a cluster had and the inventory does not have any more
  description:
    - Kept for compatibility; the roles do not use it.
    - Each node keeps the addresses of all nodes of its cluster. A node that another machine replaces counts too.
    - Only for clusters with keepalived. Those with Pacemaker know who is a member.
    - Run the role P(cloudvip.ha.node#role) first, which asks the nodes.
  positional: _input, hostvars
  options:
    _input:
      description: The cluster's nodes that are up, by inventory name.
      type: list
      elements: str
      required: true
    hostvars:
      description: The C(hostvars) of Ansible.
      type: dict
      required: true
    known:
      description: Nodes that are missing for a known reason.
      type: list
      elements: str
      default: []
EXAMPLES: |
  - name: Show which nodes have left
    ansible.builtin.debug:
      msg: "{{ cloudvip_nodes | cloudvip.ha.former_nodes(hostvars) }}"
RETURN:
  _value:
    description: The address of each node.
    type: dict
