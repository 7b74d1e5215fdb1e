---
DOCUMENTATION:
  name: keepalived_first_groups
  version_added: "0.1.0"
  short_description: List the VIP groups that get their first master on a node
  extends_documentation_fragment: cloudvip.ha.deprecated_filter
  positional: _input, node, statuses
  options:
    _input:
      description: The model, see P(cloudvip.ha.vip_model#filter).
      type: dict
      required: true
    node:
      description: The node's name in the model.
      type: str
      required: true
    statuses:
      description: For each node on which keepalived does not run, its output of C(cloudvip status --json).
      type: dict
      required: true
