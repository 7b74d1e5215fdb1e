---
DOCUMENTATION:
  name: oci_foreign_references
  version_added: "0.1.0"
  short_description: Say why private IPs of absent VIPs cannot be deleted
  extends_documentation_fragment: cloudvip.ha.deprecated_filter
  positional: _input, private_ips
  options:
    _input:
      description: The model, as P(cloudvip.ha.vip_model#filter) returns it.
      type: dict
      required: true
    private_ips:
      description: The private IPs by address, as M(cloudvip.ha.oci_private_ip_info) returns them with C(references=true).
      type: dict
      required: true
