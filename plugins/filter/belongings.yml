---
DOCUMENTATION:
  name: belongings
  author: The cloudvip authors (!UNKNOWN)
  version_added: "0.2.0"
  short_description: List the objects that belong to each cluster of an inventory
  description: Kept for compatibility; the roles do not use it. The documentation of release 0.2.0 says more.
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
