---
DOCUMENTATION:
  name: update_order
  version_added: "0.2.0"
  short_description: Say in which order to take the nodes of a cluster out of service
  extends_documentation_fragment: cloudvip.ha.deprecated_filter
  positional: _input, hostvars, register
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
    register:
      description: The variable in which each node has the result of C(cloudvip status --json).
      type: str
      required: true
