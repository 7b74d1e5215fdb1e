---
DOCUMENTATION:
  name: drill_result
  version_added: "0.2.0"
  short_description: Evaluate a failover drill, and draw its timeline
  extends_documentation_fragment: cloudvip.ha.deprecated_filter
  positional: _input, hostvars, answers, journals, plan, measured, began
  options:
    _input:
      description: The nodes of the cluster.
      type: list
      elements: str
      required: true
    hostvars:
      description: The C(hostvars) of Ansible.
      type: dict
      required: true
    answers:
      description: The variable in which each node has the result of C(cloudvip status --json) after the drill.
      type: str
      required: true
    journals:
      description: The variable in which each node has the result of C(journalctl --output=json) since the drill began.
      type: str
      required: true
    plan:
      description: The result of P(cloudvip.ha.drill_plan#filter).
      type: dict
      required: true
    measured:
      description: The result of M(cloudvip.ha.probe).
      type: dict
      required: true
    began:
      description: When the holder was disturbed, in seconds since the epoch.
      type: float
      required: true
    survival:
      description: The result of M(cloudvip.ha.tcp_probe), if the drill has held connections open.
      type: dict
      version_added: "0.2.0"
