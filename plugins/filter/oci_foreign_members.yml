---
DOCUMENTATION:
  name: oci_foreign_members
  author: The cloudvip authors (!UNKNOWN)
  version_added: "0.1.0"
  short_description: List other members that a network security group would lose
  description: Kept for compatibility; the roles do not use it. The documentation of release 0.2.0 says more.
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
