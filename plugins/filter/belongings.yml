---
DOCUMENTATION:
  name: belongings
  author: The cloudvip authors
  version_added: "0.2.0"
  short_description: Say what belongs to each cluster of an inventory
  description:
    - Kept for compatibility; the roles do not use it.
    - Reads only the inventory, and asks no node and no cloud.
  positional: _input, hostvars
  options:
    _input:
      description: The hosts of all clusters.
      type: list
      elements: str
      required: true
    hostvars:
      description: The C(hostvars) of Ansible.
      type: dict
      required: true
EXAMPLES: |
  - name: Say what could be removed
    ansible.builtin.debug:
      msg: "{{ ansible_play_hosts_all | cloudvip.ha.belongings(hostvars) }}"
RETURN:
  _value:
    description: The text, with some lines for each cluster.
    type: str
