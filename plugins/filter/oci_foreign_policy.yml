---
DOCUMENTATION:
  name: oci_foreign_policy
  author: The cloudvip authors (!UNKNOWN)
  version_added: "0.1.0"
  short_description: Say why a cluster cannot use an existing policy
  description: Kept for compatibility; the roles do not use it. The documentation of release 0.2.0 says more.
  positional: _input, name, statements
  options:
    _input:
      description: The permissions that no policy grants, as M(cloudvip.ha.oci_policy_info) returns them.
      type: list
      elements: str
      required: true
    name:
      description: The name of the policy.
      type: str
      required: true
    statements:
      description: The statements that the nodes need.
      type: list
      elements: str
      required: true
