---
DOCUMENTATION:
  name: oci_foreign_routes
  author: The cloudvip authors
  version_added: "0.1.0"
  short_description: List route rules of somebody else that a VIP would replace
  description:
    - Kept for compatibility; the roles do not use it.
    - Returns a problem for each rule whose next hop is not one of the cluster's VIPs, unless the rule's description is the name of a VIP.
  positional: _input, private_ips, tables
  options:
    _input:
      description: The model, as P(cloudvip.ha.vip_model#filter) returns it.
      type: dict
      required: true
    private_ips:
      description: The private IPs by address, as M(cloudvip.ha.oci_private_ip) returns them.
      type: dict
      required: true
    tables:
      description: For each route table by OCID, the C(diff.before) that M(cloudvip.ha.oci_route_rule) returns.
      type: dict
      required: true
EXAMPLES: |
  - name: Refuse to turn somebody else's routes
    ansible.builtin.assert:
      that: cloudvip_model | cloudvip.ha.oci_foreign_routes(found.private_ips, tables) | length == 0
RETURN:
  _value:
    description: The problems. Empty if there are none.
    type: list
    elements: str
