---
DOCUMENTATION:
  name: openstack_unlisted_vips
  author: The cloudvip authors
  version_added: "0.2.0"
  short_description: Write the lines that delete VIPs which the inventory no longer lists
  description:
    - Kept for compatibility; the roles do not use it.
    - Returns a line of C(cloudvip_vips) with C(state=absent) for each port.
  positional: _input
  options:
    _input:
      description: The C(unlisted) ports that M(cloudvip.ha.openstack_vip) returns.
      type: dict
      required: true
EXAMPLES: |
  - name: Say how to delete them
    ansible.builtin.debug:
      msg: "{{ planned.unlisted | cloudvip.ha.openstack_unlisted_vips }}"
RETURN:
  _value:
    description: The lines.
    type: list
    elements: str
    sample: ["- {name: shop, address: '192.0.2.50', prefix: 24, state: absent}"]
