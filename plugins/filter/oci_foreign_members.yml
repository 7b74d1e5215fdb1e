---
DOCUMENTATION:
  name: oci_foreign_members
  author: The cloudvip authors
  version_added: "0.1.0"
  short_description: List other members that a network security group would lose
  description:
    - Kept for compatibility; the roles do not use it.
    - A cluster's own group contains only the cluster's nodes, so the role removes all other members. If somebody else uses a group of
      that name, its members must stay.
  positional: _input, name
  options:
    _input:
      description: What M(cloudvip.ha.oci_network_security_group) returns as C(diff).
      type: dict
      required: true
    name:
      description: The name of the group.
      type: str
      required: true
EXAMPLES: |
  - name: Refuse the group of other servers
    ansible.builtin.assert:
      that: planned.diff | cloudvip.ha.oci_foreign_members('web') | length == 0
RETURN:
  _value:
    description: The problems. Empty if there are none.
    type: list
    elements: str
