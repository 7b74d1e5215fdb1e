---
DOCUMENTATION:
  name: virtual_routers
  version_added: "0.1.0"
  short_description: List the virtual routers of a cluster
  extends_documentation_fragment: cloudvip.ha.deprecated_filter
  positional: _input
  options:
    _input:
      description: The value of C(cloudvip_vips).
      type: raw
      required: true
    cluster:
      description: The name of the cluster.
      type: str
      required: true
    vnics:
      description: For each node of the cluster its C(cloudvip_vnic) fact, see M(cloudvip.ha.vnic_facts).
      type: dict
      required: true
    pods:
      description: The value of C(cloudvip_pods), a list of VIPs for which the playbook attaches VNICs.
      type: raw
      default: []
    virtual_router_ids:
      description: The value of C(cloudvip_virtual_router_ids), which maps VIP groups to numbers from 1 to 255.
      type: dict
      default: {}
