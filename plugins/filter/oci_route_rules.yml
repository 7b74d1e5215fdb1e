---
DOCUMENTATION:
  name: oci_route_rules
  version_added: "0.1.0"
  short_description: List the route rules whose next hop is one of a cluster's VIPs
  extends_documentation_fragment: cloudvip.ha.deprecated_filter
  positional: _input, private_ips, state
  options:
    _input:
      description: The model, as P(cloudvip.ha.vip_model#filter) returns it, with the VNICs of the nodes.
      type: dict
      required: true
    private_ips:
      description: The private IPs by address, as M(cloudvip.ha.oci_private_ip) returns them.
      type: dict
      required: true
    state:
      description: Return only VIPs of this state.
      type: str
      choices: [present, absent]
      required: true
