---
DOCUMENTATION:
  name: oci_new_addresses
  author: The cloudvip authors
  version_added: "0.1.0"
  short_description: List the private IPs of PODs that lack VNICs
  description:
    - Kept for compatibility; the roles do not use it.
    - Returns the option O(cloudvip.ha.oci_private_ip#module:private_ips) for PODs for which a node has no VNIC.
    - Reserve these addresses before the VNICs are attached. Otherwise the cloud may give one of them to a VNIC as its primary address.
  positional: _input
  options:
    _input:
      description: The value of C(cloudvip_pods).
      type: raw
      required: true
    cluster:
      description: The name of the cluster. The names of the private IPs contain it.
      type: str
      required: true
    vnics:
      description: For each node its C(cloudvip_vnic) fact, see M(cloudvip.ha.vnic_facts).
      type: dict
      required: true
EXAMPLES: |
  - name: Reserve the addresses of PODs that lack VNICs
    cloudvip.ha.oci_private_ip:
      private_ips: "{{ cloudvip_pods | cloudvip.ha.oci_new_addresses(cluster='vrouters', vnics=vnics) }}"
RETURN:
  _value:
    description: One entry per POD.
    type: list
    elements: dict
    sample:
      - address: 10.0.0.68
        subnet_id: ocid1.subnet.oc1.iad.bbbb
        vnic_ids: []
        display_name: vrouters-pod3
        tags: {}
        label: cloudvip_pods (pod3).address
