---
DOCUMENTATION:
  name: belongings
  version_added: "0.2.0"
  short_description: List the objects that belong to each cluster of an inventory
  extends_documentation_fragment: cloudvip.ha.deprecated_filter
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
