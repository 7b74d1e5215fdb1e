---
DOCUMENTATION:
  name: vip_holders
  version_added: "0.1.0"
  short_description: Show which node has which VIP
  extends_documentation_fragment: cloudvip.ha.deprecated_filter
  positional: _input, hostvars
  options:
    _input:
      description: The hosts of all clusters, in the order of the inventory.
      type: list
      elements: str
      required: true
    hostvars:
      description: The C(hostvars) of Ansible.
      type: dict
      required: true
