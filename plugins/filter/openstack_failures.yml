---
DOCUMENTATION:
  name: openstack_failures
  version_added: "0.2.0"
  short_description: Say what each node lacks in OpenStack
  extends_documentation_fragment: cloudvip.ha.deprecated_filter
  positional: _input, security, vnics
  options:
    _input:
      description: The result of M(cloudvip.ha.openstack_address_pair) in check mode.
      type: dict
      required: true
    security:
      description: The result of M(cloudvip.ha.openstack_security_group) in check mode, or that of the skipped task.
      type: dict
      required: true
    vnics:
      description: The fact C(cloudvip_vnic) of each node, by the node's name.
      type: dict
      required: true
