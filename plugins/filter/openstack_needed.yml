---
DOCUMENTATION:
  name: openstack_needed
  version_added: "0.2.0"
  short_description: List what the nodes that answer need in OpenStack
  extends_documentation_fragment: cloudvip.ha.deprecated_filter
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
