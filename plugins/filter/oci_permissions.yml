---
DOCUMENTATION:
  name: oci_permissions
  author: The cloudvip authors (!UNKNOWN)
  version_added: "0.1.0"
  short_description: List the permissions that a cluster's nodes need
  description: Kept for compatibility; the roles do not use it. The documentation of release 0.2.0 says more.
  positional: _input
  options:
    _input:
      description: The features, as P(cloudvip.ha.oci_features#filter) returns them.
      type: list
      elements: str
      required: true
