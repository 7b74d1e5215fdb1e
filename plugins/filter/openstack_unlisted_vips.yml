---
DOCUMENTATION:
  name: openstack_unlisted_vips
  author: The cloudvip authors (!UNKNOWN)
  version_added: "0.2.0"
  short_description: Write the lines that delete VIPs which the inventory no longer lists
  description: Kept for compatibility; the roles do not use it. The documentation of release 0.2.0 says more.
  positional: _input
  options:
    _input:
      description: The C(unlisted) ports that M(cloudvip.ha.openstack_vip) returns.
      type: dict
      required: true
