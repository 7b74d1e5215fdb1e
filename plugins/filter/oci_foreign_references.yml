---
DOCUMENTATION:
  name: oci_foreign_references
  author: The cloudvip authors (!UNKNOWN)
  version_added: "0.1.0"
  short_description: Say why private IPs of absent VIPs cannot be deleted
  description: Kept for compatibility; the roles do not use it. The documentation of release 0.2.0 says more.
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
