---
DOCUMENTATION:
  name: unit_problems
  version_added: "0.2.0"
  short_description: Say why services cannot follow a VIP group to a node
  extends_documentation_fragment: cloudvip.ha.deprecated_filter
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
