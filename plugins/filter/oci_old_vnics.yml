---
DOCUMENTATION:
  name: oci_old_vnics
  version_added: "0.1.0"
  short_description: List the VNICs of absent PODs
  extends_documentation_fragment: cloudvip.ha.deprecated_filter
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
