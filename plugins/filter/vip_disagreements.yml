---
DOCUMENTATION:
  name: vip_disagreements
  author: The cloudvip authors (!UNKNOWN)
  version_added: "0.1.0"
  short_description: List VIPs about which the nodes of a cluster disagree
  description: Kept for compatibility; the roles do not use it. The documentation of release 0.2.0 says more.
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
