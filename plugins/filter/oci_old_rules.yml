---
DOCUMENTATION:
  name: oci_old_rules
  version_added: "0.1.0"
  short_description: List the rules of a security group that only the previous engine needed
  extends_documentation_fragment: cloudvip.ha.deprecated_filter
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
