---
DOCUMENTATION:
  name: silent_nodes
  author: The cloudvip authors (!UNKNOWN)
  version_added: "0.1.0"
  short_description: List the nodes of a cluster that did not answer
  description: Kept for compatibility; the roles do not use it. The documentation of release 0.2.0 says more.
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
