---
DOCUMENTATION:
  name: oci_peer_rules
  version_added: "0.1.0"
  short_description: List the security rules that let the nodes of a cluster talk to each other
  extends_documentation_fragment: cloudvip.ha.deprecated_filter
  positional: _input
  options:
    _input:
      description: The engine.
      type: str
      choices: [pacemaker, keepalived, external]
      required: true
