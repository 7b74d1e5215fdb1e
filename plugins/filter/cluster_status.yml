---
DOCUMENTATION:
  name: cluster_status
  version_added: "0.1.0"
  short_description: Show which node serves which VIP, and any problems
  extends_documentation_fragment: cloudvip.ha.deprecated_filter
  positional: _input, hostvars, answers
  options:
    _input:
      description: The nodes of all clusters.
      type: list
      elements: str
      required: true
    hostvars:
      description: The C(hostvars) of Ansible.
      type: dict
      required: true
    answers:
      description: The variable in which each node has the result of C(cloudvip status --json).
      type: str
      required: true
