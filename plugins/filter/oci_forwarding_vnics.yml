---
DOCUMENTATION:
  name: oci_forwarding_vnics
  author: The cloudvip authors (!UNKNOWN)
  version_added: "0.1.0"
  short_description: List the VNICs on which a cluster forwards packets
  description: Kept for compatibility; the roles do not use it. The documentation of release 0.2.0 says more.
  positional: _input
  options:
    _input:
      description: The model, as P(cloudvip.ha.vip_model#filter) returns it, with the VNICs of the nodes.
      type: dict
      required: true
