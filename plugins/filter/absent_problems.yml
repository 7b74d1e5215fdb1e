---
DOCUMENTATION:
  name: absent_problems
  author: The cloudvip authors
  version_added: "0.2.0"
  short_description: List what is wrong with the list of a cluster's absent nodes
  description:
    - Kept for compatibility; the roles do not use it.
    - Refuses names that no cluster of the inventory has, and a list that leaves no node.
  positional: _input, absent, groups
  options:
    _input:
      description: The cluster's nodes by inventory name.
      type: list
      elements: str
      required: true
    absent:
      description: The nodes that are down, of this cluster or another one.
      type: list
      elements: str
      required: true
    groups:
      description: The C(groups) of the inventory.
      type: dict
      required: true
    root:
      description: The group that contains all clusters.
      type: str
      default: cloudvip
EXAMPLES: |
  - name: Refuse a mistaken list
    ansible.builtin.assert:
      that: cloudvip_nodes | cloudvip.ha.absent_problems(['vr2'], groups) | length == 0
RETURN:
  _value:
    description: The problems.
    type: list
    elements: str
