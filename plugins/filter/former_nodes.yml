---
DOCUMENTATION:
  name: former_nodes
  version_added: "0.2.0"
  short_description: Return the nodes that a cluster had and the inventory does not have any more
  extends_documentation_fragment: cloudvip.ha.deprecated_filter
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
