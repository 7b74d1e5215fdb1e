---
DOCUMENTATION:
  name: oci_route_rules
  author: The cloudvip authors
  version_added: "0.1.0"
  short_description: List the route rules whose next hop is one of a cluster's VIPs
  description:
    - Kept for compatibility; the roles do not use it.
    - Turns the model into the option O(cloudvip.ha.oci_route_rule#module:rules), for each route table.
  positional: _input, private_ips, state
  options:
    _input:
      description: The model, as P(cloudvip.ha.vip_model#filter) returns it, with the VNICs of the nodes.
      type: dict
      required: true
    private_ips:
      description: The private IPs by address, as M(cloudvip.ha.oci_private_ip) returns them.
      type: dict
      required: true
    state:
      description: Return only VIPs of this state.
      type: str
      choices: [present, absent]
      required: true
EXAMPLES: |
  - name: Create the routes to the VIPs
    cloudvip.ha.oci_route_rule:
      route_table_id: "{{ item.key }}"
      rules: "{{ item.value }}"
    loop: "{{ cloudvip_model | cloudvip.ha.oci_route_rules(private_ips, 'present') | dict2items }}"
RETURN:
  _value:
    description: The rules by the OCID of their route table.
    type: dict
    sample:
      ocid1.routetable.oc1.iad.aaaa:
        - destination: 192.0.2.0/24
          private_ip_id: ocid1.privateip.oc1.iad.ffff
          description: vrouters-transit
          state: present
