---
DOCUMENTATION:
  name: oci_foreign_policy
  version_added: "0.1.0"
  short_description: Say why a cluster cannot use an existing policy
  extends_documentation_fragment: cloudvip.ha.deprecated_filter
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
