---
DOCUMENTATION:
  name: vip_unsettled
  author: The cloudvip authors
  version_added: "0.1.0"
  short_description: List what is wrong with the VIPs, as one node sees them
  description:
    - Kept for compatibility; the roles do not use it.
    - Compares the output of C(cloudvip status --json) on one node with the model.
    - The cloud must deliver every VIP to a node of the cluster. The interfaces of that node must have the VIP, and those of the others
      must not.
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
EXAMPLES: |
  - name: Check a node
    ansible.builtin.assert:
      that: (status.stdout | from_json | cloudvip.ha.vip_unsettled(model=cloudvip_model, node=inventory_hostname)) | length == 0
RETURN:
  _value:
    description: The problems. Empty if there are none.
    type: list
    elements: str
