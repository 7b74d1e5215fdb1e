---
DOCUMENTATION:
  name: openstack_unlisted_vips
  version_added: "0.2.0"
  short_description: Write the lines that delete VIPs which the inventory no longer lists
  extends_documentation_fragment: cloudvip.ha.deprecated_filter
  positional: _input
  options:
    _input:
      description: The C(unlisted) ports that M(cloudvip.ha.openstack_vip) returns.
      type: dict
      required: true
