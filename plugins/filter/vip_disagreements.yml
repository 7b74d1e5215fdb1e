---
DOCUMENTATION:
  name: vip_disagreements
  version_added: "0.1.0"
  short_description: List VIPs about which the nodes of a cluster disagree
  extends_documentation_fragment: cloudvip.ha.deprecated_filter
  positional: _input, model
  options:
    _input:
      description: The decoded output of C(cloudvip status --json) by the node's name.
      type: dict
      required: true
    model:
      description: The model, see P(cloudvip.ha.vip_model#filter).
      type: dict
      required: true
