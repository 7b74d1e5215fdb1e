---
DOCUMENTATION:
  name: unit_problems
  author: The cloudvip authors (!UNKNOWN)
  version_added: "0.2.0"
  short_description: Say why services cannot follow a VIP group to a node
  description: Kept for compatibility; the roles do not use it. The documentation of release 0.2.0 says more.
  positional: _input, node, model
  options:
    _input:
      description: The output of C(systemctl show) for the services' units on the node.
      type: str
      required: true
    node:
      description: The name of the node, for the messages.
      type: str
      required: true
    model:
      description: The model, see P(cloudvip.ha.vip_model#filter).
      type: dict
      required: true
