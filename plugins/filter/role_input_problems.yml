---
DOCUMENTATION:
  name: role_input_problems
  author: The cloudvip authors (!UNKNOWN)
  version_added: "0.2.0"
  short_description: List inputs of roles that have a wrong value
  description: Kept for compatibility; the roles do not use it. The documentation of release 0.2.0 says more.
  positional: _input, hostvars, roles
  options:
    _input:
      description: The cluster's nodes by inventory name.
      type: list
      elements: str
      required: true
    hostvars:
      description: The variables of each node, such as Ansible's C(hostvars).
      type: dict
      required: true
    roles:
      description: The roles of this collection that the cluster needs, without the name of the collection.
      type: list
      elements: str
      required: true
