---
DOCUMENTATION:
  name: unit_problems
  author: The cloudvip authors
  version_added: "0.2.0"
  short_description: Say why services cannot follow a VIP group to a node
  description:
    - Kept for compatibility; the roles do not use it.
    - Finds units that a node lacks, that end at once, or that only stand for other units.
  positional: _input, node, model
  options:
    _input:
      description: The output of C(systemctl show) for the services' units on the node.
      type: str
      required: true
    node:
      description: The name of the node, for the messages.
      type: str
      required: true
    model:
      description: The model, see P(cloudvip.ha.vip_model#filter).
      type: dict
      required: true
EXAMPLES: |
  - name: Show what is wrong with the units
    ansible.builtin.debug:
      msg: "{{ shown.stdout | cloudvip.ha.unit_problems(node=inventory_hostname, model=cloudvip_model) }}"
RETURN:
  _value:
    description: The problems.
    type: list
    elements: str
