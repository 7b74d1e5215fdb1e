---
DOCUMENTATION:
  name: oci_peer_rules
  author: The cloudvip authors (!UNKNOWN)
  version_added: "0.1.0"
  short_description: List the security rules that let the nodes of a cluster talk to each other
  description: Kept for compatibility; the roles do not use it. The documentation of release 0.2.0 says more.
  positional: _input
  options:
    _input:
      description: The engine.
      type: str
      choices: [pacemaker, keepalived, external]
      required: true
