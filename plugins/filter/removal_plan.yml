---
DOCUMENTATION:
  name: removal_plan
  version_added: "0.2.0"
  short_description: Say how a node leaves its cluster, or why it may not
  extends_documentation_fragment: cloudvip.ha.deprecated_filter
  positional: _input, node, present, hostvars, register
  options:
    _input:
      description: The nodes of the cluster.
      type: list
      elements: str
      required: true
    node:
      description: The node that is to leave.
      type: str
      required: true
    present:
      description: The nodes that the run does not leave out.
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
