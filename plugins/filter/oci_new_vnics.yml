---
DOCUMENTATION:
  name: oci_new_vnics
  version_added: "0.1.0"
  short_description: List the VNICs that PODs lack
  extends_documentation_fragment: cloudvip.ha.deprecated_filter
  positional: _input
  options:
    _input:
      description: The value of C(cloudvip_pods).
      type: raw
      required: true
    cluster:
      description: The name of the cluster. The names of the VNICs contain it.
      type: str
      required: true
    vnics:
      description: For each node its C(cloudvip_vnic) fact, see M(cloudvip.ha.vnic_facts).
      type: dict
      required: true
