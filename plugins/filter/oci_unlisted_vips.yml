---
DOCUMENTATION:
  name: oci_unlisted_vips
  author: The cloudvip authors
  version_added: "0.1.0"
  short_description: Write the lines that delete VIPs which the inventory no longer lists
  description:
    - Kept for compatibility; the roles do not use it.
    - Returns a line of C(cloudvip_vips) with C(state=absent) for each private IP.
  positional: _input, cluster, vnics
  options:
    _input:
      description: The C(unlisted) private IPs that M(cloudvip.ha.oci_private_ip) returns.
      type: dict
      required: true
    cluster:
      description: The name of the cluster.
      type: str
      required: true
    vnics:
      description: The C(vnics) in the fact C(cloudvip_vnic) of a node.
      type: list
      elements: dict
      required: true
EXAMPLES: |
  - name: Say how to delete them
    ansible.builtin.debug:
      msg: "{{ planned.unlisted | cloudvip.ha.oci_unlisted_vips('web', ansible_facts.cloudvip_vnic.vnics) }}"
RETURN:
  _value:
    description: The lines.
    type: list
    elements: str
    sample: ["- {name: shop, address: '192.0.2.50', prefix: 24, state: absent}"]
