---
DOCUMENTATION:
  name: virtual_routers
  author: The cloudvip authors
  version_added: "0.1.0"
  short_description: List the virtual routers of a cluster
  description:
    - Kept for compatibility; the roles do not use it.
    - Returns the input for P(cloudvip.ha.virtual_router_conflicts#filter). Includes PODs that have no VNICs yet.
    - Does not report bad input; P(cloudvip.ha.vip_problems#filter) does.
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
EXAMPLES: |
  - name: Store the virtual routers
    ansible.builtin.set_fact:
      routers: "{{ cloudvip_vips | cloudvip.ha.virtual_routers(cluster='vrouters', vnics=vnics) }}"
RETURN:
  _value:
    description: The name of the cluster, the virtual router id of each VIP group, and the subnet and address of each node's primary VNIC.
    type: dict
    sample:
      cluster: vrouters
      ids: {main: 91}
      vnics:
        - {tenancy_id: ocid1.tenancy.a, region: eu-frankfurt-1, subnet_cidr: 192.0.2.0/24, private_ip: 192.0.2.11}
        - {tenancy_id: ocid1.tenancy.a, region: eu-frankfurt-1, subnet_cidr: 192.0.2.0/24, private_ip: 192.0.2.12}
