---
DOCUMENTATION:
  name: oci_old_vnics
  author: The cloudvip authors (!UNKNOWN)
  version_added: "0.1.0"
  short_description: List the VNICs of absent PODs
  description: Kept for compatibility; the roles do not use it. The documentation of release 0.2.0 says more.
  positional: _input
  options:
    _input:
      description: The model, as P(cloudvip.ha.vip_model#filter) returns it, with the VNICs of the nodes.
      type: dict
      required: true
    vnics:
      description: For each node its C(cloudvip_vnic) fact, see M(cloudvip.ha.vnic_facts).
      type: dict
      required: true
