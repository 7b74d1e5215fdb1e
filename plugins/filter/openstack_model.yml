---
DOCUMENTATION:
  name: openstack_model
  author: The cloudvip authors
  version_added: "0.2.0"
  short_description: Complete a model with the Neutron ports of its VIPs
  description:
    - Kept for compatibility; the roles do not use it.
    - Adds its port to each VIP, and its revision to each VIP group. When the revision changes, the group's holder applies the changes.
  positional: _input, ports
  options:
    _input:
      description: The model, as P(cloudvip.ha.vip_model#filter) returns it.
      type: dict
      required: true
    ports:
      description: For each VIP's address its port, as M(cloudvip.ha.openstack_vip) returns it.
      type: dict
      required: true
EXAMPLES: |
  - name: Complete the model
    ansible.builtin.set_fact:
      model: "{{ cloudvip_model | cloudvip.ha.openstack_model(reserved.vips) }}"
RETURN:
  _value:
    description: The model.
    type: dict
