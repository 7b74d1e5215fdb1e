---
DOCUMENTATION:
  name: virtual_router_conflicts
  version_added: "0.1.0"
  short_description: List virtual routers with the same id as one of another cluster
  extends_documentation_fragment: cloudvip.ha.deprecated_filter
  positional: _input, others
  options:
    _input:
      description: The virtual routers of the cluster, from P(cloudvip.ha.virtual_routers#filter).
      type: dict
      required: true
    others:
      description: The virtual routers of each cluster of the inventory. The list may include the cluster itself.
      type: list
      elements: dict
      required: true
