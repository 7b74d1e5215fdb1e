---
DOCUMENTATION:
  name: vip_problems
  version_added: "0.1.0"
  short_description: List what is wrong with the list of VIPs
  extends_documentation_fragment: [cloudvip.ha.deprecated_filter, cloudvip.ha.vip_model]
  positional: _input
