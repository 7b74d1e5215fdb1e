---
DOCUMENTATION:
  name: openstack_needed
  author: The cloudvip authors
  version_added: "0.2.0"
  short_description: List what the nodes that answer need in OpenStack
  description:
    - Kept for compatibility; the roles do not use it.
    - Returns what P(cloudvip.ha.openstack_requests#filter) does. It needs no model, which can only be built while all nodes answer.
    - Leaves out absent VIPs, and those that it cannot read.
  positional: _input, cluster, engine, vnics
  options:
    _input:
      description: The VIPs, as the inventory has them in C(cloudvip_vips).
      type: raw
      required: true
    cluster:
      description: The name of the cluster.
      type: str
      required: true
    engine:
      description: The engine of the cluster.
      type: str
      required: true
    vnics:
      description: The fact C(cloudvip_vnic) of each node, by the node's name. It is empty for nodes that do not answer.
      type: dict
      required: true
EXAMPLES: |
  - name: Find the addresses that a node may not use
    cloudvip.ha.openstack_address_pair:
      pairs: "{{ (cloudvip_vips | cloudvip.ha.openstack_needed('web', 'pacemaker', vnics)).pairs }}"
    check_mode: true
RETURN:
  _value:
    description: The options of the modules.
    type: dict
