---
DOCUMENTATION:
  name: site_changes
  author: The cloudvip authors
  version_added: "0.2.0"
  short_description: List what only the site playbook can change
  description:
    - Kept for compatibility; the roles do not use it.
    - Compares the model of a cluster with the settings that the site playbook has applied to its nodes.
    - VIPs, PODs, services and notifications do not count, because P(cloudvip.ha.vips#playbook) changes them. Every other
      setting of the model does.
  positional: _input, nodes
  options:
    _input:
      description: The model, see P(cloudvip.ha.vip_model#filter).
      type: dict
      required: true
    nodes:
      description: The facts of the cluster's nodes from M(cloudvip.ha.vnic_facts), by the node's name.
      type: dict
      required: true
EXAMPLES: |
  - name: Refuse what needs the site playbook
    ansible.builtin.assert:
      that: cloudvip_model | cloudvip.ha.site_changes(nodes=facts) | length == 0
RETURN:
  _value:
    description: The changes. Empty if there are none.
    type: list
    elements: str
