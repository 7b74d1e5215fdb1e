---
DOCUMENTATION:
  name: oci_old_rules
  author: The cloudvip authors (!UNKNOWN)
  version_added: "0.1.0"
  short_description: List the rules of a security group that only the previous engine needed
  description: Kept for compatibility; the roles do not use it. The documentation of release 0.2.0 says more.
  positional: _input
  options:
    _input:
      description: The rules of the group, as M(cloudvip.ha.oci_network_security_group) returns them.
      type: list
      elements: dict
      required: true
    engine:
      description: The engine of the cluster.
      type: str
      choices: [pacemaker, keepalived, external]
      required: true
