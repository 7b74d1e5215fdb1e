---
DOCUMENTATION:
  name: oci_features
  author: The cloudvip authors (!UNKNOWN)
  version_added: "0.1.0"
  short_description: List the features for which a cluster needs permissions
  description: Kept for compatibility; the roles do not use it. The documentation of release 0.2.0 says more.
  positional: _input
  options:
    _input:
      description: The model, as P(cloudvip.ha.vip_model#filter) returns it.
      type: dict
      required: true
