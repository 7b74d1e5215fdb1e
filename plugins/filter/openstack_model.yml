---
DOCUMENTATION:
  name: openstack_model
  version_added: "0.2.0"
  short_description: Complete a model with the Neutron ports of its VIPs
  extends_documentation_fragment: cloudvip.ha.deprecated_filter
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
