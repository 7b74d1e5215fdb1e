---
DOCUMENTATION:
  name: openstack_shared_addresses
  version_added: "0.2.0"
  short_description: List addresses that two clusters both want to use
  extends_documentation_fragment: cloudvip.ha.deprecated_filter
  positional: _input, hostvars
  options:
    _input:
      description: The hosts of all clusters.
      type: list
      elements: str
      required: true
    hostvars:
      description: The C(hostvars) of Ansible. The plans are in C(__openstack_planned).
      type: dict
      required: true
