---
DOCUMENTATION:
  name: cluster_differences
  version_added: "0.1.0"
  short_description: List settings in which the nodes of a cluster differ
  extends_documentation_fragment: cloudvip.ha.deprecated_filter
  positional: _input, hostvars, variables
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
    variables:
      description: The names of the variables.
      type: list
      elements: str
      required: true
