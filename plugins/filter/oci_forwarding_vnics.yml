---
DOCUMENTATION:
  name: oci_forwarding_vnics
  version_added: "0.1.0"
  short_description: List the VNICs on which a cluster forwards packets
  extends_documentation_fragment: cloudvip.ha.deprecated_filter
  positional: _input
  options:
    _input:
      description: The model, as P(cloudvip.ha.vip_model#filter) returns it, with the VNICs of the nodes.
      type: dict
      required: true
