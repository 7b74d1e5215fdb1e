---
DOCUMENTATION:
  name: vip_unsettled
  version_added: "0.1.0"
  short_description: List what is wrong with the VIPs, as one node sees them
  extends_documentation_fragment: cloudvip.ha.deprecated_filter
  positional: _input, model, node
  options:
    _input:
      description: The decoded output of C(cloudvip status --json).
      type: dict
      required: true
    model:
      description: The model, see P(cloudvip.ha.vip_model#filter).
      type: dict
      required: true
    node:
      description: The node's name in the model.
      type: str
      required: true
