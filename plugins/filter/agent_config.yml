---
DOCUMENTATION:
  name: agent_config
  version_added: "0.1.0"
  short_description: Build the configuration of a node's mover
  extends_documentation_fragment: cloudvip.ha.deprecated_filter
  positional: _input, node, vnics, private_ips, oci, predicted
  options:
    _input:
      description: The model, see P(cloudvip.ha.vip_model#filter).
      type: dict
      required: true
    node:
      description: The node's name in the model.
      type: str
      required: true
    oci:
      description:
        - The settings of the cloud, with the keys C(tenancy_id), C(instance_id), C(endpoint), C(federation_endpoint), C(ca_bundle) and
          C(metadata_url).
        - Only for Oracle Cloud.
      type: dict
    vnics:
      description: The node's VNICs, the C(vnics) of the C(cloudvip_vnic) fact, see M(cloudvip.ha.vnic_facts).
      type: list
      elements: dict
      required: true
    private_ips:
      description:
        - Needed only for a model that P(cloudvip.ha.oci_model#filter) has not completed. Maps each VIP's address to a dictionary with the
          C(id) and C(subnet_id) of its private IP.
      type: dict
    predicted:
      description: Whether private IPs may be missing, because check mode does not create them.
      type: bool
      default: false
    known:
      description: The generations of the configuration that the cluster's nodes have, each with C(number) and C(digest).
      type: list
      elements: dict
      default: []
      version_added: "0.4.0"
