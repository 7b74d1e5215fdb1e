---
DOCUMENTATION:
  name: inventory_problems
  version_added: "0.1.0"
  short_description: List why an inventory has no usable clusters
  extends_documentation_fragment: cloudvip.ha.deprecated_filter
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
