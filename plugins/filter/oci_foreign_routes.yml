---
DOCUMENTATION:
  name: oci_foreign_routes
  version_added: "0.1.0"
  short_description: List route rules of somebody else that a VIP would replace
  extends_documentation_fragment: cloudvip.ha.deprecated_filter
  positional: _input, private_ips, tables
  options:
    _input:
      description: The model, as P(cloudvip.ha.vip_model#filter) returns it.
      type: dict
      required: true
    private_ips:
      description: The private IPs by address, as M(cloudvip.ha.oci_private_ip) returns them.
      type: dict
      required: true
    tables:
      description: For each route table by OCID, the C(diff.before) that M(cloudvip.ha.oci_route_rule) returns.
      type: dict
      required: true
