---
DOCUMENTATION:
  name: oci_features
  version_added: "0.1.0"
  short_description: List the features for which a cluster needs permissions
  extends_documentation_fragment: cloudvip.ha.deprecated_filter
  positional: _input
  options:
    _input:
      description: The model, as P(cloudvip.ha.vip_model#filter) returns it.
      type: dict
      required: true
