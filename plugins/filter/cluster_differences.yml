---
DOCUMENTATION:
  name: cluster_differences
  author: The cloudvip authors
  version_added: "0.1.0"
  short_description: List settings in which the nodes of a cluster differ
  description:
    - Kept for compatibility; the roles do not use it.
    - Some variables must have the same value on all nodes of a cluster. Compares each node with the first one. Each difference names the
      variable, both nodes and what differs.
  positional: _input, hostvars, variables
  options:
    _input:
      description: The cluster's nodes by inventory name.
      type: list
      elements: str
      required: true
    hostvars:
      description: The variables of each node, such as Ansible's C(hostvars).
      type: dict
      required: true
    variables:
      description: The names of the variables.
      type: list
      elements: str
      required: true
EXAMPLES: |
  - name: Refuse nodes that disagree
    ansible.builtin.assert:
      that: problems | length == 0
      fail_msg: "{{ problems | join('; ') }}"
    vars:
      problems: "{{ cloudvip_nodes | cloudvip.ha.cluster_differences(hostvars, ['cloudvip_vips', 'cloudvip_engine']) }}"
RETURN:
  _value:
    description: The differences.
    type: list
    elements: str
