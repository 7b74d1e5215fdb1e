---
DOCUMENTATION:
  name: site_changes
  version_added: "0.2.0"
  short_description: List what only the site playbook can change
  extends_documentation_fragment: cloudvip.ha.deprecated_filter
  positional: _input, nodes
  options:
    _input:
      description: The model, see P(cloudvip.ha.vip_model#filter).
      type: dict
      required: true
    nodes:
      description: The facts of the cluster's nodes from M(cloudvip.ha.vnic_facts), by the node's name.
      type: dict
      required: true
