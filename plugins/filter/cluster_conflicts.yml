---
DOCUMENTATION:
  name: cluster_conflicts
  version_added: "0.1.0"
  short_description: List conflicts between the clusters of an inventory
  extends_documentation_fragment: cloudvip.ha.deprecated_filter
  positional: _input, hostvars, groups, hosts
  options:
    _input:
      description: The nodes of one or more clusters, by inventory name.
      type: list
      elements: str
      required: true
    hostvars:
      description: The C(hostvars) of Ansible.
      type: dict
      required: true
    groups:
      description: The C(groups) of the inventory.
      type: dict
      required: true
    hosts:
      description: The hosts of all clusters, in the order of the inventory.
      type: list
      elements: str
      required: true
