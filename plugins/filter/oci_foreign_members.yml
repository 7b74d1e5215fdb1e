---
DOCUMENTATION:
  name: oci_foreign_members
  version_added: "0.1.0"
  short_description: List other members that a network security group would lose
  extends_documentation_fragment: cloudvip.ha.deprecated_filter
  positional: _input, name
  options:
    _input:
      description: What M(cloudvip.ha.oci_network_security_group) returns as C(diff).
      type: dict
      required: true
    name:
      description: The name of the group.
      type: str
      required: true
