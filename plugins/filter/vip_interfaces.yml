---
DOCUMENTATION:
  name: vip_interfaces
  author: The cloudvip authors (!UNKNOWN)
  version_added: "0.2.0"
  short_description: List the interfaces on which a node can have VIPs
  description:
    - Reads the interfaces from the model. In check mode, those of new PODs are missing.
  positional: _input, node
  options:
    _input:
      description: The cluster's model, which the role P(cloudvip.ha.node#role) builds.
      type: dict
      required: true
    node:
      description: The node's name.
      type: str
      required: true
EXAMPLES: |
  - name: Show where this node can have VIPs
    ansible.builtin.debug:
      msg: "{{ cloudvip_model | cloudvip.ha.vip_interfaces(node=inventory_hostname) }}"
RETURN:
  _value:
    description: Names of Linux interfaces, sorted.
    type: list
    elements: str
