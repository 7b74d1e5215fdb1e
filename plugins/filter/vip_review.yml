---
DOCUMENTATION:
  name: vip_review
  version_added: "0.1.0"
  short_description: Build the model, or list what is wrong with the list of VIPs
  extends_documentation_fragment: [cloudvip.ha.deprecated_filter, cloudvip.ha.vip_model]
  positional: _input
