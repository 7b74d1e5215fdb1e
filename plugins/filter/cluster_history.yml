---
DOCUMENTATION:
  name: cluster_history
  version_added: "0.2.0"
  short_description: Show the history of VIP moves in all clusters, with times and reasons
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
      description: The variable in which each node has the result of C(cloudvip history --json).
      type: str
      required: true
