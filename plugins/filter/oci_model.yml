---
DOCUMENTATION:
  name: oci_model
  version_added: "0.1.0"
  short_description: Complete a model with the private IPs of its VIPs
  extends_documentation_fragment: cloudvip.ha.deprecated_filter
  positional: _input, private_ips, predicted
  options:
    _input:
      description: The model, as P(cloudvip.ha.vip_model#filter) returns it, with the VNICs of the nodes.
      type: dict
      required: true
    private_ips:
      description: For each VIP's address its private IP, as M(cloudvip.ha.oci_private_ip) returns it.
      type: dict
      required: true
    predicted:
      description: Whether private IPs may be missing, because check mode does not create them.
      type: bool
      default: false
