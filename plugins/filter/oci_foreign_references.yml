---
DOCUMENTATION:
  name: oci_foreign_references
  author: The cloudvip authors
  version_added: "0.1.0"
  short_description: Say why private IPs of absent VIPs cannot be deleted
  description:
    - Kept for compatibility; the roles do not use it.
    - Returns a problem for each VIP with C(state=absent) whose private IP something else needs.
    - Ignores the public IP and the route rules that the VIP has in the inventory, which are deleted with it.
  positional: _input, private_ips
  options:
    _input:
      description: The model, as P(cloudvip.ha.vip_model#filter) returns it.
      type: dict
      required: true
    private_ips:
      description: The private IPs by address, as M(cloudvip.ha.oci_private_ip_info) returns them with C(references=true).
      type: dict
      required: true
EXAMPLES: |
  - name: Refuse to remove what something else needs
    ansible.builtin.assert:
      that: cloudvip_model | cloudvip.ha.oci_foreign_references(found.private_ips) | length == 0
RETURN:
  _value:
    description: The problems. Empty if there are none.
    type: list
    elements: str
