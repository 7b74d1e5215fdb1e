---
DOCUMENTATION:
  name: oci_permissions
  version_added: "0.1.0"
  short_description: List the permissions that a cluster's nodes need
  extends_documentation_fragment: cloudvip.ha.deprecated_filter
  positional: _input
  options:
    _input:
      description: The features, as P(cloudvip.ha.oci_features#filter) returns them.
      type: list
      elements: str
      required: true
