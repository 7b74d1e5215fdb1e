---
DOCUMENTATION:
  name: role_input_problems
  version_added: "0.2.0"
  short_description: List inputs of roles that have a wrong value
  extends_documentation_fragment: cloudvip.ha.deprecated_filter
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
