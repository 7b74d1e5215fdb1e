---
DOCUMENTATION:
  name: inventory_problems
  author: The cloudvip authors
  version_added: "0.1.0"
  short_description: List why an inventory has no usable clusters
  description:
    - Kept for compatibility; the roles do not use it.
    - Lists files that are missing or that Ansible cannot read, with the line and the reason, and hosts that belong to no cluster or to
      several.
  positional: _input, groups, hostvars, root
  options:
    _input:
      description: C(ansible_inventory_sources), the files and directories of the inventory.
      type: list
      elements: str
      required: true
    groups:
      description: The C(groups) of the inventory.
      type: dict
      required: true
    hostvars:
      description: The C(hostvars) of Ansible.
      type: dict
      required: true
    root:
      description: The group that holds the hosts of all clusters.
      type: str
      default: cloudvip
EXAMPLES: |
  - name: Refuse an inventory without clusters
    ansible.builtin.fail:
      msg: "{{ problems | join('; ') }}"
    when: problems | length > 0
    vars:
      problems: "{{ ansible_inventory_sources | cloudvip.ha.inventory_problems(groups, hostvars) }}"
RETURN:
  _value:
    description: The problems.
    type: list
    elements: str
