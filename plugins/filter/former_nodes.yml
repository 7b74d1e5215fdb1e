---
DOCUMENTATION:
  name: former_nodes
  author: The cloudvip authors (!UNKNOWN)
  version_added: "0.2.0"
  short_description: Return the nodes that a cluster had and the inventory does not have any more
  description: Kept for compatibility; the roles do not use it. The documentation of release 0.2.0 says more.
  positional: _input, hostvars
  options:
    _input:
      description: The cluster's nodes that are up, by inventory name.
      type: list
      elements: str
      required: true
    hostvars:
      description: The C(hostvars) of Ansible.
      type: dict
      required: true
    known:
      description: Nodes that are missing for a known reason.
      type: list
      elements: str
      default: []
