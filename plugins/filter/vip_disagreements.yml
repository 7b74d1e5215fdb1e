---
DOCUMENTATION:
  name: vip_disagreements
  author: The cloudvip authors
  version_added: "0.1.0"
  short_description: List VIPs about which the nodes of a cluster disagree
  description:
    - Kept for compatibility; the roles do not use it.
    - Compares the output of C(cloudvip status --json) on every node with the model and with the other nodes.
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
EXAMPLES: |
  - name: Check the cluster
    ansible.builtin.assert:
      that: (statuses | cloudvip.ha.vip_disagreements(model=cloudvip_model)) | length == 0
RETURN:
  _value:
    description: The problems. Empty if there are none.
    type: list
    elements: str
