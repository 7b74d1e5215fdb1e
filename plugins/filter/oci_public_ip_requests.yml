---
DOCUMENTATION:
  name: oci_public_ip_requests
  author: The cloudvip authors
  version_added: "0.1.0"
  short_description: List the public IPs of a cluster's VIPs
  description:
    - Kept for compatibility; the roles do not use it.
    - Turns the model into the option O(cloudvip.ha.oci_public_ip#module:public_ips), for the VIPs that have C(public_ip).
    - If C(public_ip) is V(false), the entry has C(state=absent).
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
  - name: Give the VIPs public IPs
    cloudvip.ha.oci_public_ip:
      compartment_id: ocid1.compartment.oc1..cccc
      public_ips: "{{ cloudvip_model | cloudvip.ha.oci_public_ip_requests(private_ips, 'present') }}"
RETURN:
  _value:
    description: One entry per VIP.
    type: list
    elements: dict
    sample:
      - private_ip_id: ocid1.privateip.oc1.iad.ffff
        subnet_id: ocid1.subnet.oc1.iad.gggg
        display_name: vrouters-transit
        tags: {}
        state: present
        label: cloudvip_vips (transit).public_ip
