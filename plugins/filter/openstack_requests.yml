---
DOCUMENTATION:
  name: openstack_requests
  author: The cloudvip authors
  version_added: "0.2.0"
  short_description: List what a cluster needs in OpenStack
  description:
    - Kept for compatibility; the roles do not use it.
    - Turns the model into the options of the OpenStack modules.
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
EXAMPLES: |
  - name: Reserve the addresses
    cloudvip.ha.openstack_vip:
      cluster: web
      vips: "{{ (cloudvip_model | cloudvip.ha.openstack_requests(vnics, 'present')).vips }}"
RETURN:
  _value:
    description: The options.
    type: dict
    contains:
      vips:
        description: The option O(cloudvip.ha.openstack_vip#module:vips).
        type: list
        elements: dict
      pairs:
        description: The option O(cloudvip.ha.openstack_address_pair#module:pairs).
        type: list
        elements: dict
      floating_ips:
        description: The option O(cloudvip.ha.openstack_floating_ip#module:floating_ips), for VIPs with the key C(public_ip).
        type: list
        elements: dict
      rules:
        description: The option O(cloudvip.ha.openstack_security_group#module:rules), which lets the nodes talk to each other.
        type: list
        elements: dict
      members:
        description: The option O(cloudvip.ha.openstack_security_group#module:ports).
        type: list
        elements: dict
