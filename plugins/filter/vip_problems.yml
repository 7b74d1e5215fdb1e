---
DOCUMENTATION:
  name: vip_problems
  author: The cloudvip authors (!UNKNOWN)
  version_added: "0.1.0"
  short_description: List what is wrong with the list of VIPs
  description: Kept for compatibility; the roles do not use it. The documentation of release 0.2.0 says more.
  positional: _input
  extends_documentation_fragment: cloudvip.ha.vip_model
