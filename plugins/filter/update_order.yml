---
DOCUMENTATION:
  name: update_order
  author: The cloudvip authors (!UNKNOWN)
  version_added: "0.2.0"
  short_description: Say in which order to take the nodes of a cluster out of service
  description: Kept for compatibility; the roles do not use it. The documentation of release 0.2.0 says more.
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
