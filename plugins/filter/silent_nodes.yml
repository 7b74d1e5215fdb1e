---
DOCUMENTATION:
  name: silent_nodes
  author: The cloudvip authors
  version_added: "0.1.0"
  short_description: List the nodes of a cluster that did not answer
  description:
    - Kept for compatibility; the roles do not use it.
    - Returns a text for each node that the role P(cloudvip.ha.node#role) could not reach, and one that says what to do.
  positional: _input, hostvars
  options:
    _input:
      description: The cluster's nodes by inventory name.
      type: list
      elements: str
      required: true
    hostvars:
      description: The C(hostvars) of Ansible.
      type: dict
      required: true
EXAMPLES: |
  - name: Refuse to go on without a node
    ansible.builtin.fail:
      msg: "{{ silent | join('; ') }}"
    when: silent | length > 0
    vars:
      silent: "{{ cloudvip_nodes | cloudvip.ha.silent_nodes(hostvars) }}"
RETURN:
  _value:
    description: The texts. Empty if all nodes have answered.
    type: list
    elements: str
