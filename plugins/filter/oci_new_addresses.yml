---
DOCUMENTATION:
  name: oci_new_addresses
  version_added: "0.1.0"
  short_description: List the private IPs of PODs that lack VNICs
  extends_documentation_fragment: cloudvip.ha.deprecated_filter
  positional: _input
  options:
    _input:
      description: The value of C(cloudvip_pods).
      type: raw
      required: true
    cluster:
      description: The name of the cluster. The names of the private IPs contain it.
      type: str
      required: true
    vnics:
      description: For each node its C(cloudvip_vnic) fact, see M(cloudvip.ha.vnic_facts).
      type: dict
      required: true
