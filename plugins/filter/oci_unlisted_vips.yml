---
DOCUMENTATION:
  name: oci_unlisted_vips
  version_added: "0.1.0"
  short_description: Write the lines that delete VIPs which the inventory no longer lists
  extends_documentation_fragment: cloudvip.ha.deprecated_filter
  positional: _input, cluster, vnics
  options:
    _input:
      description: The C(unlisted) private IPs that M(cloudvip.ha.oci_private_ip) returns.
      type: dict
      required: true
    cluster:
      description: The name of the cluster.
      type: str
      required: true
    vnics:
      description: The C(vnics) in the fact C(cloudvip_vnic) of a node.
      type: list
      elements: dict
      required: true
