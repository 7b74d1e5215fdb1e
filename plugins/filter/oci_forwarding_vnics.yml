---
DOCUMENTATION:
  name: oci_forwarding_vnics
  author: The cloudvip authors
  version_added: "0.1.0"
  short_description: List the VNICs on which a cluster forwards packets
  description:
    - Kept for compatibility; the roles do not use it.
    - Returns the VNICs that can carry VIPs of routers, for O(cloudvip.ha.oci_vnic#module:vnic_ids).
    - Returns an empty list for a cluster whose VIPs are not the next hop of any route.
  positional: _input
  options:
    _input:
      description: The model, as P(cloudvip.ha.vip_model#filter) returns it, with the VNICs of the nodes.
      type: dict
      required: true
EXAMPLES: |
  - name: Let the routers forward
    cloudvip.ha.oci_vnic:
      vnic_ids: "{{ cloudvip_model | cloudvip.ha.oci_forwarding_vnics }}"
      skip_source_dest_check: true
RETURN:
  _value:
    description: The OCIDs of the VNICs.
    type: list
    elements: str
    sample: [ocid1.vnic.a, ocid1.vnic.b]
