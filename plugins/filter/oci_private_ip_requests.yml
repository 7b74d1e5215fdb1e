---
DOCUMENTATION:
  name: oci_private_ip_requests
  version_added: "0.1.0"
  short_description: List the private IPs of a cluster's VIPs
  extends_documentation_fragment: cloudvip.ha.deprecated_filter
  positional: _input, state, vnics
  options:
    _input:
      description: The model, as P(cloudvip.ha.vip_model#filter) returns it, with the VNICs of the nodes.
      type: dict
      required: true
    state:
      description:
        - Return only VIPs of this state. By default, return all except absent PODs for which no node has a VNIC. The role looks for those in
          their subnet.
      type: str
      choices: [present, absent]
    vnics:
      description:
        - VNICs by OCID, as M(cloudvip.ha.oci_vnic) returns them. If one of them can carry a VIP, the module need not look up the VIP's
          subnet.
      type: dict
