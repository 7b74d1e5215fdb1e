---
DOCUMENTATION:
  name: openstack_requests
  version_added: "0.2.0"
  short_description: List what a cluster needs in OpenStack
  extends_documentation_fragment: cloudvip.ha.deprecated_filter
  positional: _input, vnics, state, ports
  options:
    _input:
      description: The model, as P(cloudvip.ha.vip_model#filter) returns it.
      type: dict
      required: true
    vnics:
      description: The fact C(cloudvip_vnic) of each node, by the node's name.
      type: dict
      required: true
    state:
      description: Return only VIPs of this state. By default, return all.
      type: str
      choices: [present, absent]
    ports:
      description: For each VIP's address its port, as M(cloudvip.ha.openstack_vip) returns it. Floating IPs need it.
      type: dict
