---
DOCUMENTATION:
  name: silent_nodes
  version_added: "0.1.0"
  short_description: List the nodes of a cluster that did not answer
  extends_documentation_fragment: cloudvip.ha.deprecated_filter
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
